/** Sends API requests to the paired node over libp2p. Import this module lazily: it is large. */
import { webRTCDirect } from '@libp2p/webrtc'
import { byteReader, readMessage, responseHead, writeMessage } from '../../node-core/contract/http/framed-http.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Fetch } from '../client.ts'
import { framedFetch } from './framed-fetch.ts'
import { connect } from './libp2p-streams.ts'
import { connectByWebTransport } from './webtransport.ts'

/** The node accepts 32 streams per peer, and learns of a finished one only after a delay. */
const MAX_STREAMS = 16
const READ_TIMEOUT_MS = 20_000

export interface PeerLink {
  readonly fetch: Fetch
  isOpen(): boolean
}

/** Dials all addresses at once and keeps the first connection. libp2p would try them in turn, and wait for each dead one. */
export async function dialNode(instance: Did, addresses: readonly string[]): Promise<PeerLink> {
  const attempts = addresses.map((address) =>
    address.includes('/webtransport/')
      ? connectByWebTransport(instance, address)
      : // Without an explicit list, the transport contacts public STUN servers.
        connect(webRTCDirect({ rtcConfiguration: { iceServers: [] } }), instance, address),
  )
  const streams = await Promise.any(attempts)
  for (const attempt of attempts) attempt.then((other) => other === streams || other.close()).catch(() => {})
  let open = true
  void streams.closed.finally(() => {
    open = false
  })
  const acquire = semaphore(MAX_STREAMS)
  const fetch = framedFetch(async (request, done) => {
    await acquire(done)
    // A read on a stalled stream fails, so that it can be repeated. A write may be a long upload.
    const stalled = new AbortController()
    const timer = request.head.method === 'GET' ? setTimeout(() => stalled.abort(), READ_TIMEOUT_MS) : undefined
    const reply = streams.exchange(writeMessage(request), AbortSignal.any([done, stalled.signal]))
    return await readMessage(byteReader(reply), responseHead).finally(() => clearTimeout(timer))
  })
  return { fetch, isOpen: () => open }
}

/** Waits for one of `slots`, and holds it until `done` aborts. */
function semaphore(slots: number): (done: AbortSignal) => Promise<void> {
  const waiting: (() => void)[] = []
  let free = slots
  const release = () => {
    const next = waiting.shift()
    if (next) next()
    else free++
  }
  return async (done) => {
    if (free > 0) free--
    else await new Promise<void>((resolve) => waiting.push(resolve))
    if (done.aborted) release()
    done.throwIfAborted()
    done.addEventListener('abort', release)
  }
}
