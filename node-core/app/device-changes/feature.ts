/** Shows a revoked device's waiting changes, and carries out the user's decision. */
import { listDevices } from '../../account/devices/index.ts'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { ChangesOfDevice, deviceChanges } from '../../contract/api/device-changes.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { mayReview } from '../../log/authority.ts'
import { awaitMailQuery, devicesWithMail, reviewEvents, waitingDevices } from '../../log/beyond-cut.ts'
import { eventIdOf } from '../../log/encoding/cid.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'
import type { Computers } from '../../network/computers/index.ts'
import type { Devices } from '../devices.ts'
import { internalApi } from '../internal-api.ts'
import { listChanges, voidEventsOf } from './list.ts'

interface DeviceChangesDeps {
  devices: Pick<Devices, 'authorization' | 'findOutdated'>
  computers: Pick<Computers, 'collectRevoked' | 'outdated'>
  dispatch(): Parameters<typeof internalApi>[0]
  /** Sends and receives what was held back. */
  resume(account: Did): Promise<void>
}

export function createDeviceChanges(
  context: ContextWith<'accounts' | 'onCommit' | 'problems' | 'records' | 'scheduler' | 'storage'>,
  { devices, computers, dispatch, resume }: DeviceChangesDeps,
): Feature<typeof deviceChanges> {
  const { reader, writer, accountOf, keysOf, problems } = context
  const tasks = context.scheduler.scope('watching the changes of revoked devices')
  /** By account: what waited when this last looked. */
  const seen = new Map<Did, { names: string; isPaused: boolean }>()

  async function listingOf(account: Did) {
    const { id } = accountOf(account)
    return listDevices(account, await readAuthorityEvents(reader, id, keysOf(id).sealer))
  }
  async function waiting(account: Did, only?: Did): Promise<Omit<ChangesOfDevice, 'changes' | 'more'>[]> {
    const found = await waitingDevices(reader, accountOf(account).id)
    const wanted = only ? [only] : [...found.keys()]
    const listed = wanted.length > 0 ? (await listingOf(account)).devices : undefined
    if (only && !listed?.has(only)) throw new VivimError('not-found', 'The account has no such device.')
    return wanted.map((device) => ({ device, name: listed?.get(device)?.name ?? '', pauses: found.get(device)?.pauses ?? false }))
  }

  devices.findOutdated(async (account) => (await computers.outdated(account)).map(({ device }) => device))
  problems.derive(async (account) =>
    (await computers.outdated(account)).map(({ name }) => ({ kind: 'needs-update', subject: name })),
  )

  async function look(account: Did): Promise<void> {
    if (!context.accounts().some(({ did }) => did === account)) return
    const found = await waitingDevices(reader, accountOf(account).id)
    const now = { names: JSON.stringify([...found]), isPaused: [...found.values()].some(({ pauses }) => pauses) }
    const before = seen.get(account) ?? { names: '[]', isPaused: false }
    if (before.isPaused && !now.isPaused) {
      // This waits for the rebuild that applies the kept changes.
      await devices.authorization.refresh(accountOf(account))
      await resume(account)
    }
    seen.set(account, now)
    if (found.size > 0 || now.names !== before.names) problems.changed(account)
  }
  const review = (account: Did): void => tasks.run(account, () => look(account))
  context.onCommit((id, _, records) => {
    const account = !records && context.accounts().find((open) => open.id === id)
    if (account) review(account.did)
  })
  problems.derive(async (account) =>
    (await waiting(account)).map(({ name, pauses }) => ({
      kind: 'changes-waiting',
      subject: name,
      cause: pauses ? 'review-needed' : '',
    })),
  )

  return {
    handlers: {
      async 'devices.changes'({ device }, { account }) {
        const awaitsMail = !(await computers.collectRevoked(account))
        await devices.authorization.refresh(accountOf(account))
        const items: ChangesOfDevice[] = []
        for (const one of await waiting(account, device)) {
          const listed = await listChanges(context, internalApi(dispatch(), account), account, one.device)
          if (listed.changes.length > 0) items.push({ ...one, ...listed })
        }
        return { items, next: null, awaitsMail }
      },

      async 'devices.review'({ device, upTo, later }, { account: did }) {
        const account = accountOf(did)
        const listing = await listingOf(did)
        if (!listing.devices.has(device)) throw new VivimError('not-found', 'The account has no such device.')
        if (listing.devices.get(account.device)?.revoked) throw new VivimError('event-revoked')
        if (!listing.devices.get(device)?.revoked) throw new VivimError('conflict', 'That device is not revoked.')
        if (!mayReview(listing.authority, account.device, device))
          throw new VivimError('forbidden', 'This computer may not share, so decide on another one.')
        let until: { position: number } | undefined
        if (upTo !== undefined) {
          for await (const event of voidEventsOf(context, did, device))
            if (eventIdOf(event.id) === upTo) until = { position: event.position }
          const isKept = listing.authority.reviews.get(device)?.some(({ review: { last } }) => last && eventIdOf(last) === upTo)
          if (!until && !isKept) throw new VivimError('not-found', 'That change does not wait. List the changes again.')
        }
        // A decision before the device's last mail has been read does not cover that mail.
        const isFinal = later === 'ask' && until && !(await devicesWithMail(reader, account.id)).includes(device)
        const events = await reviewEvents(reader, account.id, device, isFinal ? 'offer' : later, until)
        await writer.append(account.id, events, undefined, later === 'discard' ? [awaitMailQuery(account.id, device, false)] : [])
        await devices.authorization.refresh(account)
        return {}
      },
    },
    start() {
      for (const { did } of context.accounts()) review(did)
    },
    closeAccount: ({ did }) => void seen.delete(did),
    stop: tasks.stop,
  }
}
