/** Decides which of the node's addresses the providers' servers can call. */
import { isIP } from 'node:net'
import type { FeatureContext } from '../../base/feature.ts'
import type { ConnectorAddress } from '../../contract/api/connectors.ts'
import type { TunnelStatus } from '../../contract/api/tunnel.ts'
import { MCP_PATH } from './paths.ts'

export interface AddressDeps {
  tunnel: {
    status(): TunnelStatus
    /** Requests an address from this node. */
    probe(url: string, signal: AbortSignal): Promise<TunnelStatus['reachability']>
  }
  /** Undefined if this node must not look the name up. */
  hasPublicIpv4(host: string): Promise<boolean | undefined>
}
type Place = Pick<FeatureContext['config'], 'publicUrl'>

const PROBE_MS = 5000

function isPublicHttps(origin: string): boolean {
  const { protocol, hostname } = new URL(origin)
  const isPrivateName = /^[^.]*$|\.(local|localhost|internal|lan|home\.arpa|onion|i2p)$/.test(hostname)
  return protocol === 'https:' && !isPrivateName && !isIP(hostname)
}

/** The node's lasting public HTTPS origins. A configured one comes first. */
export function originsOf({ publicUrl }: Place, { tunnel }: AddressDeps): string[] {
  const { url, traits, choice } = tunnel.status()
  return [publicUrl, !traits?.temporary && !choice?.tailnet && url].flatMap((one) =>
    one && isPublicHttps(one) ? new URL(one).origin : [],
  )
}

export async function checkAddress(place: Place, deps: AddressDeps): Promise<ConnectorAddress> {
  const tunnel = deps.tunnel.status()
  const origins = originsOf(place, deps)
  const origin = origins.find((one) => !new URL(one).port) ?? origins[0]
  if (!origin) {
    const problem = tunnel.traits?.temporary ? 'temporary' : (tunnel.url ?? place.publicUrl) ? 'not-public' : 'none'
    return { url: null, problem, readers: null }
  }
  const { hostname, port } = new URL(origin)
  const isTunnel = origin === URL.parse(tunnel.url ?? '')?.origin
  const [reachability, hasIpv4] = await Promise.all([
    isTunnel && tunnel.state !== 'up' ? 'unreachable' : deps.tunnel.probe(origin, AbortSignal.timeout(PROBE_MS)),
    // Inside a tailnet, its names have private addresses.
    isTunnel && tunnel.choice?.provider === 'tailscale' ? undefined : deps.hasPublicIpv4(hostname),
  ])
  const isDown = reachability === 'unreachable' || reachability === 'other-node'
  return {
    url: origin + MCP_PATH,
    problem: port ? 'port' : hasIpv4 === false ? 'no-ipv4' : isDown ? 'down' : null,
    readers: (isTunnel && tunnel.traits?.readers) || 'proxy',
  }
}
