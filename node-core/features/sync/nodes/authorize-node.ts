/** How this node becomes a device at another one of its account, or shows that it is one. */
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
  /** How a device of an account stands by what is held here. */
  standingOf(account: number, device: Did): Promise<HostStanding>
}
/** As what this node comes: `seeds` where it is by new keys. */
export type Comes = NewDevice & Partial<FreshKeys>

export function lettingIn({ keychain, clock, device: own, reader, keysOf, random, accept, standingOf }: LettingInDeps) {
  /** As the device that it is. */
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
     * Claims the pairing; by new keys where nothing is taken under this node's own any more, by what is held here or by the
     * other's word: they were in use twice, or it was revoked, as by a succession that is not known here yet.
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
     * Takes in what the other node holds, as the device that it let in: its grant, and why nothing is taken under the old key.
     * Error: `conflict` where that is not shown: a mere word makes no node give its key up.
     */
    async bringProof(peer: PeerAddress, account: FollowedAccount, who: PeerIdentity, signal: AbortSignal): Promise<void> {
      const { id, device } = account
      const door = peer.door(peerTokens(peer, who, clock, signal))
      await syncOnce(exchanging(id, door), unknownPeer(), signal)
      if (!(await signsNoMore(reader, id, device)))
        throw new VivimError(
          'conflict',
          'The other node says that it takes nothing more under this one’s key, and does not show why.',
        )
    },

    /**
     * Whether this device may sign in there: it was let in, perhaps by another one or by the words. Error: `node-revoked` where the
     * device that the other node is may write nothing, as by a succession that it has not heard of.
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
