/** Chooses the forward proxy for a host: from HTTPS_PROXY, or else from the desktop's settings. Loopback never uses one. */
import { BlockList, isIP } from 'node:net'
import { attempt } from '../../contract/attempt.ts'
import { isLoopbackHost } from '../../ports/web.ts'
import { NetworkError } from './network-error.ts'

export interface ForwardProxy {
  readonly protocol: 'http' | 'https' | 'socks5'
  readonly host: string
  readonly port: number
  readonly login?: { readonly user: string; readonly password: string } | undefined
  /** The system's settings allow a direct connection while this proxy is down. */
  readonly isOptional?: boolean
}
/** Undefined for a direct connection. Error: `NetworkError` if the setting cannot be used. */
export type ChooseProxy = (host: string, port: number) => Promise<ForwardProxy | undefined>

export interface ProxySources {
  /** The values of HTTPS_PROXY and NO_PROXY. */
  readonly httpsProxy?: string | undefined
  readonly noProxy?: string | undefined
  /** Answers like a PAC script, such as `PROXY proxy.example.org:3128; DIRECT`. */
  readonly systemProxy?: ((url: string) => Promise<string>) | undefined
}

const schemes: Readonly<Record<string, [ForwardProxy['protocol'], defaultPort: number]>> = {
  'http:': ['http', 80],
  'https:': ['https', 443],
  'socks5:': ['socks5', 1080],
  'socks5h:': ['socks5', 1080],
}
const pacSchemes: Readonly<Record<string, string>> = { PROXY: 'http', HTTPS: 'https', SOCKS5: 'socks5' }

export const withoutBrackets = (host: string): string => host.replace(/^\[(.*)\]$/, '$1')
export const authorityOf = (host: string, port: number): string => `${isIP(host) === 6 ? `[${host}]` : host}:${port}`

/** The error never holds `text`, which may have a password. */
function parseProxy(text: string): ForwardProxy {
  const url = URL.parse(text.includes('://') ? text : `http://${text}`)
  const scheme = url && schemes[url.protocol]
  // An unescaped / ? or # in a password would make a part of the login the host.
  if (!url?.hostname || !scheme || url.pathname.length > 1 || url.search || url.hash)
    throw new NetworkError({ kind: 'proxy-invalid', name: '' })
  const [user = '', password = ''] = [url.username, url.password].map((part) => attempt(() => decodeURIComponent(part)) ?? part)
  return {
    protocol: scheme[0],
    host: withoutBrackets(url.hostname),
    port: Number(url.port || scheme[1]),
    login: user || password ? { user, password } : undefined,
  }
}

/** The first entry that can be used. */
function parsePacAnswer(answer: string): ForwardProxy | undefined {
  for (const entry of answer.split(';')) {
    const [type = '', address] = entry.trim().split(/\s+/)
    if (type === 'DIRECT') return undefined
    if (pacSchemes[type])
      return { ...parseProxy(`${pacSchemes[type]}://${address ?? ''}`), isOptional: /;\s*DIRECT\b/.test(answer) }
  }
  throw new NetworkError({ kind: 'proxy-invalid', name: '' })
}

/** An entry of NO_PROXY is `*`, a domain with its subdomains, an address or a range. All but a range may have a port. */
function isExempt(entry: string, host: string, port: number): boolean {
  const [, name = entry, only] = isIP(entry) ? [] : (/^(.*):(\d+)$/.exec(entry) ?? [])
  if (only !== undefined && Number(only) !== port) return false
  if (name === '*') return true
  if (!isIP(host)) return `.${host}`.endsWith(`.${name.replace(/^\*?\.|\.$/g, '')}`)
  const [address = '', bits] = name.split('/')
  const family = isIP(host) === 6 ? 'ipv6' : 'ipv4'
  const range = new BlockList()
  attempt(() => range.addSubnet(withoutBrackets(address), bits ? Number(bits) : family === 'ipv6' ? 128 : 32, family))
  return range.check(host, family)
}

export function createProxyChoice({ httpsProxy, noProxy = '', systemProxy }: ProxySources): ChooseProxy {
  const exemptions = noProxy.toLowerCase().match(/[^\s,]+/g) ?? []
  return async (given, port) => {
    const host = given.toLowerCase().replace(/\.+$/, '')
    if (isLoopbackHost(host) || host.endsWith('.localhost')) return undefined
    if (exemptions.some((entry) => isExempt(entry, host, port))) return undefined
    if (httpsProxy) return parseProxy(httpsProxy)
    return systemProxy && parsePacAnswer(await systemProxy(`https://${authorityOf(host, port)}/`))
  }
}
