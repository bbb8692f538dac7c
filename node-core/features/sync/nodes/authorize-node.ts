/** Gets this node's device authorized by another node of the account, or proves that it already is. */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Grant } from '../../../contract/events.ts'
import type { Did } from '../../../contract/ids.ts'
import { x25519Of } from '../../../crypto/x25519.ts'
import { signsNoMore } from '../../../log/forks.ts'
import { authorityFrom, saidOf } from '../../../log/stored-authority.ts'
import type { Clock, RandomBytes } from '../../../ports/clock.ts'
import type { Keychain } from '../../../ports/keychain.ts'
import type { PeerAddress, PeerTransport } from '../../../ports/peer-transport.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { DeviceInfo } from '../../identity/index.ts'
import { decodeBundle, entryOf, type FreshKeys, freshKeys } from '../../identity/index.ts'
import { timesOf } from '../clocks.ts'
import { checkHost, type HostStanding } from '../host.ts'
import { type OutboundDeps, syncOnce, unknownPeer } from '../outbound.ts'
import { syncPeer } from '../peer.ts'
import { type PeerIdentity, peerTokens } from '../peer-session.ts'
import type { FollowedAccount } from '../replication.ts'
import { type Claimed, claimPairing, type NewDevice } from './pairing.ts'

export interface LettingInDeps {
  keychain: Keychain
  clock: Clock
  device: DeviceInfo
  reader: Reader
  keysOf: KeysOf
  random: RandomBytes
  accept: OutboundDeps['accept']
  /** A device's authorization state according to the local log. */
  standingOf(account: number, device: Did): Promise<HostStanding>
}
/** The device this node pairs as. `seeds` is set if its keys are new. */
export type Comes = NewDevice & Partial<FreshKeys>

export function lettingIn({ keychain, clock, device: own, reader, keysOf, random, accept, standingOf }: LettingInDeps) {
  /** The current device's details. */
  async function asItself(account: FollowedAccount): Promise<Comes> {
    const stored = await keychain.get(entryOf(account.device))
    if (!stored) throw new VivimError('keys-missing')
    const encryption = x25519Of(decodeBundle(stored).encryption).publicKey
    const { device, deviceKey } = account
    return { device, deviceKey, encryption, name: own.name, kind: own.kind, grant: await grantOf(account) }
  }
  const grantOf = async ({ id, did, device }: FollowedAccount): Promise<Grant | undefined> =>
    authorityFrom(did, await saidOf(reader, id, keysOf(id).sealer)).grants.get(device)
  const anew = (): Comes => ({ ...freshKeys(random), ...own })
  const exchanging = (id: number, door: PeerTransport): OutboundDeps => {
    const clocks = { times: () => timesOf({ reader, clock }, id) }
    return { reader, account: { id, sealer: keysOf(id).sealer }, accept, peer: syncPeer(door), clocks }
  }

  return {
    /**
     * Claims a pairing. Uses new keys if the local log or the peer says that the current device is forked or revoked, for
     * example by a root rotation that has not synced yet.
     */
    async claim(
      peer: PeerAddress,
      secret: string,
      account: FollowedAccount,
      signal: AbortSignal,
    ): Promise<{ device: Comes; claimed: Claimed }> {
      const device = (await signsNoMore(reader, account.id, account.device)) ? anew() : await asItself(account)
      try {
        return { device, claimed: await claimPairing(peer, secret, device, signal) }
      } catch (error) {
        if (!isVivimError(error, 'device-forked', 'device-revoked')) throw error
        const fresh = anew()
        return { device: fresh, claimed: await claimPairing(peer, secret, fresh, signal) }
      }
    },

    /**
     * Syncs as the new device to fetch its grant and proof that the old key is invalid. Throws `conflict` without that
     * proof, so a peer cannot force a key change.
     */
    async bringProof(peer: PeerAddress, account: FollowedAccount, who: PeerIdentity, signal: AbortSignal): Promise<void> {
      const { id, device } = account
      const door = peer.door(peerTokens(peer, who, clock, signal))
      await syncOnce(exchanging(id, door), unknownPeer(), signal)
      if (!(await signsNoMore(reader, id, device)))
        throw new VivimError('conflict', 'The other node rejected this device’s key without proof that it is invalid.')
    },

    /**
     * Whether this device can already sign in to the peer. Throws `node-revoked` if the peer's own device is no longer
     * authorized, for example after a root rotation it has not seen.
     */
    async isKnown(peer: PeerAddress, account: FollowedAccount, instance: Did, signal: AbortSignal): Promise<boolean> {
      const meets = (host: Did, token: string): Promise<void> =>
        checkHost(
          exchanging(
            account.id,
            peer.door(() => Promise.resolve(token)),
          ),
          () => standingOf(account.id, host),
          signal,
        )
      try {
        await peerTokens(peer, { ...account, account: account.did, instance, meets }, clock, signal)()
        return true
      } catch (error) {
        if (!isVivimError(error, 'unauthenticated')) throw error
        return false
      }
    },
  }
}
