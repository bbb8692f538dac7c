/** Where other machines reach the node, as far as it can know. */
import { isIP, isIPv4 } from 'node:net'
import type { Config } from '../config.ts'
import type { Reached } from '../features/devices/pairing-handlers.ts'
import { isEveryAddress, isLoopbackAddress } from '../http/hosts.ts'
import type { Tls } from '../ports/tls.ts'

/**
 * The public address first; then what the certificate is for: a name that is looked up everywhere before an IPv4 address, and
 * that before a name of the local network, which not every phone can look up; no IPv6, which people read badly. Without TLS a
 * phone could keep no keys, so that nothing but `own`, the address on this machine, is left.
 */
export function reachedAt(
  config: Pick<Config, 'host' | 'publicUrl'>,
  own: string | null,
  tls: Pick<Tls, 'root' | 'names'> | undefined,
): Reached {
  if (own === null) return { addresses: [], certificate: null }
  const { host, publicUrl } = config
  const port = new URL(own).port === '' ? '' : `:${new URL(own).port}`
  const there = listensBeyond(host) && tls ? tls.names.filter((name) => isReachable(name, host)) : []
  const addresses = there.filter(isIPv4)
  const local = there.filter((name) => name.endsWith('.local'))
  const names = there.filter((name) => !isIP(name) && !local.includes(name))
  const known = publicUrl === undefined ? undefined : new URL(publicUrl).hostname
  const urls = [...names, ...addresses, ...local].filter((name) => name !== known).map((name) => `https://${name}${port}`)
  const all = [publicUrl ?? [], urls].flat()
  const [first] = [...addresses, ...local]
  return {
    addresses: all.length > 0 ? all : [own],
    certificate: tls?.root && first !== undefined ? { page: `http://${first}${port}`, fingerprint: tls.root.fingerprint } : null,
  }
}

const listensBeyond = (host: string): boolean => !isLoopbackAddress(host) && host !== 'localhost'

/** Whether other machines may find this one by a name of its certificate; `*.example.org` is no name yet. */
const isReachable = (name: string, host: string): boolean =>
  isIP(name)
    ? !isLoopbackAddress(name) && (isEveryAddress(host) || name === host)
    : name !== 'localhost' && !name.startsWith('*.')
