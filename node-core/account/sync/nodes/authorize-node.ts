/** Gets this node's device authorized by another node of the account, or proves that it already is. */
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Grant } from '../../../contract/events.ts'
import type { Did } from '../../../contract/ids.ts'
import { x25519Of } from '../../../crypto/x25519.ts'
import { isRevokedOrForked } from '../../../log/forks.ts'
import { authorityFrom, readAuthorityEvents } from '../../../log/stored-authority.ts'
import type { Clock, RandomBytes } from '../../../ports/clock.ts'
import type { Keychain } from '../../../ports/keychain.ts'
import type { PeerAddress, PeerTransport } from '../../../ports/peer-transport.ts'
import type { KeysOf } from '../../../ports/sealer.ts'
import type { Reader } from '../../../ports/storage.ts'
import type { DeviceInfo } from '../../identity/index.ts'
import { decodeBundle, type FreshKeys, freshKeys, keychainEntryName } from '../../identity/index.ts'
import { timesOf } from '../clocks.ts'
import { checkHost, type HostAuthorization } from '../host.ts'
import { type OutboundDeps, syncOnce, unknownPeer } from '../outbound.ts'
import { syncPeer } from '../peer.ts'
import { type PeerIdentity, peerTokens } from '../peer-session.ts'
import type { ReplicatedAccount } from '../replication.ts'
import { type Claimed, claimPairing, type NewDevice } from './pairing.ts'

export interface NodeAuthorizerDeps {
  keychain: Keychain
  clock: Clock
  device: DeviceInfo
  reader: Reader
  keysOf: KeysOf
  random: RandomBytes
  accept: OutboundDeps['accept']
  /** A device's authorization state according to the local log. */
  authorizationOf(account: number, device: Did): Promise<HostAuthorization>
}
/** The device this node pairs as. `seeds` is set if its keys are new. */
export type PairingDevice = NewDevice & Partial<FreshKeys>

export function createNodeAuthorizer({
  keychain,
  clock,
  device: own,
  reader,
  keysOf,
  random,
  accept,
  authorizationOf,
}: NodeAuthorizerDeps) {
  /** The current device's details. */
  async function asItself(account: ReplicatedAccount): Promise<PairingDevice> {
    const stored = await keychain.get(keychainEntryName(account.device))
    if (!stored) throw new VivimError('keys-missing')
    const encryption = x25519Of(decodeBundle(stored).encryption).publicKey
    const { device, deviceKey } = account
    return { device, deviceKey, encryption, name: own.name, kind: own.kind, grant: await grantOf(account) }
  }
  const grantOf = async ({ id, did, device }: ReplicatedAccount): Promise<Grant | undefined> =>
    authorityFrom(did, await readAuthorityEvents(reader, id, keysOf(id).sealer)).grants.get(device)
  const newDevice = (): PairingDevice => ({ ...freshKeys(random), ...own })
  const exchanging = (id: number, transport: PeerTransport): OutboundDeps => {
    const clocks = { times: () => timesOf({ reader, clock }, id) }
    return { reader, account: { id, sealer: keysOf(id).sealer }, accept, peer: syncPeer(transport), clocks }
  }

  return {
    /**
     * Claims a pairing. Uses new keys if the local log or the peer says that the current device is forked or revoked, for
     * example by a root rotation that has not synced yet.
     */
    async claim(
      peer: PeerAddress,
      secret: string,
      account: ReplicatedAccount,
      signal: AbortSignal,
    ): Promise<{ device: PairingDevice; claimed: Claimed }> {
      const device = (await isRevokedOrForked(reader, account.id, account.device)) ? newDevice() : await asItself(account)
      try {
        return { device, claimed: await claimPairing(peer, secret, device, signal) }
      } catch (error) {
        if (!isVivimError(error, 'device-forked', 'device-revoked')) throw error
        const fresh = newDevice()
        return { device: fresh, claimed: await claimPairing(peer, secret, fresh, signal) }
      }
    },

    /**
     * Syncs as the new device to fetch its grant and proof that the old key is invalid. Throws `conflict` without that
     * proof, so a peer cannot force a key change.
     */
    async bringProof(peer: PeerAddress, account: ReplicatedAccount, who: PeerIdentity, signal: AbortSignal): Promise<void> {
      const { id, device } = account
      const transport = peer.transport(peerTokens(peer, who, clock, signal))
      await syncOnce(exchanging(id, transport), unknownPeer(), signal)
      if (!(await isRevokedOrForked(reader, id, device)))
        throw new VivimError('conflict', 'The other node rejected this device’s key without proof that it is invalid.')
    },

    /** Exchanges events once, for a peer that replication may not reach. */
    async exchange(peer: PeerAddress, account: ReplicatedAccount, instance: Did, signal: AbortSignal): Promise<void> {
      const transport = peer.transport(peerTokens(peer, { ...account, account: account.did, instance }, clock, signal))
      await syncOnce(exchanging(account.id, transport), unknownPeer(), signal)
    },

    /**
     * Whether this device can already sign in to the peer. Throws `node-revoked` if the peer's own device is no longer
     * authorized, for example after a root rotation it has not seen.
     */
    async isKnown(peer: PeerAddress, account: ReplicatedAccount, instance: Did, signal: AbortSignal): Promise<boolean> {
      const meets = (host: Did, token: string): Promise<void> =>
        checkHost(
          exchanging(
            account.id,
            peer.transport(() => Promise.resolve(token)),
          ),
          () => authorizationOf(account.id, host),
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
