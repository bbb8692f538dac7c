/** The edge's HTTP endpoint. It serves a fixed set of public paths, and redirects every other read to the origin. */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import { isVivimError, toProblem, VivimError } from '../../../contract/errors.ts'
import { openRoutes } from '../../../contract/http/open-routes.ts'
import { missingPage, pagePolicy } from '../pages/pages.ts'
import { HTML } from '../site/responses.ts'
import type { EdgeCache } from './cache.ts'
import type { Content } from './render.ts'

interface HandlerDeps {
  readonly cache: EdgeCache
  readonly originUrl: string
  /** Sent with every response, unless it has its own value. */
  readonly commonHeaders: Readonly<Record<string, string>>
  base(): string
}

const PROFILE = /^\/@\w[\w.-]{0,63}$/
const POST = /^\/@\w[\w.-]{0,63}\/\w{26}$/
/** The link that VIVIM prints for a public post. */
const SHORT_LINK = /^\/acu\/\w{26}$/
const OBJECT = /^\/actor\/did:key:\w{1,64}\/(?:posts\/\w{26}(?:\/files\/\d{1,2})?|avatar\/[\w-]{1,100})$/
const CURSOR = /^[\w-]{1,100}$/

/** The cache key of a public URL. It drops tracking parameters, which would each cause a miss. */
function publicPath(url: string): string | undefined {
  const [path = ''] = url.split('?', 1)
  if (POST.test(path) || SHORT_LINK.test(path) || OBJECT.test(path)) return path
  if (!PROFILE.test(path)) return undefined
  const page = new URLSearchParams(url.slice(path.length)).get('page')
  return page && CURSOR.test(page) ? `${path}?page=${page}` : path
}

export function createEdgeHandler({ cache, originUrl, commonHeaders, base }: HandlerDeps): RequestListener {
  const hitHeaders = new WeakMap<Content, string[]>()
  /** Names and values in one list, which Node writes faster than an object. */
  const headersOf = ({ headers, body }: Content, status: string): string[] =>
    Object.entries({
      ...commonHeaders,
      ...headers,
      'content-length': `${body.length}`,
      'cache-status': `vivim; ${status}`,
    }).flat()

  function sendContent(request: IncomingMessage, response: ServerResponse, content: Content, headers: string[]): void {
    const unchanged = request.headers['if-none-match']?.includes(content.headers['etag'] ?? '')
    response.writeHead(unchanged ? 304 : 200, headers).end(unchanged ? undefined : content.body)
  }
  const send = (response: ServerResponse, status: number, headers: Record<string, string>, body?: string): void =>
    void response.writeHead(status, { ...commonHeaders, ...headers }).end(body)
  function sendError(response: ServerResponse, error: VivimError, headers: Record<string, string>): void {
    send(response, error.status, { 'content-type': 'application/problem+json', ...headers }, JSON.stringify(toProblem(error)))
  }

  async function sendMiss(request: IncomingMessage, response: ServerResponse, path: string): Promise<void> {
    try {
      const found = await cache.load(path)
      // An origin of the first release signs no short links, so it answers them itself.
      if (!found && SHORT_LINK.test(path)) return send(response, 307, { location: originUrl + path })
      if (!found) return send(response, 404, { 'content-type': HTML, 'content-security-policy': pagePolicy }, missingPage(base()))
      sendContent(request, response, found.content, headersOf(found.content, found.stale ? 'hit; detail=stale' : 'fwd=miss'))
    } catch (error) {
      const known = isVivimError(error, 'too-many-requests', 'peer-unreachable')
      sendError(response, known ? error : new VivimError('peer-failed'), { 'retry-after': '10' })
    }
  }

  return (request, response) => {
    const { method, url = '/' } = request
    if (method !== 'GET' && method !== 'HEAD')
      return sendError(response, new VivimError('method-not-allowed'), { allow: 'GET, HEAD', connection: 'close' })
    if (url.startsWith('/acu/') && request.headers.accept?.includes('json'))
      return send(response, 307, { location: originUrl + url })
    // Most hits name their cache key exactly, and need no parsing.
    const exact = cache.fresh(url)
    const path = exact ? url : publicPath(url)
    if (path !== undefined) {
      const content = exact ?? cache.fresh(path)
      if (!content) return void sendMiss(request, response, path)
      const headers = hitHeaders.getOrInsertComputed(content, () => headersOf(content, 'hit'))
      return sendContent(request, response, content, headers)
    }
    const probe = [openRoutes.healthz, openRoutes.readyz].find((route) => route.path === url)
    if (probe) return send(response, 200, { 'content-type': 'application/json' }, JSON.stringify(probe.example))
    // The leading slash keeps the request from naming another host.
    send(response, 307, { location: originUrl + (url.startsWith('/') && url !== '/' ? url : '/public') })
  }
}
