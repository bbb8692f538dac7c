/** Handlers for `contract/api/nodes.ts`. */
import type { nodes as methods } from '../../../contract/api/nodes.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Handlers } from '../../../contract/method.ts'
import { fingerprintOf, isComputerLink, readCode } from '../../../contract/pairing.ts'
import type { PeerAddress, Peers } from '../../../ports/peer-transport.ts'
import type { Reauthorization } from '../../identity/index.ts'
import { countRevoked } from '../../identity/index.ts'
import { type ReplicatedAccount, type Replication, waitFor } from '../replication.ts'
import { createNodeAuthorizer, type NodeAuthorizerDeps } from './authorize-node.ts'
import { type KnownNode, parseNodeAddress } from './known-nodes.ts'
import { awaitConfirmation } from './pairing.ts'

const otherAccount = (): VivimError =>
  new VivimError(
    'other-account',
    'This node has a different account, and nothing was changed. If that account is unused, choose “I already use VIVIM” under Settings → Devices. Otherwise add yours in an empty data directory (“--data DIR”).',
  )

/** The node that a pairing link leads to. */
export interface PairingTarget extends AsyncDisposable {
  readonly secret: string
  readonly peer: PeerAddress
  /** Where to sync with it afterwards. Available once the pairing is claimed. */
  address(): Pick<KnownNode, 'url' | 'authority'>
  /** Called once that node has accepted this one. */
  onAccepted?(): Promise<void>
}

export interface NodeDeps extends NodeAuthorizerDeps {
  following: Replication
  accountOf(did: Did): ReplicatedAccount
  peers: Peers
  reachByMail(link: string, signal: AbortSignal): Promise<PairingTarget>
  /** Replaces this node's invalid device key and returns the updated account. */
  reauthorized(account: number, reauthorization: Reauthorization): Promise<ReplicatedAccount>
  after(milliseconds: number, run: () => void): () => void
}

export function nodeHandlers(parts: NodeDeps): Handlers<typeof methods> {
  const { following, accountOf, peers, after, reader, keysOf } = parts
  const { claim, bringProof, exchange, isKnown } = createNodeAuthorizer(parts)
  /** New grants by account, held while the user decides whether to keep changes made after revocation. */
  const waiting = new Map<Did, Omit<Reauthorization, 'vouches'> & { secret: string; node: Omit<KnownNode, 'id' | 'added'> }>()
  return {
    'nodes.list': async (_, { account }) => ({ items: await following.list(accountOf(account).id) }),
    async *'nodes.add'({ url: text, code, authority: agreed, changes }, { account: did, signal }) {
      const account = accountOf(did)
      const reached = isComputerLink(text)
        ? await parts.reachByMail(text, signal)
        : await reachDirectly(peers, { url: text, code }, agreed, signal)
      if ('unknown' in reached) {
        yield { event: 'authority' as const, data: { fingerprint: reached.unknown } }
        return
      }
      await using target = reached
      const { peer, secret } = target
      async function follow(own: ReplicatedAccount, node: Omit<KnownNode, 'id' | 'added'>, again: boolean) {
        await target.onAccepted?.()
        const data = await following.add(own, node, { again })
        if (isComputerLink(text)) await exchange(peer, own, node.instance, signal)
        return { event: 'done' as const, data }
      }
      let reauthorization = waiting.get(did)
      if (reauthorization?.secret !== secret) {
        const { device, claimed } = await claim(peer, secret, account, signal).catch((error: unknown) => {
          throw isVivimError(error, 'other-account') ? otherAccount() : error
        })
        const { instance } = claimed
        const node = { ...target.address(), instance }
        if (claimed.account !== did) throw otherAccount()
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
          yield await follow(account, node, !known)
          return
        }
        await bringProof(peer, account, { ...device, account: did, instance }, signal)
        reauthorization = { secret, node, seeds, grant }
        waiting.set(did, reauthorization)
      }
      const revoked = changes ? 0 : await countRevoked(reader, account, keysOf(account.id).sealer)
      if (revoked > 0) {
        yield { event: 'revoked' as const, data: { changes: revoked } }
        return
      }
      const { node } = reauthorization
      const renewed = await parts.reauthorized(account.id, { ...reauthorization, vouches: changes === 'bring' })
      waiting.delete(did)
      yield await follow(renewed, node, true)
    },
    'nodes.sync': ({ node }, { account, signal }) => following.sync(accountOf(account).id, node, signal),
    async 'nodes.remove'({ node }, { account }) {
      await following.remove(accountOf(account).id, node)
      return {}
    },
  }
}

/** Reaches a node at its address. Returns an `unknown` fingerprint if the user must first confirm its certificate authority. */
export async function reachDirectly(
  peers: Peers,
  request: { url: string; code: string | undefined },
  agreed: string | undefined,
  signal: AbortSignal,
): Promise<PairingTarget | { unknown: string }> {
  const { url, secret } = parsePairingTarget(request.url, request.code)
  const vouching = await resolvePeerCa(peers, url, agreed, signal)
  if (vouching.unknown !== undefined) return vouching
  const { authority } = vouching
  return { secret, peer: peers.at(url, authority), address: () => ({ url, authority }), async [Symbol.asyncDispose]() {} }
}

/** Parses the node address and the pairing secret or code that the user entered. Error: `bad-request`. */
function parsePairingTarget(text: string, code: string | undefined): { url: string; secret: string } {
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
async function resolvePeerCa(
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
