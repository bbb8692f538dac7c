/**
 * Serves HTTP on libp2p streams, for sync between a user's nodes. Any peer can open a stream, so only the routes that sync
 * needs exist here, with their usual authentication. A stream has no IP address and never counts as loopback.
 */
import type { IncomingMessage, RequestListener, Server } from 'node:http'
import type { Duplex } from 'node:stream'
import { toProblem, VivimError } from '../../contract/errors.ts'
import { livePath } from '../../contract/http/live.ts'
import { newServer, refuseMalformed } from './listener.ts'

const SYNC_ROUTES =
  /^(POST \/api\/v1\/(auth\/(challenge|session|refresh)|pair\/(claim|progress|backup-key)|servers\/manage|sync(\/fill|\/parts)?)|GET \/api\/v1\/(account|sync\/heads))(\?|$)/

interface PeerServerDeps {
  readonly route: RequestListener
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void
  /** A Host value that the node accepts. A stream is addressed by peer id, so DNS rebinding does not apply. */
  host(): string
  readonly stopping: AbortSignal
}

export function newPeerServer({ route, upgrade, host, stopping }: PeerServerDeps): Server {
  const server = newServer((request, response) => {
    request.headers.host = host()
    if (SYNC_ROUTES.test(`${request.method} ${request.url}`)) return route(request, response)
    response.writeHead(404, { 'content-type': 'application/problem+json', 'connection': 'close' })
    response.end(JSON.stringify(toProblem(new VivimError('not-found'))))
  }, stopping)
  server.on('upgrade', (request, socket, head) => {
    request.headers.host = host()
    if (request.url === livePath) upgrade(request, socket, head)
    else socket.destroy()
  })
  server.on('clientError', refuseMalformed)
  server.setTimeout(120_000)
  // The server never calls listen(), so emit the event that starts connection tracking and header timeouts.
  server.emit('listening')
  return server
}
