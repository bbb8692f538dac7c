/** Wires the tunnel into a node. Providers are loaded when a tunnel first starts. */
import { once } from 'node:events'
import { join } from 'node:path'
import type { OrderCertificate } from '../../adapters/tunnel/certificates.ts'
import type { ContextWith, Listeners } from '../../base/feature.ts'
import { changeSettings } from '../../config/change-settings.ts'
import type { TunnelStatus } from '../../contract/api/tunnel.ts'
import { isVivimError } from '../../contract/errors.ts'
import { type TunnelProviderName, type TunnelSettings, traitsOf } from '../../contract/tunnel.ts'
import type { TransportHost } from '../../network/delivery/index.ts'
import type { PeerHost } from '../../network/p2p/index.ts'
import type { TorRoute } from '../../network/tunnel/index.ts'
import { relayProvider } from '../../network/tunnel/relay-provider.ts'
import { createTorRoute } from '../../network/tunnel/tor-route.ts'
import { createTunnel, type Tunnel } from '../../network/tunnel/tunnel.ts'
import type { TunnelEndpoint, TunnelProvider } from '../../ports/tunnel.ts'
import type { Outbound } from './outbound.ts'

interface NodeTunnelDeps {
  delivery: Pick<TransportHost, 'allowsHost' | 'publicUrl' | 'setPublicUrl'>
  host: PeerHost
  outbound: Outbound
}
export interface NodeTunnel extends Tunnel {
  readonly torRoute: TorRoute
}

const order: OrderCertificate = async (request) => (await import('../../adapters/tunnel/acme.ts')).orderCertificate(request)

/** The user's own reverse proxy connects to the node's main port, so there is nothing to hold open. */
const proxyProvider: TunnelProvider = async ({ settings, connected, signal }) => {
  connected(new URL(settings.url ?? '').origin)
  if (!signal.aborted) await once(signal, 'abort')
}

async function programs() {
  const { locateProgram } = await import('../../adapters/tunnel/locate.ts')
  return {
    system: process.platform === 'win32' ? 'windows' : process.platform === 'darwin' ? 'macos' : 'linux',
    tailscale: locateProgram('tailscale') !== undefined,
    cloudflared: locateProgram('cloudflared') !== undefined,
  } as const
}

export function createNodeTunnel(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'failed' | 'instance' | 'problems' | 'random' | 'scheduler'>,
  { delivery, host, outbound }: NodeTunnelDeps,
): NodeTunnel {
  const { config, clock, random, instance } = context
  const directory = join(config.dataDirectory, 'tunnel')
  const relay = relayProvider(host, context.scheduler)
  let accept: Listeners['acceptTunnel'] = (socket) => socket.destroy()

  const providers: Record<TunnelProviderName, () => Promise<TunnelProvider>> = {
    relay: async () => relay,
    proxy: async () => proxyProvider,
    ssh: async () => (await import('../../adapters/tunnel/ssh.ts')).sshProvider,
    cloudflared: async () => (await import('../../adapters/tunnel/hosted.ts')).cloudflaredProvider(directory),
    tailscale: async () => (await import('../../adapters/tunnel/tailscale.ts')).tailscaleProvider,
    tor: async () => (await import('../../adapters/tunnel/tor.ts')).torProvider(join(directory, 'tor'), outbound.proxies),
    i2p: async () => (await import('../../adapters/tunnel/i2p.ts')).i2pProvider(join(directory, 'i2p'), outbound.proxies),
  }

  async function endpointFor(settings: TunnelSettings): Promise<TunnelEndpoint> {
    const { openEndpoint } = await import('../../adapters/tunnel/endpoint.ts')
    const { createCertificates } = await import('../../adapters/tunnel/certificates.ts')
    const { certified, readers } = traitsOf(settings)
    const storage = { path: join(directory, 'certificate'), nodeKey: instance.privateKey, random }
    return await openEndpoint({
      certificates: certified ? createCertificates({ ...storage, directoryUrl: config.acmeDirectory, clock, order }) : undefined,
      proxied: readers !== 'nobody' || settings.provider === 'tailscale',
      accept: (socket, source) => accept(socket, source),
    })
  }

  async function probe(url: string, signal: AbortSignal): Promise<TunnelStatus['reachability']> {
    const client = outbound.createClient(() => {})
    try {
      const { status, body } = await client.request(`${url}/.well-known/did.json`, { limit: 64 << 10, signal })
      return status !== 200 ? 'unreachable' : Buffer.from(body).includes(instance.did) ? 'reachable' : 'other-node'
    } catch (error) {
      // The name resolves to a private address here, as a tailnet's names do.
      return isVivimError(error, 'forbidden') ? 'unknown' : 'unreachable'
    } finally {
      client.close()
    }
  }

  const torRoute = createTorRoute({
    delivery,
    hasTor: outbound.proxies.hasTor,
    isolatedClient: () => outbound.isolatedClient(random(16).toHex()),
  })
  const tunnel = createTunnel(context, {
    delivery,
    host,
    probe,
    load: async (settings) => ({ provider: await providers[settings.provider](), endpoint: await endpointFor(settings) }),
    programs,
    signIn: async (attempt) => (await import('../../adapters/tunnel/tailscale.ts')).signInToTailscale(attempt),
    save: (settings) => changeSettings(config.dataDirectory, { tunnel: settings }),
  })
  return {
    ...tunnel,
    torRoute,
    routes: torRoute.routes,
    start(listeners) {
      accept = listeners.acceptTunnel
      return tunnel.start?.(listeners)
    },
  }
}
