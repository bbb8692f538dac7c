/** DNS lookups. */
import { lookup, Resolver } from 'node:dns/promises'
import type { DnsResolver, TxtLookup } from '../../ports/web.ts'

export const systemResolver: DnsResolver = {
  addressesOf: async (host) => (await lookup(host, { all: true })).map(({ address }) => address),
}

/** `servers` defaults to the system's. */
export const txtLookup =
  (servers?: readonly string[]): TxtLookup =>
  async (name) => {
    const resolver = new Resolver({ timeout: 2000, tries: 2 })
    if (servers) resolver.setServers(servers)
    return (await resolver.resolveTxt(name).catch(() => [])).map((strings) => strings.join(''))
  }
