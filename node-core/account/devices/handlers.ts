/** Handlers for `contract/api/devices.ts`. */
import type { KeyObject } from 'node:crypto'
import type { devices } from '../../contract/api/devices.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { revocationOf } from '../../log/append.ts'
import { ancestorsOf, cutoffForGrant, rootsOf } from '../../log/authority.ts'
import { type Account, createGrants, type GrantDeps, type Row } from './grants.ts'

export interface DeviceDeps extends GrantDeps {
  /** The root key, or undefined if it is kept offline. */
  rootOf(account: Account): Promise<{ did: Did; key: KeyObject } | undefined>
}

export function deviceHandlers(parts: DeviceDeps): Handlers<typeof devices> {
  const { reader, accountOf, append, authorization } = parts
  const grants = createGrants(parts)
  const { listingOf, known, itemOf } = grants
  const rowsOf = async (account: Account): Promise<Map<Did, Row>> =>
    new Map((await reader.all<Row>(selectRows, [account.id])).map((row) => [row.did, row]))
  return {
    async 'devices.list'(_, { account: did }) {
      const account = accountOf(did)
      const [{ devices: all }, rows] = await Promise.all([listingOf(account), rowsOf(account)])
      const synced = await parts.synced?.(account.id)
      return { items: [...all.values()].map((device) => itemOf(account, device, rows.get(device.did), synced?.get(device.did))) }
    },

    'devices.grant': (asked, { account }) => grants.grant(account, asked),
    async 'devices.revoke'({ device: target }, { account: did }) {
      const account = accountOf(did)
      if (target === account.device)
        throw new VivimError('conflict', 'A node cannot revoke its own device. Revoke it from another node.')
      const { listing, device } = await known(account, target)
      if (device.revoked) return {}
      const change = revocationOf(target)
      const own = listing.devices.get(account.device)
      const above = ancestorsOf(listing.authority, device.grant).includes(account.device)
      if (above && own?.grant.capabilities.includes('grant') && !cutoffForGrant(listing.authority, own.grant))
        await append(account.id, [change])
      else {
        const root = await parts.rootOf(account)
        if (!root || rootsOf(listing.authority).at(-1)?.did !== root.did)
          throw new VivimError(
            'keys-missing',
            'This node did not authorize that device, so revoking it requires the recovery phrase.',
          )
        await append(account.id, [change], root)
      }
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
