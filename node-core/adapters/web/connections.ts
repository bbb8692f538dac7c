/** Keep-alive connection pools. Every socket comes from the dialer, and goes to an address that was checked. */
import { once } from 'node:events'
import { Agent } from 'node:http'
import { Agent as SecureAgent } from 'node:https'
import { connect, isIP, type Socket } from 'node:net'
import { type ConnectionOptions, connect as connectTls } from 'node:tls'
import type { NetworkCause } from '../../contract/network-cause.ts'
import { noteIssuer, type RootSet } from './roots.ts'

/** Opens a connection to one of `addresses`. A proxy's dialer may get none, and then passes `host` to its proxy. */
export type Dialer = (
  target: { host: string; port: number; addresses: readonly string[] },
  signal: AbortSignal,
) => Promise<Socket>

export interface Route {
  readonly addresses: readonly string[]
  readonly dial: Dialer
  /** Whether it goes through Tor or I2P. */
  readonly proxied: boolean
  /** Whether a VPN or a forward proxy hides the address that will be reached. */
  readonly isBlind?: boolean
  /** The widest set of roots that may vouch for the server. Defaults to `default`. */
  readonly roots?: RootSet
  readonly cause?: NetworkCause | undefined
}

type Trust = Pick<ConnectionOptions, 'ca' | 'secureContext'>

const CONNECT_TIMEOUT_MS = 10_000
/** The extra time for building Tor circuits or I2P tunnels. */
export const PROXY_DELAY_MS = 50_000
const pooling = { keepAlive: true, maxFreeSockets: 8, timeout: 20_000 } as const

export const directDialer: Dialer = async ({ host, port, addresses }, signal) => {
  const pinned = addresses.map((address) => ({ address, family: isIP(address) }))
  const socket = connect({
    host,
    port,
    noDelay: true,
    autoSelectFamily: true,
    lookup: (_host, _options, found) => process.nextTick(found, null, pinned),
  })
  try {
    await once(socket, 'connect', { signal })
    return socket
  } catch (error) {
    socket.destroy()
    throw error
  }
}

/**
 * Node 26.15 fails a request whose socket has unread bytes when the request takes it, and those can be the server's half of the
 * handshake. So the socket counts as connecting, which delays the handshake, until the request has it.
 */
function startTls(socket: Socket, host: string, trust: Trust): Socket {
  Object.assign(socket, { connecting: true })
  const secured = connectTls({ ...trust, socket, host, servername: isIP(host) ? undefined : host })
  noteIssuer(secured)
  Object.assign(socket, { connecting: false })
  setImmediate(() => secured.destroyed || socket.emit('connect'))
  return secured
}

export function createAgent(
  secure: boolean,
  deps: { route(host: string, port: number): Promise<Route>; trust(route: Route): Trust; closed?: AbortSignal },
): Agent {
  async function open(host: string, port: number): Promise<Socket> {
    const route = await deps.route(host, port)
    const { addresses, dial, proxied } = route
    const timeout = CONNECT_TIMEOUT_MS + (proxied ? PROXY_DELAY_MS : 0)
    const socket = await withDeadline(timeout, deps.closed, (signal) => dial({ host, port, addresses }, signal))
    return secure ? startTls(socket, host, deps.trust(route)) : socket
  }
  const agent = secure ? new SecureAgent(pooling) : new Agent(pooling)
  agent.createConnection = ({ host, port }, callback) => {
    // The typings require a socket even with an error.
    const done = callback as (error: Error | null, socket?: Socket) => void
    open(host ?? '', Number(port)).then((socket) => done(null, socket), done)
    return undefined
  }
  return agent
}

/** Unlike `AbortSignal.any`, leaves nothing attached to a long-lived `outer` signal. */
export async function withDeadline<T>(
  milliseconds: number,
  outer: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  const abort = (): void => controller.abort()
  const timer = setTimeout(abort, milliseconds)
  if (outer?.aborted) abort()
  outer?.addEventListener('abort', abort)
  try {
    return await work(controller.signal)
  } finally {
    clearTimeout(timer)
    outer?.removeEventListener('abort', abort)
  }
}
