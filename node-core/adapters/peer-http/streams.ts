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
 * Uses one of two routes to a node, and switches after a failure. The failed request is not repeated, because some are
 * single-use; replication has its own retries.
 */
export function withFallback(primary: PeerAddress, fallback: PeerAddress, hasFallback: () => boolean): PeerAddress {
  let useFallback = false
  async function attempt<T>(request: (route: PeerAddress) => Promise<T>): Promise<T> {
    const onFallback = useFallback && hasFallback()
    try {
      return await request(onFallback ? fallback : primary)
    } catch (error) {
      useFallback = !onFallback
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
