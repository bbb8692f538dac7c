/** Closes a connection so that a client that is still sending gets its answer. */
import type { IncomingMessage, ServerResponse } from 'node:http'
import { Socket } from 'node:net'
import { finished } from 'node:stream'

/** How long a closing connection still takes the rest of a body. */
export const DISCARD_BODY_MS = 5000

/**
 * Node calls the socket's `destroySoon` right after a connection's last response. If the client is still sending, that resets the
 * connection, and the client can lose the response. So only stop writing, and discard the rest of the body first (RFC 9112, 9.6).
 */
export function closeAfterBody(request: IncomingMessage, response: ServerResponse): void {
  const { socket } = request
  response.prependListener('finish', () => {
    if (request.complete || !(socket instanceof Socket)) return
    socket.destroySoon = () => {
      const timer = setTimeout(() => socket.destroy(), DISCARD_BODY_MS).unref()
      socket.once('close', () => clearTimeout(timer)).end()
      finished(request.unpipe().resume(), () => Socket.prototype.destroySoon.call(socket))
    }
  })
}
