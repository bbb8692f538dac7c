/** Cloudflare Tunnel and Tailscale Funnel. Both follow the vendors' documentation, and are untested against the real services. */
import { TunnelError, type TunnelProvider } from '../../ports/tunnel.ts'
import { runProgram } from './program.ts'

export const cloudflaredProvider: TunnelProvider = ({ settings: { target, url }, endpoint, signal, connected }) => {
  let origin = url && new URL(url).origin
  const local = ['--url', `http://127.0.0.1:${endpoint.port}`]
  return runProgram(
    {
      name: 'cloudflared',
      args: ['tunnel', '--no-autoupdate', ...(target ? ['run', ...local, target] : local)],
      install: 'Get it from https://github.com/cloudflare/cloudflared/releases, or run “brew install cloudflared”.',
      onLine(line) {
        // Error messages name the service's own API host.
        origin ??= /https:\/\/(?!api\.)[a-z0-9-]+\.trycloudflare\.com/.exec(line)?.[0]
        if (origin && /Registered tunnel connection|Connection \S+ registered/.test(line)) connected(origin)
        return !line.includes(' INF ')
      },
    },
    signal,
  )
}

export const tailscaleProvider: TunnelProvider = ({ endpoint, signal, connected, warn }) =>
  runProgram(
    {
      name: 'tailscale',
      // In the foreground, the funnel ends with the process.
      args: ['funnel', `http://127.0.0.1:${endpoint.port}`],
      install: 'Get it from https://tailscale.com/download, and sign in.',
      onLine(line) {
        const [origin] = /^https:\/\/[a-z0-9.-]+\.ts\.net(:\d+)?(?=\/?$)/.exec(line.trim()) ?? []
        const [consent] = /https:\/\/login\.tailscale\.com\/\S+/.exec(line) ?? []
        if (origin) connected(new URL(origin).origin)
        if (consent) warn(new TunnelError('connection', `Allow Funnel for this machine at ${consent}`))
        return !origin
      },
    },
    signal,
  )
