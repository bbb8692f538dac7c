/**
 * The phones and browsers that have a valid grant, and that this node refuses anyway: one that has signed out, and one that a
 * restore brought back, because the backup lacks later revocations.
 */
import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import type { devices } from '../../contract/api/devices.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { canHaveFullAccess } from '../../contract/pairing.ts'
import { createLocks } from '../../util/lock.ts'
import type { Item } from './grants.ts'

/** The devices that have signed out. Signing out erases a device's key, so a record is never removed. */
const signedOut = defineCollection({
  name: 'devices.signed-out',
  source: 'none',
  subject: 'account',
  schema: z.literal(true),
  merge: lastWriter,
  repeated: 'merged',
})

interface Unconfirmed {
  /** When the restored backup was made. If the time differs, the list is from an earlier restore. */
  backup: number
  devices: Did[]
}
interface RefusalDeps {
  /** The devices, with the state that their grants give them. */
  granted(account: Did): Promise<Item[]>
  /** The account's latest restore of a backup. `isChecked` if something else has brought the later revocations. */
  restoreOf(account: Did): Promise<{ backup: number; isChecked: boolean } | undefined>
  signedIn(account: Did): ReadonlyMap<Did, number>
  endSessions(account: Did, device: Did): Promise<void>
}

const hasAccess = ({ state }: Item): boolean => state === 'active' || state === 'invited'

export function createRefusals(context: ContextWith<'clock' | 'problems' | 'records' | 'storage'>, deps: RefusalDeps) {
  const exclusive = createLocks()
  const stored = createCache<Unconfirmed>(context, {
    name: 'devices.unconfirmed',
    source: 'none',
    subject: 'account',
    time: ({ backup }) => backup,
    limits: () => ({ items: 1, bytes: Infinity }),
  })

  /** Lists the unconfirmed devices on the first call after a restore, and removes `confirmed` from the list. */
  const updateUnconfirmed = (account: Did, confirmed?: Did): Promise<Did[]> =>
    exclusive(account, async () => {
      const restore = await deps.restoreOf(account)
      if (!restore) return []
      const known = await stored.get(account, '')
      const listed = known?.backup === restore.backup ? known.devices : undefined
      if (listed && !listed.some((did) => did === confirmed)) return listed
      const devices = (listed ?? (restore.isChecked ? [] : await restoredPhones(account))).filter((did) => did !== confirmed)
      const put = stored.put(account, '', { backup: restore.backup, devices })
      // On a full disk, the next call makes the list again.
      await (confirmed ? put : put.catch(ignoreErrors('storage-full')))
      return devices
    })
  /** A restore ends all sessions. So a phone that has one was paired again, under a release that kept no list. */
  async function restoredPhones(account: Did): Promise<Did[]> {
    const signedIn = deps.signedIn(account)
    return (await deps.granted(account)).flatMap(({ did, kind }) => (canHaveFullAccess(kind) || signedIn.has(did) ? [] : did))
  }

  async function list(account: Did): Promise<Item[]> {
    const [items, unconfirmed] = [await deps.granted(account), await updateUnconfirmed(account)]
    const dids = items.map(({ did }) => did)
    // The user must be able to revoke a device even if these records are damaged.
    const left = await context.records(account).getMany(signedOut, dids).catch(ignoreErrors())
    return items.map((item, n) => {
      if (!hasAccess(item)) return item
      return { ...item, state: left?.[n] ? 'signed-out' : unconfirmed.includes(item.did) ? 'unconfirmed' : item.state }
    })
  }
  context.problems.derive(async (account) =>
    ((await updateUnconfirmed(account)).length > 0 ? await list(account) : []).flatMap(({ state, name }) =>
      state === 'unconfirmed' ? { kind: 'device-unconfirmed' as const, subject: name } : [],
    ),
  )

  const handlers: Handlers<Pick<typeof devices, 'devices.confirm' | 'devices.list' | 'devices.sign-out'>> = {
    'devices.list': async (_, { account }) => ({ items: await list(account) }),
    async 'devices.confirm'({ device }, { account }) {
      if (!(await deps.granted(account)).some(({ did }) => did === device))
        throw new VivimError('not-found', 'The account has no such device.')
      await updateUnconfirmed(account, device)
      return {}
    },
    async 'devices.sign-out'(_, { account, device }) {
      const own = (await deps.granted(account)).find(({ did }) => did === device)
      if (!own || canHaveFullAccess(own.kind)) throw new VivimError('bad-request', 'Only a paired phone or browser can sign out.')
      try {
        await withAllowance('protective', () => context.records(account).update((batch) => batch.put(signedOut, own.did, true)))
      } finally {
        await deps.endSessions(account, own.did)
      }
      return {}
    },
  }
  return {
    handlers,
    /** Call it when the account opens, before another computer can add a phone that the backup never held. */
    noteRestore: async (account: Did): Promise<void> => void (await updateUnconfirmed(account)),
    confirm: (account: Did, device: Did): Promise<unknown> => updateUnconfirmed(account, device),
    /** Errors: `device-unconfirmed`, and `device-revoked` if it has signed out. */
    async assertAccepted(account: Did, device: Did): Promise<void> {
      if (await context.records(account).get(signedOut, device).catch(ignoreErrors()))
        throw new VivimError('device-revoked', 'The device has signed out.')
      if ((await updateUnconfirmed(account)).includes(device)) throw new VivimError('device-unconfirmed')
    },
  }
}
