/** Handlers for `contract/api/nodes.ts`. */
import type { nodes as methods } from '../../../contract/api/nodes.ts'
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { fingerprintOf, readCode } from '../../../contract/pairing.ts'
import type { Peers } from '../../../ports/peer-transport.ts'
import type { Reauthorization } from '../../identity/index.ts'
import { countRevoked } from '../../identity/index.ts'
import { type ReplicatedAccount, type Replication, waitFor } from '../replication.ts'
import { createNodeAuthorizer, type NodeAuthorizerDeps } from './authorize-node.ts'
import { parseNodeAddress } from './known-nodes.ts'
import { awaitConfirmation } from './pairing.ts'

const otherAccount =
  'This node has a different account. First restore the other account with its recovery phrase, in the desktop app or with “vivim account new --from-phrase”. Then add the node using that account (“--account”).'

export interface NodeDeps extends NodeAuthorizerDeps {
  following: Replication
  accountOf(did: Did): ReplicatedAccount
  peers: Peers
  /** Replaces this node's invalid device key and returns the updated account. */
  reauthorized(account: number, reauthorization: Reauthorization): Promise<ReplicatedAccount>
  after(milliseconds: number, run: () => void): () => void
}

export function nodeHandlers(parts: NodeDeps): Handlers<typeof methods> {
  const { following, accountOf, peers, after, reader, keysOf } = parts
  const { claim, bringProof, isKnown } = createNodeAuthorizer(parts)
  /** New grants by account, held while the user decides whether to keep changes made after revocation. */
  const waiting = new Map<Did, Omit<Reauthorization, 'vouches'> & { secret: string; instance: Did }>()
  return {
    'nodes.list': async (_, { account }) => ({ items: await following.list(accountOf(account).id) }),
    async *'nodes.add'({ url: text, code, authority: agreed, changes }, { account: did, signal }) {
      const account = accountOf(did)
      const { url, secret } = parsePairingTarget(text, code)
      const vouching = await resolvePeerCa(peers, url, agreed, signal)
      if (vouching.unknown !== undefined) {
        yield { event: 'authority' as const, data: { fingerprint: vouching.unknown } }
        return
      }
      const { authority } = vouching
      const peer = peers.at(url, authority)
      let reauthorization = waiting.get(did)
      if (reauthorization?.secret !== secret) {
        const { device, claimed } = await claim(peer, secret, account, signal)
        const { instance } = claimed
        if (claimed.account !== did) throw new VivimError('other-account', otherAccount)
        const { seeds } = device
        const known = !seeds && (await isKnown(peer, account, instance, signal))
        let grant: Uint8Array | undefined
        if (!known) {
          const fingerprint = fingerprintOf(device.device, Buffer.from(device.encryption).toString('base64url'))
          yield { event: 'confirm' as const, data: { fingerprint, expiresAt: claimed.expiresAt } }
          grant = await awaitConfirmation(peer, claimed, (milliseconds, ended) => waitFor(after, milliseconds, ended), signal)
        }
        if (!seeds || !grant) {
          // Check now, so the user sees any failure immediately.
          if (!known) await isKnown(peer, account, instance, signal)
          yield { event: 'done' as const, data: await following.add(account, { url, instance, authority }, { again: !known }) }
          return
        }
        await bringProof(peer, account, { ...device, account: did, instance }, signal)
        reauthorization = { secret, instance, seeds, grant }
        waiting.set(did, reauthorization)
      }
      const revoked = changes ? 0 : await countRevoked(reader, account, keysOf(account.id).sealer)
      if (revoked > 0) {
        yield { event: 'revoked' as const, data: { changes: revoked } }
        return
      }
      const { instance } = reauthorization
      const renewed = await parts.reauthorized(account.id, { ...reauthorization, vouches: changes === 'bring' })
      waiting.delete(did)
      yield { event: 'done' as const, data: await following.add(renewed, { url, instance, authority }, { again: true }) }
    },
    'nodes.sync': ({ node }, { account, signal }) => following.sync(accountOf(account).id, node, signal),
    async 'nodes.remove'({ node }, { account }) {
      await following.remove(accountOf(account).id, node)
      return {}
    },
  }
}

/** Parses the node address and the pairing secret or code that the user entered. Error: `bad-request`. */
export function parsePairingTarget(text: string, code: string | undefined): { url: string; secret: string } {
  const { url, secret } = parseNodeAddress(text)
  const typed = code === undefined ? undefined : readCode(code)
  if (code !== undefined && typed === undefined)
    throw new VivimError('bad-request', 'A pairing code is eight letters and digits, like ABCD-EFGH.')
  const proof = secret ?? typed
  if (proof === undefined)
    throw new VivimError('bad-request', 'A pairing link or code is required. Run “vivim pair” on the other node to get one.')
  return { url, secret: proof }
}

/**
 * Determines which CA to pin for a node: none if the system trusts its certificate, or the CA matching `agreed`. Otherwise
 * returns an `unknown` fingerprint for the user to confirm. Throws `certificate-unknown` on a mismatch.
 */
export async function resolvePeerCa(
  peers: Peers,
  url: string,
  agreed: string | undefined,
  signal: AbortSignal,
): Promise<{ authority: Uint8Array | undefined; unknown?: undefined } | { unknown: string }> {
  const shown = await peers.authorityAt(url, signal)
  if (!shown) return { authority: undefined }
  if (agreed === undefined) return { unknown: shown.fingerprint }
  if (agreed.toUpperCase() !== shown.fingerprint)
    throw new VivimError(
      'certificate-unknown',
      'The fingerprint does not match the one you confirmed. Someone may be intercepting the connection.',
    )
  return { authority: shown.certificate }
}
