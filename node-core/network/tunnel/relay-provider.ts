/** A tunnel through a VIVIM relay. Visitors' TLS connections arrive on peer streams, still encrypted. */

import { addAbortListener } from 'node:events'
import type { Scheduler } from '../../base/scheduler.ts'
import { isVivimError } from '../../contract/errors.ts'
import { targetOf } from '../../contract/multiaddr.ts'
import type { Peer, PeerTarget } from '../../ports/p2p.ts'
import { type TunnelAttempt, TunnelError, type TunnelProvider } from '../../ports/tunnel.ts'
import { activeRelays, callRpc, type PeerHost, readFrame, within } from '../p2p/index.ts'
import { claimIngress, INGRESS_PROTOCOL, ingressHeader, MAX_INGRESS_STREAMS } from '../relay/index.ts'

/** Also keeps the NAT's mapping open, and finds a connection that died during sleep. */
const CLAIM_EVERY_MS = 15_000

export const NEEDS_RELAY = 'This tunnel needs internet mode and a relay, for example “vivim tunnel up relay --relay ADDRESS”.'

async function claim(peer: Peer, relay: PeerTarget, signal: AbortSignal): Promise<string> {
  try {
    const { hostname, port } = await callRpc(peer, relay, claimIngress, null, within(peer, 20_000, signal))
    return new URL(`https://${hostname}:${port}`).origin
  } catch (cause) {
    const text = isVivimError(cause, 'forbidden')
      ? `The relay refused this node. Send its operator your peer id: ${peer.id}`
      : peer.isConnected(relay.id)
        ? 'The relay offers no public addresses. Its operator can turn them on with --ingress-domain.'
        : 'The relay cannot be reached. Check its address and your internet connection.'
    throw new TunnelError('connection', text, { cause })
  }
}

export function relayProvider(host: PeerHost, scheduler: Scheduler): TunnelProvider {
  let active: { relay: string; endpoint: TunnelAttempt['endpoint']; recheck(): void } | undefined

  host.use((peer) => {
    peer.onDisconnect((id) => {
      if (id === active?.relay) active.recheck()
    })
    return peer.handle(
      INGRESS_PROTOCOL,
      (stream, from) => {
        if (from !== active?.relay) return void stream.destroy()
        const { endpoint } = active
        readFrame(stream, ingressHeader, 256).then(
          ({ client }) => endpoint.forward(stream, client),
          () => stream.destroy(),
        )
      },
      MAX_INGRESS_STREAMS,
    )
  })

  /** Once the node has an address, only the relay that offers it will do. Another would move every follower. */
  async function choose(peer: Peer, { settings, signal }: TunnelAttempt): Promise<{ relay: PeerTarget; url: string }> {
    let failure: unknown
    for (const relay of activeRelays(host.settings()).map(targetOf)) {
      try {
        const url = await claim(peer, relay, signal)
        if (url === (settings.address ?? url)) return { relay, url }
        failure ??= new TunnelError('connection', `The relay now offers ${url}. Turn the tunnel off and on to move there.`)
      } catch (error) {
        failure ??= error
      }
    }
    throw failure ?? new TunnelError('connection', NEEDS_RELAY)
  }

  return async (attempt) => {
    const peer = await host.settled()
    if (!peer) throw new TunnelError('connection', NEEDS_RELAY)
    const { relay, url } = await choose(peer, attempt)
    const lost = new AbortController()
    const stopped = AbortSignal.any([attempt.signal, peer.stopped, lost.signal])
    const tasks = scheduler.scope((error) => lost.abort(error), stopped)
    const recheck = tasks.repeat('claim', { everyMs: CLAIM_EVERY_MS }, async () => {
      if ((await claim(peer, relay, stopped)) !== url) throw new TunnelError('connection', 'The relay changed the address.')
    })
    active = { relay: relay.id, endpoint: attempt.endpoint, recheck }
    attempt.connected(url)
    await new Promise((resolve) => addAbortListener(stopped, resolve))
    active = undefined
    if (lost.signal.aborted) throw lost.signal.reason
  }
}
