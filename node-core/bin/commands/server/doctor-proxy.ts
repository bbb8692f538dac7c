/** Sends requests through the reverse proxy, and names each mistake in its configuration. */
import { probeProxy } from '../../../adapters/web/proxy-probe.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { isOverlayHost } from '../../../contract/tunnel.ts'
import { addressList } from '../../../http/proxies.ts'
import type { SeenRequest } from '../../../ports/proxy-check.ts'
import type { NodeClient } from '../../client/client.ts'

export interface Finding {
  readonly ok: boolean
  readonly what: string
  readonly remedy?: string
}

const TIMEOUT_MS = 15_000
const NAME_CLIENT = 'In nginx: proxy_set_header X-Forwarded-For $remote_addr;'
const mistakes = {
  unchecked: [
    'A trusted proxy runs on this machine, and could not be checked. If it adds no headers, its requests cannot be told from a local scraper’s, and /metrics is public.',
    `Set publicUrl to an address that works from here. ${NAME_CLIENT}`,
  ],
  local: ['The proxy’s requests cannot be told from those of a local program, such as a scraper of /metrics.', NAME_CLIENT],
  client: ['The proxy does not set X-Forwarded-For, so visitors cannot be rate limited one by one.', NAME_CLIENT],
  untrusted: ['The proxy is not in trustedProxies, so its headers are ignored.', 'Start the node with --trusted-proxy ADDRESS.'],
  host: [
    'The proxy does not pass on the Host header, so browsers cannot sign in.',
    'In nginx: proxy_set_header Host $http_host;',
  ],
  scheme: ['The proxy does not set X-Forwarded-Proto to https.', 'In nginx: proxy_set_header X-Forwarded-Proto $scheme;'],
  websocket: [
    'The proxy does not pass on WebSockets, so live updates fail.',
    'In nginx: proxy_http_version 1.1; and the Upgrade and Connection headers, as in deploy/nginx.conf.',
  ],
  upload: ['The proxy refuses an upload of 3 MB, so imports fail.', 'In nginx: client_max_body_size 0;'],
} as const
type Mistake = keyof typeof mistakes
const findingOf = (name: Mistake): Finding => ({ ok: false, what: mistakes[name][0], remedy: mistakes[name][1] })

export async function checkProxy(node: NodeClient, instance: Did, signal: AbortSignal): Promise<Finding[]> {
  const { publicUrl, trustedProxies = [] } = (await node.call('doctor.proxy', {}, signal).catch(ignoreErrors('not-found'))) ?? {}
  const unchecked = ['127.0.0.1', '::1'].some(addressList(trustedProxies)) ? [findingOf('unchecked')] : []
  if (!publicUrl || isOverlayHost(new URL(publicUrl).hostname)) return unchecked
  const probe = (kind: Parameters<typeof probeProxy>[1]) =>
    probeProxy(publicUrl, kind, AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]))

  const { status, seen } = await probe('plain')
  if (status === 421) return [findingOf('host')]
  if (seen?.instance !== instance) {
    const what = `The proxy at ${publicUrl} could not be checked: ${status ? `it answers with HTTP ${status}` : 'nothing answers with a valid certificate'}.`
    return trustedProxies.length > 0 ? [{ ok: false, what }, ...unchecked] : []
  }
  const lacksScheme = publicUrl.startsWith('https:') && !seen.isSecure
  // The node serves its public URL itself.
  if (!seen.isProxied && !seen.isTrusted && seen.hasPublicHost && !lacksScheme) return []

  const [websocket, upload] = await Promise.all([probe('websocket'), probe('upload')])
  const found = headerMistakes(seen, lacksScheme)
  // The node has no WebSocket at this path, so it refuses an upgrade that reaches it.
  if (!(websocket.status === 404 && websocket.isProblem)) found.push('websocket')
  if (!upload.seen) found.push('upload')
  return found.length > 0
    ? found.map(findingOf)
    : [{ ok: true, what: `The proxy at ${publicUrl} passes on client addresses, WebSockets and uploads.` }]
}

function headerMistakes(seen: SeenRequest, lacksScheme: boolean): Mistake[] {
  const found: Mistake[] = []
  if (seen.looksLocal) found.push('local')
  if (!seen.namesClient) found.push('client')
  if (!seen.isTrusted) found.push('untrusted')
  else if (lacksScheme) found.push('scheme')
  if (!seen.hasPublicHost) found.push('host')
  return found
}
