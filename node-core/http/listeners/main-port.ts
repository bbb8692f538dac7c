/** The node's TCP port, which can move between loopback and the local network while the node runs. */
import type { IncomingMessage, Server } from 'node:http'
import type { Server as SecureServer } from 'node:https'
import type { Server as NetServer, Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type { Tls } from '../../ports/tls.ts'
import { isLoopbackAddress } from '../hosts.ts'
import type { Logger } from '../problems.ts'
import { newSetupServer } from '../setup-page.ts'
import { type Handler, listening, newSecureServer, newSharedPort, refuseMalformed, type SharedPort } from './listener.ts'

interface MainPortDeps {
  readonly plain: Server
  readonly handle: Handler
  readonly logger: Logger
  readonly stopping: AbortSignal
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void
  trusted(address: string | undefined): boolean
  /** Whether the node answers to this host name. */
  knows(host: string): boolean
}

export interface MainPort {
  /** Listens on `host` instead of the earlier address, and ends other machines' connections to that. Error: `cannot-listen`. */
  bind(host: string, tls: Tls | undefined): Promise<void>
  number(): number
  /** What has to be closed when the node stops. */
  servers(): (Server | SecureServer)[]
  readonly sharedPorts: readonly SharedPort[]
}

export function createMainPort(deps: MainPortDeps, wanted: number): MainPort {
  const { plain, logger, trusted } = deps
  const sharedPorts: SharedPort[] = []
  const remote = new Set<Socket>()
  let tlsServers: (Server | SecureServer)[] = []
  let listener: NetServer | undefined
  let port = wanted

  function secureUrl({ headers, socket: { localAddress: at = '' } }: IncomingMessage): string {
    const named = headers.host?.toLowerCase()
    if (named !== undefined && deps.knows(named)) return `https://${named}`
    return `https://${at.includes(':') ? `[${at}]` : at}:${port}`
  }

  /** With TLS on, only loopback clients (a secure context) and trusted proxies get the API over plain HTTP. */
  function newTlsPort(tls: Tls): SharedPort {
    const secure = newSecureServer(deps.handle, deps.stopping, tls)
    secure.setTimeout(120_000)
    secure.on('upgrade', deps.upgrade)
    secure.on('clientError', refuseMalformed)
    const setup = newSetupServer({ root: tls.root, secureUrl, knows: deps.knows })
    tlsServers = [secure, setup]
    return newSharedPort((socket, encrypted) => {
      if (encrypted) return secure
      return isNear(socket) || trusted(socket.remoteAddress) ? plain : setup
    }).on('connection', (socket: Socket) => {
      if (!isNear(socket)) remote.add(socket.once('close', () => remote.delete(socket)))
    })
  }

  return {
    async bind(host, tls) {
      const isFirst = listener === undefined
      listener?.close()
      for (const server of tlsServers.splice(0)) server.close()
      for (const socket of remote) socket.destroy()
      // The plain server listens by itself only at first. Later a shared port hands it its connections.
      const shared = tls ? newTlsPort(tls) : isFirst ? undefined : newSharedPort(() => plain)
      const next = shared ?? plain
      listener = next
      await listening(next, logger, `${host}, port ${port}`, () => next.listen({ host, port }))
      const address = next.address()
      if (typeof address === 'object' && address) port = address.port
      if (!shared) return
      sharedPorts.push(shared)
      // These servers never call listen(), so emit the event that starts connection tracking and header timeouts.
      for (const server of [plain, ...tlsServers]) server.emit('listening')
    },
    number: () => port,
    servers: () => [plain, ...tlsServers],
    sharedPorts,
  }
}

const isNear = ({ remoteAddress, localAddress }: Socket): boolean =>
  isLoopbackAddress(remoteAddress) && isLoopbackAddress(localAddress)
