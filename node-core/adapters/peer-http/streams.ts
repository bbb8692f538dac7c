/** Runs the HTTP sync protocol over libp2p streams. */
import { Agent } from 'node:http'
import type { Duplex } from 'node:stream'
import type { PeerAddress } from '../../ports/peer-transport.ts'
import { httpPeer, KEEP_ALIVE_MS } from './transport.ts'

/** Adds the socket methods that Node's HTTP code calls. */
export function asSocket(stream: Duplex): Duplex {
  let timer: NodeJS.Timeout | undefined
  const { push, _write: write } = stream
  stream.push = (...args) => {
    timer?.refresh()
    return push.apply(stream, args)
  }
  stream._write = (...args) => {
    timer?.refresh()
    write.apply(stream, args)
  }
  const setIdleTimeout = (milliseconds: number): Duplex => {
    clearTimeout(timer)
    timer = milliseconds > 0 ? setTimeout(() => stream.emit('timeout'), milliseconds).unref() : undefined
    return stream
  }
  stream.once('close', () => setIdleTimeout(0))
  stream.allowHalfOpen = false
  const ignore = (): Duplex => stream
  return Object.assign(stream, {
    setTimeout: setIdleTimeout,
    setKeepAlive: ignore,
    setNoDelay: ignore,
    ref: ignore,
    unref: ignore,
  })
}

export function streamPeer(open: () => Promise<Duplex>): PeerAddress {
  const agent = new Agent({ keepAlive: true, timeout: KEEP_ALIVE_MS })
  agent.createConnection = (_options, done) => {
    open().then(
      (stream) => done?.(null, asSocket(stream)),
      (cause: unknown) => (done as (error: Error) => void)(new Error('no stream to the peer', { cause })),
    )
    return undefined
  }
  return httpPeer('http://peer.invalid', undefined, agent)
}

/**
 * Uses one of the routes to a node, and the next one after a failure. The failed request is not repeated, because some are
 * single-use; replication has its own retries.
 */
export function withFallback(primary: PeerAddress, fallbacks: () => readonly PeerAddress[]): PeerAddress {
  let current = 0
  async function attempt<T extends object>(request: (route: PeerAddress) => Promise<T>): Promise<T> {
    const routes = [primary, ...fallbacks()]
    const index = current < routes.length ? current : 0
    try {
      const result = await request(routes[index] ?? primary)
      // A proxy answers in place of a node that it cannot reach.
      if ('status' in result && (result.status === 502 || result.status === 504)) current = index + 1
      return result
    } catch (error) {
      current = index + 1
      throw error
    }
  }
  return {
    post: (...args) => attempt((route) => route.post(...args)),
    transport: (token) => ({
      ask: (...args) => attempt((route) => route.transport(token).ask(...args)),
      connect: (signal) => attempt((route) => route.transport(token).connect(signal)),
    }),
  }
}
