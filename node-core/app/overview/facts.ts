/** Collects the facts for the overview. Invariant: it only reads, so looking at the overview sends nothing. */
import type { ContextWith } from '../../base/feature.ts'
import type { Api } from '../../contract/api/index.ts'
import type { RouteCheck } from '../../contract/api/network-check.ts'
import type { TunnelStatus } from '../../contract/api/tunnel.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { isLoopbackUrl } from '../../contract/loopback-url.ts'
import { type Call, decoded, type Handlers } from '../../contract/method.ts'
import { readHomeAddresses } from '../../network/computers/index.ts'
import type { Paths, TransportHost } from '../../network/delivery/index.ts'
import type { Tunnel } from '../../network/tunnel/index.ts'
import type { NodeFacts, WebAddress } from '../../operations/overview/summary.ts'
import { ownProfile, SELF } from '../../social/people/collections.ts'
import { readServers } from '../home-server/reports.ts'
import { hasAddress } from '../network/connection.ts'
import type { NodeUrls } from '../network/reachable-addresses.ts'
import type { Sync } from '../sync.ts'

export interface FactDeps {
  readonly handlers: Pick<Handlers<Api>, 'mail.status' | 'network.status'>
  readonly delivery: Pick<TransportHost, 'card' | 'describeHome' | 'profileUrl' | 'publicUrl'> & { readonly paths: Paths }
  readonly tunnel: Pick<Tunnel, 'status'>
  readonly sync: Pick<Sync, 'connectionTo'>
  readonly urls: NodeUrls
  /** The addresses at which the user's devices can connect. */
  deviceUrls(): readonly string[]
}

export interface Facts {
  read(call: Call<Api['overview.get']>): Promise<NodeFacts>
  /** Keeps the result of the user's own check of the web address. */
  checked(check: RouteCheck): void
}

const healths = { 'reachable': 'answers', 'unknown': 'unchecked', 'unreachable': 'down', 'other-node': 'down' } as const
const tunnelAddress = ({ state, url, reachability, problem }: TunnelStatus): WebAddress => ({
  url,
  health: state === 'up' ? healths[reachability] : problem ? 'down' : 'connecting',
})

export function createFacts(
  context: ContextWith<'clock' | 'config' | 'host' | 'records' | 'storage'>,
  { handlers, delivery, tunnel, sync, urls, deviceUrls }: FactDeps,
): Facts {
  const { clock, config } = context
  let lastCheck: { url: string | null; answers: boolean; time: number } | undefined

  /** No tunnel watches the setting `publicUrl`, so the evidence is the user's last check, or a delivery that came after it. */
  function configuredAddress(url: string | undefined): WebAddress | undefined {
    if (url === undefined) return undefined
    const check = lastCheck?.url === url ? lastCheck : undefined
    const arrival = delivery.paths.lastArrivalAt(url)
    const answers = check?.answers || (arrival !== undefined && arrival > (check?.time ?? 0))
    return { url, health: answers ? 'answers' : check ? 'down' : 'unchecked' }
  }

  function ownAddresses(account: Did): Pick<NodeFacts, 'devices' | 'profile' | 'web'> {
    const status = tunnel.status()
    const { level } = status
    return {
      web: level === 'links' || level === 'profile' ? tunnelAddress(status) : configuredAddress(delivery.publicUrl()),
      profile: level === 'profile' ? tunnelAddress(status) : configuredAddress(delivery.profileUrl()),
      devices: level === 'devices' && account === context.host.first ? tunnelAddress(status) : undefined,
    }
  }

  /** Only a home server reports whether its address works, and that report is current only while it is connected. */
  async function homeAddresses(account: Did, isConnected: boolean): Promise<Pick<NodeFacts, 'devices' | 'profile' | 'web'>> {
    const card = await delivery.card(account).catch(ignoreErrors())
    const told = card && (await readHomeAddresses(context, account, card.instance))
    const servers = isConnected ? await readServers(context, account) : []
    const reported = servers.find(({ instance }) => instance === card?.instance)?.web
    const addressAt = (url: string | null | undefined): WebAddress | undefined =>
      url ? { url, health: healths[reported?.url === url ? reported.reachability : 'unknown'] } : undefined
    return { web: addressAt(told?.links), profile: addressAt(told?.profile), devices: undefined }
  }

  return {
    checked({ route, target, status }) {
      if (route === 'web' && status !== 'off') lastCheck = { url: target, answers: status === 'ok', time: clock.now() }
    },
    async read(call) {
      const { account } = call
      const peer = decoded(await handlers['network.status']({}, call))
      const { device, name, here } = await delivery.describeHome(account)
      const connection = device && !here ? sync.connectionTo(account, device) : undefined
      const home = connection && { name: name ?? '', isConnected: connection.state === 'up' && !connection.onlySyncs }
      const tunnelUrl = urls.tunnel()
      return {
        ...(home ? await homeAddresses(account, home.isConnected) : ownAddresses(account)),
        home,
        peer,
        mail: decoded(await handlers['mail.status']({}, call)),
        localUrl: urls.local(),
        lanUrl: deviceUrls().find((url) => url !== tunnelUrl && !isLoopbackUrl(url)),
        isHosted: account !== context.host.first,
        hasNetwork: config.allowLoopbackPeers || peer.peers > 0 || hasAddress(),
        username: (await context.records(account).get(ownProfile, SELF))?.handle,
      }
    },
  }
}
