/** Handlers for `contract/api/devices.ts`. */
import type { devices } from '../../contract/api/devices.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { ancestorsOf, rootsOf } from '../../log/authority.ts'
import { currentRootKey, phraseKeys } from '../identity/index.ts'
import { type Account, createGrants, type GrantDeps, type Item, type Row } from './grants.ts'
import type { DeviceListing } from './listing.ts'
import { grantAgain, needsAuthorization, type RootKey, revokeDevice } from './revoking.ts'

export interface DeviceDeps extends GrantDeps {
  /** The root key, or undefined if it is kept offline. */
  rootOf(account: Account): Promise<RootKey | undefined>
  /** The computers that cannot apply kept changes. */
  outdated?(account: Did): Promise<readonly Did[]>
}

/** The devices, with the state that their grants give them. `refusals.ts` adds the other states. */
export async function listGranted(parts: DeviceDeps, did: Did): Promise<Item[]> {
  const { reader, accountOf } = parts
  const { listingOf, itemOf } = createGrants(parts)
  const account = accountOf(did)
  const listing = await listingOf(account)
  const rows = new Map((await reader.all<Row>(selectRows, [account.id])).map((row) => [row.did, row]))
  const synced = await parts.synced?.(account.id)
  const outdated = await parts.outdated?.(did)
  return [...listing.devices.values()].map((device) => ({
    ...itemOf(account, device, rows.get(device.did), synced?.get(device.did)),
    ...(needsAuthorization(listing, device) && { needsAuthorization: true }),
    ...(outdated?.includes(device.did) && { needsUpdate: true }),
  }))
}

export function deviceHandlers(parts: DeviceDeps): Handlers<Omit<typeof devices, 'devices.confirm' | 'devices.sign-out'>> {
  const { accountOf, append, authorization } = parts
  const grants = createGrants(parts)
  const { known } = grants
  /** Error: `keys-missing`. */
  async function rootFor(account: Account, { authority }: DeviceListing, message: string): Promise<RootKey> {
    const root = await parts.rootOf(account)
    if (!root || rootsOf(authority).at(-1)?.did !== root.did) throw new VivimError('keys-missing', message)
    return root
  }
  return {
    'devices.list': async (_, { account }) => ({ items: await listGranted(parts, account) }),
    'devices.grant': (asked, { account }) => grants.grant(account, asked),
    async 'devices.revoke'({ device: target, changes: later }, { account: did }) {
      const account = accountOf(did)
      if (target === account.device)
        throw new VivimError('conflict', 'A node cannot revoke its own device. Revoke it from another node.')
      const { listing, device } = await known(account, target)
      const own = listing.devices.get(account.device)
      const above = ancestorsOf(listing.authority, device.grant, (one) => listing.devices.get(one)?.grant).includes(
        account.device,
      )
      const maySign = device.revoked || (above && own?.grant.capabilities.includes('grant') && !own.revoked)
      const root = maySign
        ? undefined
        : await rootFor(account, listing, 'This node did not authorize that device, so revoking it requires the recovery phrase.')
      await revokeDevice(parts, account, listing, { device: target, later, root })
      await authorization.refresh(account)
      return {}
    },

    async 'devices.authorize'({ device: target, phrase }, { account: did, caller }) {
      if (phrase !== undefined && caller !== 'local')
        throw new VivimError('forbidden', 'Give the recovery phrase on the node itself.')
      const account = accountOf(did)
      const { listing, device } = await known(account, target)
      if (device.revoked && !needsAuthorization(listing, device))
        throw new VivimError('conflict', 'That device was revoked. Pair it again.')
      const roots = rootsOf(listing.authority)
      if (roots.some((root) => root.did === device.grant.issuer)) return {}
      const root =
        phrase === undefined
          ? await rootFor(account, listing, 'Authorizing that device requires the recovery phrase.')
          : currentRootKey(phraseKeys(phrase, did), roots)
      await append(account.id, [grantAgain(device.grant, root)], root)
      await authorization.refresh(account)
      return {}
    },

    async 'devices.rename'({ device, name }, { account: did }) {
      const account = accountOf(did)
      await known(account, device)
      await append(account.id, [{ type: 'device.renamed', parts: [{ device, name }] }])
      return {}
    },
  }
}

// Ordered so that the newest branch of a forked chain wins.
const selectRows = 'SELECT did, seq, head, milliseconds FROM device WHERE account = ? ORDER BY milliseconds, counter'
