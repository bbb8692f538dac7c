/** Handlers for `contract/api/roots.ts`: operations that need the recovery phrase. */

import type { OpenAccount } from '../../base/accounts.ts'
import type { roots } from '../../contract/api/roots.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { Change } from '../../log/append.ts'
import { type Cutoff, cutoffForGrant, cutoffOf, rootsOf } from '../../log/authority.ts'
import { awaitMailQuery, reviewEvents } from '../../log/beyond-cut.ts'
import { digestOf } from '../../log/encoding/cid.ts'
import { encode } from '../../log/encoding/dag-cbor.ts'
import { endOfChain } from '../../log/forks.ts'
import { readAuthorityEvents } from '../../log/stored-authority.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import { type AccountDeps, createSuccession, currentRootKey, phraseKeys, saveRootKey } from '../identity/index.ts'
import { type Device, type DeviceListing, listDevices } from './listing.ts'
import { grantAgain, type RootKey, revokeDevice } from './revoking.ts'

export interface RootDeps {
  accountDeps: Pick<AccountDeps, 'reader' | 'writer' | 'keychain'>
  keysOf: KeysOf
  accountOf(did: Did): OpenAccount
  authorization: { refresh(account: { id: number; did: Did }): Promise<void> }
  /** Replaces the device key if needed and the root key is available. */
  renew(account: number): Promise<void>
  /** Authorizes this node's device with the root key if a device that authorized it is revoked. */
  replaceGranter(account: number, root: RootKey): Promise<void>
}

export function rootHandlers(deps: RootDeps): Handlers<typeof roots> {
  const { accountDeps, keysOf, accountOf, authorization, renew, replaceGranter } = deps
  const { reader, writer } = accountDeps
  const listingOf = async ({ id, did }: OpenAccount): Promise<DeviceListing> =>
    listDevices(did, await readAuthorityEvents(reader, id, keysOf(id).sealer))
  /** The ID of a root's first event. If two nodes rotated to the same root, the statement with the lowest hash wins. */
  const firstOf = async ({ id, did }: OpenAccount, root: Did): Promise<Uint8Array> => {
    const authorityEvents = await readAuthorityEvents(reader, id, keysOf(id).sealer)
    const firsts = authorityEvents.filter(({ envelope }) => envelope.device === root && envelope.seq === 1)
    const word = (one: (typeof authorityEvents)[number]) => digestOf(encode(one.value))
    const [first] = root === did ? firsts : firsts.sort((a, b) => Buffer.compare(word(a), word(b)))
    if (!first) throw new VivimError('storage-corrupt', 'The root key’s events are missing.')
    return first.id
  }

  /** Where to cut a device's chain: its existing revocation point, or its newest event. */
  const endOf = async (account: OpenAccount, { authority }: DeviceListing, { did, grant, revoked }: Device): Promise<Cutoff> => {
    if (revoked) return cutoffOf(authority, did) ?? cutoffForGrant(authority, grant) ?? cutAtStart
    return await endOfChain(reader, account.id, did)
  }

  return {
    async 'account.set-root'({ cold, phrase }, { account: did }) {
      const account = accountOf(did)
      // Require the phrase even to remove the root key, so users cannot lock themselves out.
      const root = currentRootKey(phraseKeys(phrase, did), rootsOf((await listingOf(account)).authority))
      await saveRootKey(accountDeps, account, cold ? undefined : root)
      if (!cold) await renew(account.id)
      return {}
    },

    async 'account.revoke-device'({ device, phrase, changes: later }, { account: did }) {
      const account = accountOf(did)
      if (device === account.device)
        throw new VivimError('conflict', 'A node cannot revoke its own device. Revoke it from another node.')
      const listing = await listingOf(account)
      if (!listing.devices.has(device)) throw new VivimError('not-found', 'The account has no such device.')
      const root = currentRootKey(phraseKeys(phrase, did), rootsOf(listing.authority))
      await revokeDevice({ reader, append: (...call) => writer.append(...call) }, account, listing, { device, later, root })
      await authorization.refresh(account)
      await replaceGranter(account.id, root)
      return {}
    },

    async 'account.succeed'({ phrase, keep, drop }, { account: did }) {
      const account = accountOf(did)
      const before = await listingOf(account)
      for (const one of [...keep, ...drop])
        if (!before.devices.has(one)) throw new VivimError('not-found', `There is no device ${one}.`)
      const staying = new Set([account.device, ...keep])
      if (drop.some((one) => staying.has(one))) throw new VivimError('bad-request', 'A device cannot be both kept and dropped.')
      const known = rootsOf(before.authority)
      const first = await firstOf(account, known.at(-1)?.did ?? did)
      const ended: (Cutoff & { device: Did })[] = []
      for (const one of before.devices.values()) {
        if (staying.has(one.did)) continue
        // A forked device cannot write any more, so keeping it only preserves its existing events.
        if (one.forked !== undefined && !one.revoked && !drop.includes(one.did)) {
          staying.add(one.did)
          continue
        }
        ended.push({ device: one.did, ...(drop.includes(one.did) ? cutAtStart : await endOf(account, before, one)) })
      }
      const devices = [...staying, ...ended.filter(({ seq }) => seq > 0).map(({ device }) => device)]
      // Any of the old root's events could be an attacker's, so keep only its first.
      const last = { seq: 1, id: first }
      const { statement, root } = createSuccession(phraseKeys(phrase, did), known, { account: did, last, devices })
      // Discard the dropped devices' changes before announcing the new root key. Otherwise another computer could keep them.
      for (const device of drop)
        await writer
          .append(account.id, await reviewEvents(reader, account.id, device, 'discard'))
          .catch(ignoreErrors('event-revoked', 'event-fork'))
      // The old root's later grants are voided too.
      const isFreed = ({ did: one, grant }: Device): boolean =>
        grant.issuer !== (before.authority.grants.get(one) ?? grant).issuer && !drop.includes(one)
      await writer.append(
        account.id,
        [
          { type: 'account.succeeded', parts: [statement] },
          ...[...before.devices.values()].filter(isFreed).map(({ grant }) => grantAgain(grant, root)),
          // Repeat the old root's revocations, which are voided with its other events.
          ...ended.map((cut): Change => ({ type: 'device.revoked', parts: [cut] })),
        ],
        root,
        ended.flatMap(({ device }) =>
          drop.includes(device) || before.devices.get(device)?.revoked ? [] : awaitMailQuery(account.id, device),
        ),
      )
      await saveRootKey(accountDeps, account, root, { unlessCold: true })
      await authorization.refresh(account)
      const after = await listingOf(account)
      const gone = [...after.devices.values()].filter((one) => one.revoked && !before.devices.get(one.did)?.revoked)
      await replaceGranter(account.id, root)
      return { root: root.did, gone: gone.map((one) => one.did) }
    },
  }
}

const cutAtStart: Cutoff = { seq: 0, id: null }
