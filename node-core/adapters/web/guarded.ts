/**
 * SSRF-safe HTTP client for untrusted URLs.
 * Invariants: HTTPS to public addresses only. Every resolved address is checked and the connection is pinned to those, which
 * prevents DNS rebinding; `router.ts` has the rule for networks that hide the address.
 * Redirects are rechecked, limited and cannot loop. Responses have size and time limits.
 * Hosts behind Tor or I2P are resolved by the proxy, and their self-authenticating names may use plain HTTP.
 */
import { setMaxListeners } from 'node:events'
import { type Agent, request as send } from 'node:http'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { isOverlayHost } from '../../contract/tunnel.ts'
import { type HttpClient, type HttpRequest, type HttpResponse, isLoopbackHost, TooManyRedirects } from '../../ports/web.ts'
import { createAgent, PROXY_DELAY_MS, type Route, withDeadline } from './connections.ts'
import { NetworkError } from './network-error.ts'
import { createProxies } from './proxies.ts'
import { withoutBrackets } from './proxy-choice.ts'
import { createRoots, hasUnknownIssuer, issuerOf } from './roots.ts'
import { createRouter, type RouterDeps } from './router.ts'

export { createRouter }

export interface GuardedDeps extends RouterDeps {
  /** Throws to refuse a URL. Called for every redirect too. */
  permit?(url: URL): void
  userAgent?: string
  /** Total timeout in milliseconds, including redirects. */
  time?: number
}
const REDIRECTS = 5
const TIMEOUT_MS = 10_000
const redirectStatuses = new Set([301, 302, 303, 307, 308])

export function createGuardedWeb(deps: GuardedDeps): HttpClient & { close(): void } {
  const { loopback = false, userAgent = 'VIVIM', time = TIMEOUT_MS } = deps
  const closing = new AbortController()
  setMaxListeners(0, closing.signal)
  const { dialerFor } = deps.proxies ?? createProxies({ torOnly: false })
  const route = createRouter(deps)
  const roots = createRoots(deps)
  let hasMetUnknownIssuer = false
  const trust = ({ roots: set = 'default' }: Route) => ({
    secureContext: roots(set === 'system' && !hasMetUnknownIssuer ? 'default' : set),
  })
  const pool = { route, trust, closed: closing.signal }
  const [plain, secure] = [createAgent(false, pool), createAgent(true, pool)]

  /** A failed handshake has sent nothing, so even a POST can be repeated with the system's roots. */
  function exchangeWithAnyRoots(url: URL, options: Exchange): Promise<HttpResponse> {
    if (hasMetUnknownIssuer) return exchange(url, options)
    return exchange(url, options).catch((error: unknown) => {
      if (!(error instanceof NetworkError && error.reason.kind === 'unknown-issuer')) throw error
      hasMetUnknownIssuer = true
      return exchange(url, options)
    })
  }

  function parseUrl(text: string, base?: URL): URL {
    const url = URL.parse(text, base?.href)
    const mayBePlain = url !== null && (isOverlayHost(url.hostname) || (loopback && isLoopbackHost(url.hostname)))
    const supported = url?.protocol === 'https:' || (url?.protocol === 'http:' && mayBePlain)
    if (!supported || url.username !== '' || url.password !== '')
      throw new VivimError('bad-request', 'Only HTTPS URLs without credentials are supported.')
    url.hash = ''
    deps.permit?.(url)
    return url
  }

  const request = (
    text: string,
    { headers, body, limit, signal: outer, timeout = time, idleTimeout }: HttpRequest,
  ): Promise<HttpResponse> =>
    withDeadline(timeout + (dialerFor(URL.parse(text)?.hostname ?? '') ? PROXY_DELAY_MS : 0), outer, async (signal) => {
      const seen = new Set<string>()
      for (let url = parseUrl(text); seen.size <= REDIRECTS && !seen.has(url.href);) {
        seen.add(url.href)
        const response = await exchangeWithAnyRoots(url, {
          body,
          limit,
          idleTimeout,
          signal,
          agent: url.protocol === 'https:' ? secure : plain,
          headers: { 'user-agent': userAgent, ...(typeof headers === 'function' ? await headers(url) : headers) },
        })
        const { location } = response.headers
        if (body !== undefined || !redirectStatuses.has(response.status) || typeof location !== 'string') return response
        url = parseUrl(location, url)
      }
      throw new TooManyRedirects('peer-unreachable', 'Too many redirects.')
    })

  return {
    request,
    async check(text) {
      const { hostname, port } = parseUrl(text)
      await route(withoutBrackets(hostname), port ? Number(port) : undefined)
    },
    async get(url, { accept, limit, signal }) {
      const response = await request(url, { headers: { accept, connection: 'close' }, limit, signal }).catch((cause: unknown) => {
        throw isVivimError(cause, 'peer-unreachable') ? new VivimError('unavailable', cause.detail, { cause }) : cause
      })
      if (response.status !== 200) throw new VivimError('not-found', `The server returned HTTP ${response.status}.`)
      return response
    },
    close() {
      closing.abort()
      plain.destroy()
      secure.destroy()
    },
  }
}

interface Exchange {
  agent: Agent
  headers: Record<string, string>
  body: Uint8Array | string | undefined
  limit: number
  idleTimeout: number | undefined
  signal: AbortSignal
}

function exchange(url: URL, options: Exchange): Promise<HttpResponse> {
  const { agent, headers, body, limit, signal } = options
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void =>
      reject(isVivimError(cause) ? cause : new VivimError('peer-unreachable', 'The host is not responding.', { cause }))
    if (signal.aborted) return fail(signal.reason)
    let responded = false
    const request = send(url, { agent, headers, method: body === undefined ? 'GET' : 'POST' }, (response) => {
      responded = true
      const { statusCode: status = 0 } = response
      const pieces: Uint8Array[] = []
      let size = 0
      const finish = (): void => resolve({ url: url.href, status, headers: response.headers, body: Buffer.concat(pieces) })
      response.on('error', fail).on('end', finish)
      response.on('data', (piece: Uint8Array) => {
        size += piece.length
        if (size <= limit) return void pieces.push(piece)
        // A long error page must not hide its status.
        if (status >= 300) finish()
        else fail(new VivimError('too-large', 'The response is too large.'))
        response.destroy()
      })
    })
    signal.addEventListener('abort', () => {
      fail(signal.reason)
      request.destroy()
    })
    request.on('error', (error: NodeJS.ErrnoException) => {
      // The server closed an idle connection just as it was reused.
      if (request.reusedSocket && !responded && error.code === 'ECONNRESET') exchange(url, options).then(resolve, reject)
      else if (request.socket && hasUnknownIssuer(request.socket))
        fail(new NetworkError({ kind: 'unknown-issuer', name: issuerOf(request.socket) }, error))
      else fail(error)
    })
    if (options.idleTimeout)
      request.setTimeout(options.idleTimeout, () => request.destroy(new Error('The connection is silent.')))
    request.end(body)
  })
}
