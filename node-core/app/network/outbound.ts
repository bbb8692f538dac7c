/** Chooses the HTTP client, the DNS resolver and the proxies for traffic to other people's servers. */
import { createMailNetwork } from '../../adapters/mail/mail-network.ts'
import { isPublicAddress, isVpnPlaceholder } from '../../adapters/web/addresses.ts'
import { systemResolver, txtLookup } from '../../adapters/web/dns.ts'
import { createGuardedWeb, createRouter, type GuardedDeps } from '../../adapters/web/guarded.ts'
import type { Proxies } from '../../adapters/web/proxies.ts'
import { createProxyChoice, type ProxySources } from '../../adapters/web/proxy-choice.ts'
import type { Config } from '../../config/config.ts'
import type { DeliveryDeps } from '../../network/delivery/delivery.ts'
import type { MailNetwork } from '../../ports/mail.ts'
import { isLoopbackHost, type TxtLookup } from '../../ports/web.ts'

export type OutboundAdapters = Partial<
  Pick<GuardedDeps, 'names' | 'dial' | 'authorities' | 'systemRoots'> &
    Pick<ProxySources, 'systemProxy'> & { txt: TxtLookup; mail: MailNetwork }
>

export interface Outbound extends DeliveryDeps {
  readonly proxies: Proxies
  readonly mail: MailNetwork
  /** Undefined if DNS does not tell, or must not be asked. */
  hasPublicIpv4(name: string): Promise<boolean | undefined>
  /** A client for the hub that models come from. Its redirects to other hosts must not lead to a private address. */
  hubClient(): ReturnType<typeof createGuardedWeb>
  /** Like `hubClient`, for the address of releases that the build names. */
  releaseClient(url: URL): ReturnType<typeof createGuardedWeb>
  /** A client that uses only Tor, on circuits that no other `circuit` name shares. */
  isolatedClient(circuit: string): ReturnType<DeliveryDeps['createClient']>
}

export function createOutbound(
  config: Config,
  proxies: Proxies,
  localUrl: () => string | null,
  { txt = txtLookup(), mail, systemProxy, ...web }: OutboundAdapters = {},
): Outbound {
  const chooseProxy = createProxyChoice({ ...config.forwardProxy(), systemProxy })
  const configured = [config.publicUrl, config.acmeDirectory, ...config.directories].flatMap((url) =>
    url ? new URL(url).origin : [],
  )
  const isConfigured = (host: string, port: number): boolean =>
    configured.includes(URL.parse(`https://${host}:${port}`)?.origin ?? '')
  const common = { names: systemResolver, chooseProxy, userAgent: `VIVIM/${config.version}`, ...web }
  return {
    proxies,
    localUrl,
    mail:
      mail ??
      createMailNetwork({
        route: createRouter({ ...common, proxies, loopback: config.allowLoopbackPeers, isChosen: () => true }),
        directRoute: createRouter({ names: common.names, proxies, loopback: config.allowLoopbackPeers }),
        authorities: web.authorities,
        systemRoots: web.systemRoots,
      }),
    // Tor cannot look up TXT records, and a direct query would reveal the name.
    txt: async (name) => (proxies.dialerFor(name) ? [] : await txt(name)),
    async hasPublicIpv4(name) {
      const addresses = proxies.dialerFor(name) ? [] : await common.names.addressesOf(name).catch(() => [])
      if (addresses.length === 0 || addresses.some(isVpnPlaceholder)) return undefined
      return addresses.some((address) => !address.includes(':') && isPublicAddress(address))
    },
    createClient: (permit) =>
      createGuardedWeb({ ...common, proxies, permit, loopback: config.allowLoopbackPeers, isChosen: isConfigured }),
    hubClient: () =>
      createGuardedWeb({
        ...common,
        proxies,
        loopback: config.allowLoopbackPeers,
        configuredHost: new URL(config.modelsHub).hostname,
        // The hub keeps its files on other hosts, and each file is checked against its hash.
        isChosen: () => true,
      }),
    releaseClient: ({ hostname }) =>
      createGuardedWeb({
        ...common,
        proxies,
        loopback: isLoopbackHost(hostname),
        configuredHost: hostname,
        isChosen: () => true,
      }),
    isolatedClient: (circuit) => createGuardedWeb({ ...common, proxies: proxies.isolated(circuit) }),
  }
}
