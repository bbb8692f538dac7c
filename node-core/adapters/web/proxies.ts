/**
 * Decides which connections go through Tor or I2P, by SOCKS5.
 * Invariant: such a host is never looked up in DNS or dialled directly. Without its proxy, the connection fails.
 */
import { addAbortListener } from 'node:events'
import { VivimError } from '../../contract/errors.ts'
import { type Dialer, directDialer } from './connections.ts'

type Overlay = 'tor' | 'i2p'
export interface ProxySettings {
  readonly torOnly: boolean
  /** `ip:port` of a SOCKS proxy that the user runs. */
  readonly torSocks?: string | undefined
  readonly i2pSocks?: string | undefined
}

export interface Proxies {
  readonly torOnly: boolean
  /** Undefined if the host is to be reached directly. */
  dialerFor(host: string): Dialer | undefined
  /** Sets or clears the SOCKS port of the tunnel's own process. A configured proxy takes precedence. */
  setOwn(overlay: Overlay, port: number | undefined): void
  /** Proxies that send everything through Tor, on circuits used for no other `circuit` name. */
  isolated(circuit: string): Pick<Proxies, 'dialerFor'>
  /** Whether a Tor proxy is configured, or the tunnel's is running. */
  hasTor(): boolean
}

const names = { tor: 'Tor', i2p: 'I2P' } as const

export function createProxies({ torOnly, torSocks, i2pSocks }: ProxySettings): Proxies {
  const own = new Map<Overlay, number | undefined>()
  function proxyOf(overlay: Overlay): { host: string; port: number } | undefined {
    const [host = '127.0.0.1', given] = (overlay === 'tor' ? torSocks : i2pSocks)?.split(':') ?? []
    const port = given ? Number(given) : own.get(overlay)
    return port === undefined ? undefined : { host, port }
  }

  const through =
    (overlay: Overlay, circuit?: string): Dialer =>
    async ({ host, port }, signal) => {
      const { SocksClient } = await import('socks')
      const proxy = proxyOf(overlay)
      const stopped = (cause?: unknown): never => {
        const detail = `${names[overlay]} is not running. Run “vivim tunnel up ${overlay}”, or check the ${overlay}Socks setting.`
        throw new VivimError('peer-unreachable', detail, { cause })
      }
      if (!proxy) return stopped()
      const socket = await directDialer({ ...proxy, addresses: [proxy.host] }, signal).catch(stopped)
      using _listener = addAbortListener(signal, () => socket.destroy())
      await SocksClient.createConnection({
        command: 'connect',
        // Tor keeps streams with different credentials on different circuits.
        proxy: { ...proxy, type: 5, ...(circuit && { userId: circuit, password: circuit }) },
        destination: { host, port },
        existing_socket: socket,
        timeout: 120_000,
      }).catch((cause: unknown) => {
        socket.destroy()
        throw new VivimError('peer-unreachable', `The host cannot be reached through ${names[overlay]}.`, { cause })
      })
      return socket
    }
  const [tor, i2p] = [through('tor'), through('i2p')]

  return {
    torOnly,
    dialerFor: (host) => (torOnly || /\.onion\.*$/i.test(host) ? tor : /\.i2p\.*$/i.test(host) ? i2p : undefined),
    setOwn: (overlay, port) => void own.set(overlay, port),
    isolated: (circuit) => ({ dialerFor: () => through('tor', circuit) }),
    hasTor: () => proxyOf('tor') !== undefined,
  }
}
