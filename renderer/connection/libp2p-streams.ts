/** A libp2p peer that holds one connection to the paired node. It runs in the page or in a worker. */
import { circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { publicKeyFromRaw } from '@libp2p/crypto/keys'
import { identify } from '@libp2p/identify'
import type { Connection, Stream } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { base58 } from '@scure/base'
import { createLibp2p, type Libp2pOptions } from 'libp2p'
import { type Bytes, browserProtocol } from '../../node-core/contract/http/framed-http.ts'
import type { Did } from '../../node-core/contract/ids.ts'

const DIAL_TIMEOUT_MS = 15_000
const NEGOTIATION_TIMEOUT_MS = 10_000

export interface NodeStreams {
  /** Sends `request` on a new stream and yields the reply. The stream ends when `done` aborts. */
  exchange(request: Bytes, done: AbortSignal): Bytes
  readonly closed: Promise<unknown>
  close(): void
}

type Transport = NonNullable<Libp2pOptions['transports']>[number]

/** Rejects unless `instance` answers. The peer stops when the connection ends. */
export async function connect(transport: Transport, instance: Did, address: string): Promise<NodeStreams> {
  const node = peerIdFromPublicKey(publicKeyFromRaw(base58.decode(instance.slice('did:key:z'.length)).slice(2)))
  const stack = await createLibp2p({
    transports: [transport, circuitRelayTransport()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    // Browsers refuse private addresses by default, but these come from the paired node.
    connectionGater: { denyDialMultiaddr: () => false },
    services: { identify: identify({ runOnConnectionOpen: false }) },
  })
  try {
    const connection = await stack.dial(multiaddr(address), { signal: AbortSignal.timeout(DIAL_TIMEOUT_MS) })
    if (!connection.remotePeer.equals(node)) throw new TypeError('Another node answered.')
    return {
      exchange: (request, done) => exchange(connection, request, done),
      closed: new Promise((resolve) => connection.addEventListener('close', resolve)).then(() => stack.stop()),
      close: () => connection.abort(new Error('The connection is not needed.')),
    }
  } catch (error) {
    await stack.stop()
    throw error
  }
}

async function* exchange(connection: Connection, request: Bytes, done: AbortSignal): AsyncGenerator<Uint8Array> {
  const timeout = AbortSignal.timeout(NEGOTIATION_TIMEOUT_MS)
  const stream = await connection
    .newStream(browserProtocol, { runOnLimitedConnection: true, signal: AbortSignal.any([done, timeout]) })
    .catch((error: Error) => {
      // A connection can look open after sleep or a network change.
      if (timeout.aborted) connection.abort(error)
      throw error
    })
  const end = () => stream.abort(new Error('The request has ended.'))
  if (done.aborted) return end()
  done.addEventListener('abort', end)
  send(stream, request).catch(end)
  for await (const data of stream) yield data.subarray()
}

async function send(stream: Stream, frames: Bytes): Promise<void> {
  for await (const frame of frames) {
    stream.send(frame)
    // `stream.onDrain()` waits only the first time, so the event is used.
    while (stream.writableNeedsDrain && stream.status === 'open') {
      const woken = new AbortController()
      await new Promise((resolve) => {
        for (const event of ['drain', 'close'] as const) stream.addEventListener(event, resolve, { signal: woken.signal })
      })
      woken.abort()
    }
  }
}
