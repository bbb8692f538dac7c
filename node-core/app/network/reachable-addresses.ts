/** Works out the URLs at which other machines can probably reach this node. */
import { isIP, isIPv4 } from 'node:net'
import type { ReachableAddresses } from '../../account/devices/pairing-handlers.ts'
import type { Config } from '../../config/config.ts'
import { isEveryAddress, isLoopbackAddress } from '../../http/hosts.ts'
import type { Tls } from '../../ports/tls.ts'
import type { Adapter } from './adapters.ts'

/**
 * Lists the public URL and the tunnel's, then the certificate's DNS names, IPv4 addresses and `.local` names (which some phones cannot
 * resolve). IPv6 addresses are omitted as hard to read. Falls back to `own`, the local URL, because a phone cannot store
 * keys without TLS.
 */
export function reachableAddresses(
  config: Pick<Config, 'host' | 'publicUrl' | 'homeServer'> & Partial<Pick<Config, 'names'>>,
  own: string | null,
  tls: Pick<Tls, 'root' | 'names'> | undefined,
  tunnelUrl?: string,
  adapters: ReadonlyMap<string, Adapter> = new Map(),
): ReachableAddresses {
  if (own === null) return { addresses: [], certificate: null }
  const { host, publicUrl, homeServer } = config
  const port = new URL(own).port === '' ? '' : `:${new URL(own).port}`
  // Behind a published port, only the settings know the address that others use.
  const withPort = (name: string): string =>
    [homeServer, ...(config.names ?? [])].find((one) => one?.startsWith(`${name}:`)) ?? name + port
  const isUsed = (name: string): boolean => (homeServer ? withPort(name) === homeServer : isReachable(name, host))
  const there = listensExternally(host) && tls ? tls.names.filter(isUsed) : []
  const rankOf = (address: string): number => adapters.get(address)?.rank ?? 0
  const addresses = there.filter(isIPv4).sort((a, b) => rankOf(a) - rankOf(b))
  const named = addresses.flatMap((address) => {
    const adapter = adapters.get(address)?.name
    return adapter ? { address: `https://${withPort(address)}`, adapter } : []
  })
  const local = there.filter((name) => name.endsWith('.local'))
  const names = there.filter((name) => !isIP(name) && !local.includes(name))
  const known = publicUrl === undefined ? undefined : new URL(publicUrl).hostname
  const urls = [...names, ...addresses, ...local].filter((name) => name !== known).map((name) => `https://${withPort(name)}`)
  // An ordinary browser cannot open an onion or I2P address, so that comes last.
  const isOrdinary = tunnelUrl?.startsWith('https:')
  const all = [...new Set([publicUrl, isOrdinary ? tunnelUrl : undefined, ...urls, tunnelUrl])].filter((url) => url !== undefined)
  const [first] = [...addresses, ...local]
  return {
    addresses: all.length > 0 ? all : [own],
    ...(named.length > 0 && { adapters: named }),
    certificate:
      tls?.root && first !== undefined ? { page: `http://${withPort(first)}`, fingerprint: tls.root.fingerprint } : null,
  }
}

/**
 * Whether the node has another IPv4 address in place of this one, in the same /24 network. A laptop that is only away from
 * home is usually in another network.
 */
export function isReplaced(address: string, urls: readonly string[]): boolean {
  const networkOf = (one: string): string => one.slice(0, one.lastIndexOf('.'))
  const neighbours = urls.map((url) => new URL(url).hostname).filter((one) => networkOf(one) === networkOf(address))
  return neighbours.length > 0 && !neighbours.includes(address)
}

const listensExternally = (host: string): boolean => !isLoopbackAddress(host) && host !== 'localhost'

/** Whether other machines can connect using this certificate name. Wildcards do not count. */
const isReachable = (name: string, host: string): boolean =>
  isIP(name)
    ? !isLoopbackAddress(name) && (isEveryAddress(host) || name === host)
    : name !== 'localhost' && !name.startsWith('*.')

/** The node's URLs that are known only while it runs. */
export interface NodeUrls {
  /** Null before the node is listening. */
  local(): string | null
  /** The address that the node listens on. */
  host(): string
  tunnel(): string | undefined
}
