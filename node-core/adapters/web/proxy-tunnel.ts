/** Opens connections through a forward proxy, with HTTP CONNECT or SOCKS5. No error holds the proxy's password. */
import { addAbortListener, once } from 'node:events'
import { request } from 'node:http'
import { isIP, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import type { NetworkCause } from '../../contract/network-cause.ts'
import type { DnsResolver } from '../../ports/web.ts'
import type { Dialer } from './connections.ts'
import { NetworkError } from './network-error.ts'
import { authorityOf, type ForwardProxy } from './proxy-choice.ts'
import { hasUnknownIssuer, issuerOf, noteIssuer, type Roots } from './roots.ts'

interface TunnelDeps {
  names: DnsResolver
  dial: Dialer
  roots: Roots
}
/** `proxy`: the proxy works, but did not reach the server. */
type Outcome = 'open' | Extract<NetworkCause['kind'], `proxy${string}`>

const MAX_ADDRESSES = 3

export const nameOf = ({ host, port }: ForwardProxy): string => authorityOf(host, port)

async function askHttp(socket: Socket, { login }: ForwardProxy, host: string, port: number): Promise<Outcome> {
  const path = authorityOf(host, port)
  const credentials = login && Buffer.from(`${login.user}:${login.password}`).toString('base64')
  const headers = { host: path, connection: 'keep-alive', ...(credentials && { 'proxy-authorization': `Basic ${credentials}` }) }
  const asked = request({ method: 'CONNECT', path, headers, createConnection: () => socket })
  const [{ statusCode: status }] = await once(asked.end(), 'connect')
  if (status >= 200 && status < 300) return 'open'
  // Tinyproxy answers a wrong password with 401.
  if (status === 407 || status === 401) return 'proxy-login'
  return status >= 500 ? 'proxy' : 'proxy-refused'
}

async function askSocks(socket: Socket, proxy: ForwardProxy, host: string, port: number): Promise<Outcome> {
  const { SocksClient } = await import('socks')
  const login = proxy.login && { userId: proxy.login.user, password: proxy.login.password }
  return await SocksClient.createConnection({
    command: 'connect',
    proxy: { host: proxy.host, port: proxy.port, type: 5, ...login },
    destination: { host, port },
    existing_socket: socket,
  }).then(
    () => 'open',
    // The library's error holds its options, and so the password. Only its message is read.
    ({ message }: Error) => {
      if (/authentication/i.test(message)) return 'proxy-login'
      return /NotAllowed/.test(message) ? 'proxy-refused' : /rejected connection/.test(message) ? 'proxy' : 'proxy-unreachable'
    },
  )
}

/** The dialer asks the proxy for the given addresses, or for the host's name if there are none. */
export function throughProxy(proxy: ForwardProxy, { names, dial, roots }: TunnelDeps): Dialer {
  const failure = (kind: NetworkCause['kind'], cause?: unknown) => new NetworkError({ kind, name: nameOf(proxy) }, cause)

  /** The user chose the proxy, so it may have a private address. */
  async function reachProxy(signal: AbortSignal): Promise<Socket> {
    const { host, port } = proxy
    const addresses = isIP(host) ? [host] : await names.addressesOf(host)
    if (addresses.length === 0) throw failure('proxy-unreachable')
    const socket = await dial({ host, port, addresses }, signal)
    if (proxy.protocol !== 'https') return socket
    const secure = connectTls({ socket, host, servername: isIP(host) ? undefined : host, secureContext: roots('system') })
    noteIssuer(secure)
    await once(secure, 'secureConnect', { signal }).catch((cause: unknown) => {
      secure.destroy()
      throw hasUnknownIssuer(secure) ? new NetworkError({ kind: 'unknown-issuer', name: issuerOf(secure) }, cause) : cause
    })
    return secure
  }

  return async ({ host, port, addresses }, signal) => {
    // Many proxies have no IPv6.
    const targets = addresses.length > 0 ? addresses.toSorted((a, b) => isIP(a) - isIP(b)).slice(0, MAX_ADDRESSES) : [host]
    for (const target of targets) {
      const socket = await reachProxy(signal).catch((cause: unknown) => {
        throw cause instanceof NetworkError ? cause : failure('proxy-unreachable', cause)
      })
      using _listener = addAbortListener(signal, () => socket.destroy())
      const ask = proxy.protocol === 'socks5' ? askSocks : askHttp
      const outcome = await ask(socket, proxy, target, port).catch((): Outcome => 'proxy-unreachable')
      if (outcome === 'open') return socket
      socket.destroy()
      // A proxy is silent for as long as the server is.
      if (signal.aborted) break
      if (outcome !== 'proxy') throw failure(outcome)
    }
    throw failure('proxy')
  }
}
