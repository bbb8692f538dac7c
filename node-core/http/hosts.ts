/** Validates the Host header against DNS rebinding, and the Origin header against cross-site requests. */
import { networkInterfaces } from 'node:os'
import { VivimError } from '../contract/errors.ts'

export interface Hosts {
  /** The host and port for reaching the node from this machine. */
  readonly own: string
  /** Throws `foreign-host` or `foreign-origin`. `secure`: the browser's connection is encrypted, as far as is known. */
  check(host: string | undefined, origin: string | undefined, secure?: boolean): void
  /** Whether `host` is allowed. */
  knows(host: string | undefined): boolean
  /** Whether `host` is a loopback name. A reverse proxy's name is not. */
  isLoopback(host: string | undefined): boolean
}

export interface HostNames {
  /** Extra allowed hosts, each `host` or `host:port` as browsers send it. */
  readonly names: readonly string[]
  /** The address listened on. */
  readonly host?: string
  /** The node's public origin. Its host is allowed for same-origin requests. */
  readonly publicUrl?: string | undefined
  /** A second public origin, which can change. */
  readonly currentUrl?: () => string | undefined
  /** The tunnel's origin, which need not be the one that others are told. */
  readonly tunnelUrl?: () => string | undefined
  /** The current certificate's names, allowed only over TLS. */
  readonly certified?: () => readonly string[]
}

/**
 * Listening IP addresses are allowed, since they cannot be rebound. Over TLS, certificate names are allowed on any port,
 * since a container or router may remap it.
 */
export function createHosts(
  port: number,
  { names, host = '127.0.0.1', publicUrl, currentUrl, tunnelUrl, certified = () => [] }: HostNames,
): Hosts {
  const loopback = new Set([`127.0.0.1:${port}`, `localhost:${port}`, `[::1]:${port}`])
  const literal = (address: string): string => `${address.includes(':') ? `[${address}]` : address}:${port}`.toLowerCase()
  const every = isEveryAddress(host)
  const others = new Set(names.map((name) => name.toLowerCase()))
  const publicOrigins = (name: string) =>
    [publicUrl, currentUrl?.(), tunnelUrl?.()].filter((url) => url && new URL(url).host === name)
  let addresses = every ? machineAddresses() : [host]
  /** Browsers omit the scheme's default port. */
  const listened = (name: string, secure: boolean): boolean => {
    const whole = port === (secure ? 443 : 80) && !/:\d+$/.test(name) ? `${name}:${port}` : name
    return addresses.some((one) => literal(one) === whole) || (secure && certified().some((one) => covers(one, name)))
  }
  const known = (name: string, secure: boolean): boolean => {
    if (loopback.has(name) || others.has(name) || publicOrigins(name).length > 0 || listened(name, secure)) return true
    if (!every) return false
    // A machine that moves to another network gets another address.
    addresses = machineAddresses()
    return listened(name, secure)
  }
  return {
    own: every ? literal('127.0.0.1') : literal(host),
    check(host, origin, secure = false) {
      const name = host?.toLowerCase() ?? ''
      const local = loopback.has(name)
      if (!known(name, secure)) throw new VivimError('foreign-host')
      // Allow only same-origin requests.
      if (origin === undefined || origin === `${secure ? 'https' : 'http'}://${name}`) return
      if (publicOrigins(name).includes(origin)) return
      // A proxy may terminate TLS without sending forwarding headers.
      if (!secure && !local && others.has(name) && origin === `https://${name}`) return
      throw new VivimError('foreign-origin')
    },
    knows: (host) => known(host?.toLowerCase() ?? '', true),
    isLoopback: (host) => loopback.has(host?.toLowerCase() ?? ''),
  }
}

/** Rules for the local socket. Browsers cannot reach it, so any request with an Origin is rejected. */
export const localHosts: Hosts = {
  own: 'localhost',
  check(host, origin) {
    if (host !== 'localhost') throw new VivimError('foreign-host')
    if (origin !== undefined) throw new VivimError('foreign-origin')
  },
  knows: (host) => host === 'localhost',
  isLoopback: () => false,
}

/** Whether a certificate name matches a Host header, ignoring the port. */
function covers(certified: string, sent: string): boolean {
  const name = sent.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1')
  return certified === name || (certified.startsWith('*.') && name.replace(/^[^.]+/, '*') === certified)
}

const machineAddresses = (): string[] =>
  Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map(({ address }) => address))

/** Whether `host` is a wildcard address (all interfaces). */
export const isEveryAddress = (host: string): boolean => host === '0.0.0.0' || host === '::'

const loopbackAddress = /^(127\.\d+\.\d+\.\d+|::1|::ffff:127\.\d+\.\d+\.\d+)$/
export const isLoopbackAddress = (address: string | undefined): boolean => address !== undefined && loopbackAddress.test(address)
