/** Cloudflare Tunnel. It follows the vendor's documentation, and is untested against the real service. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { TunnelError, type TunnelProvider } from '../../ports/tunnel.ts'
import { makeFolder } from '../durable-file.ts'
import { runProgram } from './program.ts'

const MAX_REFUSALS = 5

/** `directory` holds a configuration of our own. The ingress rules in the user's would override `--url` and publish their service. */
export const cloudflaredProvider =
  (directory: string): TunnelProvider =>
  async ({ settings: { target, url }, endpoint, signal, connected }) => {
    const config = join(directory, 'cloudflared.yml')
    await makeFolder(directory)
    await writeFile(config, 'no-autoupdate: true\n')
    let origin = url && new URL(url).origin
    const local = ['--url', `http://127.0.0.1:${endpoint.port}`]
    // Some versions force QUIC on a quick tunnel. With `auto` they fall back to HTTP/2 where UDP is blocked.
    const tunnel = target ? ['run', ...local, target] : ['--protocol', 'auto', ...local]
    const deleted = new AbortController()
    let registered = false
    let refusals = 0
    await runProgram(
      {
        name: 'cloudflared',
        args: ['tunnel', '--config', config, '--no-autoupdate', ...tunnel],
        install: 'Get it from https://github.com/cloudflare/cloudflared/releases, or run “brew install cloudflared”.',
        onLine(line) {
          // Error messages name the service's own API host.
          origin ??= /https:\/\/(?!api\.)[a-z0-9-]+\.trycloudflare\.com/.exec(line)?.[0]
          if (origin && /Registered tunnel connection|Connection \S+ registered/.test(line)) {
            registered = true
            connected(origin)
          }
          // cloudflared retries this forever. A new quick tunnel can get the same answer until Cloudflare's edge knows it.
          if (line.includes('Unauthorized: Tunnel not found') && (registered || ++refusals >= MAX_REFUSALS)) deleted.abort()
          return !line.includes(' INF ')
        },
        advice: (line) =>
          /origin ?cert|credentials/i.test(line)
            ? 'Run “cloudflared tunnel login”, and keep the tunnel’s credentials file beside cert.pem.'
            : 'Check your internet connection, and that your firewall allows outgoing connections to port 7844.',
      },
      AbortSignal.any([signal, deleted.signal]),
    )
    if (!deleted.signal.aborted || signal.aborted) return
    const remedy = target ? `Create it again with “cloudflared tunnel create ${target}”.` : 'VIVIM is getting a new address.'
    throw new TunnelError('connection', `Cloudflare no longer knows this tunnel. ${remedy}`)
  }
