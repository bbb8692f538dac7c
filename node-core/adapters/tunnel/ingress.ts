/** A relay's public TLS port. It routes each connection by server name, and never holds a key. */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import { VivimError } from '../../contract/errors.ts'
import { peekClientHello } from './client-hello.ts'
import { splice } from './splice.ts'

const MAX_CONNECTIONS = 8192
const MAX_PER_CLIENT = 64

/** `open` returns a stream to the node with that name, or rejects. Error: `cannot-listen`. */
export async function listenForIngress(
  port: number,
  open: (serverName: string, client: string) => Promise<Duplex>,
  host?: string,
): Promise<{ port: number; close(): void }> {
  const clients = new Map<string, Set<Socket>>()
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => {})
    const client = socket.remoteAddress?.replace(/^::ffff:/, '') ?? ''
    const sockets = clients.get(client) ?? new Set()
    if (sockets.size >= MAX_PER_CLIENT) return void socket.destroy()
    clients.set(client, sockets.add(socket))
    socket.once('close', () => {
      sockets.delete(socket)
      if (sockets.size === 0) clients.delete(client)
    })
    peekClientHello(socket, ({ serverName = '' }) => {
      open(serverName, client).then(
        (stream) => splice(socket, stream),
        () => socket.destroy(),
      )
    })
  })
  server.maxConnections = MAX_CONNECTIONS
  await once(server.listen({ port, host }), 'listening').catch((cause: unknown) => {
    throw new VivimError('cannot-listen', `Ingress port ${port} is in use, or needs CAP_NET_BIND_SERVICE.`, { cause })
  })
  // A failed accept affects only that visitor.
  server.on('error', () => {})
  return {
    port: (server.address() as AddressInfo).port,
    close() {
      server.close()
      for (const sockets of clients.values()) for (const socket of sockets) socket.destroy()
    },
  }
}
