/**
 * Serves HTTP on tunnelled connections.
 * Invariant: such a request never looks local or as if it came from a trusted proxy, whatever its source address and headers.
 */
import type { IncomingMessage, Server } from 'node:http'
import { isIP, type Socket } from 'node:net'
import { toProblem, VivimError } from '../../contract/errors.ts'
import type { TunnelSource } from '../../ports/tunnel.ts'
import { isLoopbackAddress } from '../hosts.ts'
import { lastValue } from '../proxies.ts'
import { newServer, refuseMalformed } from './listener.ts'

export interface TunnelListener {
  readonly server: Server
  accept(socket: Socket, source: TunnelSource): void
}

/** @param main the server whose `request` and `upgrade` listeners handle the requests */
export function createTunnelListener(
  main: () => Server | undefined,
  publicUrl: (() => string | undefined) | undefined,
  stopping: AbortSignal,
): TunnelListener {
  const sources = new WeakMap<Socket, TunnelSource>()
  let tracking = false

  function admit({ headers, socket }: IncomingMessage): VivimError | undefined {
    const url = URL.parse(publicUrl?.() ?? '')
    if (!url || headers.host?.toLowerCase() !== url.host) return new VivimError('foreign-host')
    if (headers.origin !== undefined && headers.origin !== url.origin) return new VivimError('foreign-origin')
    const source = sources.get(socket)
    const claimed = (source?.proxied ? lastValue(headers['x-forwarded-for']) : source?.client()) ?? ''
    // Visitors without a known address share one rate limit.
    const client = isIP(claimed) && !isLoopbackAddress(claimed) ? claimed : 'tunnel'
    Object.defineProperties(socket, {
      remoteAddress: { value: client, configurable: true },
      localAddress: { value: undefined, configurable: true },
    })
    for (const name of Object.keys(headers)) if (/^(x-)?forwarded/.test(name)) delete headers[name]
    return undefined
  }

  const server = newServer((request, response) => {
    const error = admit(request)
    if (!error) return void main()?.emit('request', request, response)
    response.writeHead(error.status, { 'content-type': 'application/problem+json', 'connection': 'close' })
    response.end(JSON.stringify(toProblem(error)))
  }, stopping)
  server.on('upgrade', (request, socket, head) => {
    if (admit(request) || !main()?.emit('upgrade', request, socket, head)) socket.destroy()
  })
  server.on('clientError', refuseMalformed)
  server.setTimeout(120_000)

  return {
    server,
    accept(socket, source) {
      if (stopping.aborted) return void socket.destroy()
      // The server never calls listen(), so emit the event that starts connection tracking and header timeouts.
      if (!tracking) server.emit('listening')
      tracking = true
      sources.set(socket, source)
      server.emit('connection', socket)
    },
  }
}
