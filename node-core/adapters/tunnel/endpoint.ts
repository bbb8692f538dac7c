/** The loopback port that a tunnel forwards to. With certificates it ends TLS 1.3, and answers ACME challenges. */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { createServer as createTlsServer, type Server as TlsServer } from 'node:tls'
import type { TunnelEndpoint, TunnelSource } from '../../ports/tunnel.ts'
import type { Certificates } from './certificates.ts'
import { peekClientHello } from './client-hello.ts'
import { splice } from './splice.ts'

interface EndpointOptions {
  readonly certificates: Certificates | undefined
  readonly proxied: boolean
  accept(socket: Socket, source: TunnelSource): void
}

const HOST = '127.0.0.1'
const ACME_PROTOCOL = 'acme-tls/1'
const MAX_CONNECTIONS = 1024
const handshake = { minVersion: 'TLSv1.3', handshakeTimeout: 30_000 } as const

export async function openEndpoint({ certificates, proxied, accept }: EndpointOptions): Promise<TunnelEndpoint> {
  const sockets = new Set<Socket>()
  /** Visitors' addresses, by the local port of the connection that `forward` made. */
  const clients = new Map<number | undefined, string>()
  const servers = new WeakMap<object, TlsServer>()

  function serve(socket: Socket): void {
    const { remotePort } = socket
    accept(socket, { proxied, client: () => clients.get(remotePort) })
  }
  function startTls(socket: Socket, isChallenge: boolean): void {
    const pair = isChallenge ? certificates?.challenge() : certificates?.current()
    if (!pair) return void socket.destroy()
    const server = servers.getOrInsertComputed(pair, () =>
      createTlsServer({ ...pair, ...handshake, ALPNProtocols: [isChallenge ? ACME_PROTOCOL : 'http/1.1'] }, (secure) =>
        isChallenge ? secure.on('error', () => {}).end() : serve(secure),
      ).on('tlsClientError', (_error, secure) => secure.destroy()),
    )
    server.emit('connection', socket)
  }

  const server = createServer({ noDelay: true }, (socket) => {
    sockets.add(socket)
    socket.on('error', () => {}).once('close', () => sockets.delete(socket))
    if (certificates) peekClientHello(socket, ({ protocols }) => startTls(socket, protocols.includes(ACME_PROTOCOL)))
    else serve(socket)
  })
  server.maxConnections = MAX_CONNECTIONS
  await once(server.listen(0, HOST), 'listening')
  // A failed accept affects only that visitor.
  server.on('error', () => {})
  const { port } = server.address() as AddressInfo

  return {
    port,
    // A real socket, because the HTTP server destroys it after a last response, which would reset a peer stream with data in flight.
    forward(stream, client) {
      const socket = connect({ host: HOST, port, noDelay: true }, () => {
        const { localPort } = socket
        clients.set(localPort, client)
        socket.once('close', () => clients.delete(localPort))
      })
      splice(socket, stream)
    },
    certify: async (hostname) => (await certificates?.certify(hostname)) ?? { usable: true },
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
