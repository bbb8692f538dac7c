/**
 * Anonymous requests. A node encrypts a request to the recipient's node and sends it through Tor, or hands it to its own
 * relay, which passes it on without the sender's peer id. Every request has the same size, and the only reply is success or
 * an error code.
 */
import { z } from 'zod'
import type { ContextWith, FeatureContext } from '../../base/feature.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { peerId, targetOf } from '../../contract/multiaddr.ts'
import { peerIdOf } from '../../crypto/peer-id.ts'
import type { Peer, PeerTarget } from '../../ports/p2p.ts'
import type { Contact } from '../delivery/index.ts'
import { activeRelays, bytes, callRpc, defineRpc, type PeerHost, serveRpc, within } from '../p2p/index.ts'
import type { TorRoute } from '../tunnel/index.ts'
import { openMail, sealMail } from './mail-cipher.ts'
import { isMember } from './server.ts'

const PADDED_BYTES = 16 * 1024
const HPKE_OVERHEAD = 48
const FRAME_BYTES = 64 * 1024
const HOP_TIMEOUT_MS = 30_000

const message = bytes.refine(({ length }) => length === PADDED_BYTES + HPKE_OVERHEAD)
const hop = z.object({ id: peerId, addresses: z.array(z.string().max(512)).max(20) })
type Hop = z.output<typeof hop>

/** To a relay. With `via`, the relay passes the message to that second relay. The name is part of the released protocol. */
const passOn = defineRpc('anonymous/forward', z.object({ to: hop, via: hop.nullable(), message }), z.null(), FRAME_BYTES)
/** From a relay to the recipient's node. */
const receive = defineRpc('anonymous/receive', message, z.null(), FRAME_BYTES)

export async function serveAnonymousRoute(peer: Peer, config: FeatureContext['config']): Promise<void> {
  await serveRpc(peer, passOn, async ({ to, via, message }, from) => {
    const signal = within(peer, HOP_TIMEOUT_MS)
    if (isMember(config, from))
      return via ? callRpc(peer, via, passOn, { to, via: null, message }, signal) : callRpc(peer, to, receive, message, signal)
    // Anyone may reach a member, but only a member may name addresses for the relay to dial.
    if (via || !isMember(config, to.id)) throw new VivimError('peer-unreachable')
    return callRpc(peer, { id: to.id }, receive, message, signal)
  })
}

function pad(request: Uint8Array): Buffer {
  if (request.length + 2 > PADDED_BYTES) throw new VivimError('too-large')
  const padded = Buffer.alloc(PADDED_BYTES)
  padded.writeUInt16BE(request.length)
  padded.set(request, 2)
  return padded
}
const unpad = (padded: Buffer): Uint8Array => padded.subarray(2, 2 + padded.readUInt16BE())
const hopOf = ({ id, addresses = [] }: PeerTarget): Hop => ({ id, addresses: [...addresses] })

export function createAnonymousRoute({ instance }: ContextWith<'instance'>, host: PeerHost, tor: TorRoute) {
  /** The recipient's own node would see the sender's peer id, so it never counts as a relay. */
  const relaysAvoiding = (addresses: readonly string[], to: Contact): Hop[] =>
    addresses.map((address) => hopOf(targetOf(address))).filter(({ id }) => id !== peerIdOf(to.instance) && id !== host.id)
  const ownRelays = (to: Contact): Hop[] => (host.state() === 'off' ? [] : relaysAvoiding(activeRelays(host.settings()), to))

  /** Routes through the recipient's relay come first, because the last relay's identity hints at who uses it. */
  function routesTo(to: Contact): { first: Hop; via: Hop | null }[] {
    const own = ownRelays(to)
    const [theirs] = relaysAvoiding(
      to.relays.filter((address) => peerId.safeParse(address.split('/').at(-1)).success),
      to,
    )
    const chained = theirs ? own.map((first) => ({ first, via: first.id === theirs.id ? null : theirs })) : []
    return [...chained, ...own.filter(({ id }) => id !== theirs?.id).map((first) => ({ first, via: null }))]
  }

  return {
    reaches: (to: Contact): boolean => tor.reaches(to) || ownRelays(to).length > 0,
    async send(to: Contact, request: Uint8Array): Promise<void> {
      const sealed = await sealMail(pad(request), to.instance)
      // No fallback: the recipient could refuse Tor in order to force the weaker route.
      if (tor.reaches(to)) return await tor.send(to, sealed)
      const peer = await host.peer()
      const addresses = [...to.peers, ...to.relays.map((relay) => `${relay}/p2p-circuit`)]
      let failure: unknown = new VivimError('peer-unreachable')
      for (const { first, via } of routesTo(to)) {
        try {
          const body = { to: { id: peerIdOf(to.instance), addresses }, via, message: sealed }
          return void (await callRpc(peer, first, passOn, body, within(peer, 2 * HOP_TIMEOUT_MS)))
        } catch (error) {
          if (!isVivimError(error, 'peer-unreachable', 'peer-stalled')) throw error
          failure = error
        }
      }
      throw failure
    },
    onRequest(handler: (request: Uint8Array) => Promise<void>): void {
      async function open(sealed: Uint8Array): Promise<null> {
        if (!message.safeParse(sealed).success) throw new VivimError('bad-request')
        await handler(unpad(Buffer.from(await openMail(sealed, instance.privateKey))))
        return null
      }
      tor.onRequest(async (sealed) => void (await open(sealed)))
      host.use((peer) => serveRpc(peer, receive, open))
    },
  }
}
