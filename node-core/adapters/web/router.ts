/**
 * The address guard: decides whether a host may be reached, and how.
 * A VPN or a proxy that resolves names itself hides the real address. A stranger's host is then allowed only on port 443 with
 * the bundled roots, so that no private service can complete the handshake without a public certificate for that name.
 */
import { isIP } from 'node:net'
import { setTimeout } from 'node:timers/promises'
import { VivimError } from '../../contract/errors.ts'
import type { NetworkCause } from '../../contract/network-cause.ts'
import { type DnsResolver, isLoopbackHost } from '../../ports/web.ts'
import { behindNat64, isPublicAddress, isVpnPlaceholder } from './addresses.ts'
import { type Dialer, directDialer, type Route } from './connections.ts'
import { NetworkError } from './network-error.ts'
import { createProxies, type Proxies } from './proxies.ts'
import type { ChooseProxy, ForwardProxy } from './proxy-choice.ts'
import { nameOf, throughProxy } from './proxy-tunnel.ts'
import { createRoots, type RootSources } from './roots.ts'

export interface RouterDeps extends RootSources {
  names: DnsResolver
  dial?: Dialer
  /** Defaults to none, so that onion and I2P addresses fail. These take precedence over `chooseProxy`. */
  proxies?: Pick<Proxies, 'dialerFor'>
  chooseProxy?: ChooseProxy
  /** Permits HTTP and HTTPS to `localhost` and to loopback IP addresses, but not to other names that resolve to them. */
  loopback?: boolean
  /** A host from the operator's own settings, which may have a private address, as a company's mirror does. */
  configuredHost?: string
  /** Whether the user chose this server rather than a stranger. Its real address then need not be known. */
  isChosen?(host: string, port: number): boolean
}

const HTTPS_PORT = 443
/** Where only a proxy leads out, DNS queries often get no answer. */
const DNS_BEHIND_PROXY_MS = 2000

/** Rejects a host if any address that would be used is disallowed. Errors: `forbidden`, `peer-unreachable`. */
export function createRouter(deps: RouterDeps): (host: string, port?: number) => Promise<Route> {
  const { names, dial = directDialer, loopback = false } = deps
  const { dialerFor } = deps.proxies ?? createProxies({ torOnly: false })
  const tunnelDeps = { names, dial, roots: createRoots(deps) }

  function assertPublic(host: string, addresses: readonly string[]): void {
    if (host !== deps.configuredHost && !addresses.every(isPublicAddress))
      throw new VivimError('forbidden', 'That address is not on the public internet.')
  }

  async function lookUp(host: string, hasProxy: boolean): Promise<string[]> {
    const answer = names.addressesOf(host).catch(() => [])
    return await (hasProxy ? Promise.race([answer, setTimeout(DNS_BEHIND_PROXY_MS, [], { ref: false })]) : answer)
  }

  /** The direct connection passes the guard again, and is refused if it would need stricter roots than the request has. */
  const orDirect =
    (tunnel: Dialer, roots: Route['roots']): Dialer =>
    (target, signal) =>
      tunnel(target, signal).catch(async (error: unknown) => {
        if (!(error instanceof NetworkError) || error.reason.kind !== 'proxy-unreachable') throw error
        const direct = await routeThrough(undefined, target.host, target.port)
        if (direct.roots === 'bundled' && roots !== 'bundled') throw error
        return await dial({ ...target, addresses: direct.addresses }, signal)
      })

  async function routeThrough(proxy: ForwardProxy | undefined, host: string, port: number): Promise<Route> {
    const literal = isIP(host) ? [host] : undefined
    const isChosen = host === deps.configuredHost || deps.isChosen?.(host, port) === true
    // A network that filters DNS gives false answers, so the proxy resolves a chosen name.
    const answers = literal ?? (proxy && isChosen ? [] : await lookUp(host, proxy !== undefined))
    if (answers.length === 0 && !proxy) throw new VivimError('peer-unreachable', 'The host name could not be resolved.')
    // Such a VPN may add private IPv6 placeholders, which are then left unused.
    const placeholders = answers.filter(isVpnPlaceholder)
    const isBlind = placeholders.length > 0 || answers.length === 0
    const real = isBlind ? [] : [...new Set(answers.map(behindNat64))]
    assertPublic(host, real)
    const isRestricted = isBlind && !isChosen
    if (isRestricted && port !== HTTPS_PORT)
      throw new VivimError('forbidden', 'A VPN or proxy hides that host’s address, so only port 443 is allowed.')

    const common = { proxied: false, isBlind, roots: isRestricted ? 'bundled' : 'system' } as const
    if (proxy) {
      const tunnel = throughProxy(proxy, tunnelDeps)
      const dialProxy = proxy.isOptional ? orDirect(tunnel, common.roots) : tunnel
      return { ...common, addresses: real, dial: dialProxy, cause: { kind: 'proxy', name: nameOf(proxy) } }
    }
    const kind = isBlind ? 'vpn' : answers.some((address) => !real.includes(address)) ? 'dns64' : undefined
    const cause: NetworkCause | undefined = kind && { kind, name: '' }
    return { ...common, addresses: isBlind ? placeholders : answers, dial, cause }
  }

  return async (host, port = HTTPS_PORT) => {
    if (loopback && isLoopbackHost(host)) return { addresses: isIP(host) ? [host] : ['127.0.0.1', '::1'], dial, proxied: false }
    const literal = isIP(host) ? [host] : undefined
    assertPublic(host, literal ?? [])
    const overlay = dialerFor(host)
    if (overlay) return { addresses: literal ?? [], dial: overlay, proxied: true }
    return await routeThrough(await deps.chooseProxy?.(host, port), host, port)
  }
}
