/** Routes outside the API contract: docs, DID documents, health checks, metrics and the UI. */

import type { FastifyInstance, FastifyRequest, RouteHandlerMethod } from 'fastify'
import { webDocument } from '../contract/did-document.ts'
import { VivimError } from '../contract/errors.ts'
import { openRoutes } from '../contract/http/open-routes.ts'
import { openApi } from '../contract/http/openapi.ts'
import { openApiPage, pageStyle } from '../contract/http/openapi-page.ts'
import type { Did } from '../contract/ids.ts'
import type { Method } from '../contract/method.ts'
import { isSameSecret } from '../util/bytes.ts'
import { stylePolicy } from './headers.ts'
import type { Metrics } from './metrics.ts'
import { sendPage } from './page.ts'
import { type Logger, sendProblem, toVivimError } from './problems.ts'
import type { RateLimit } from './rate-limit.ts'

export interface PublicRouteDeps {
  readonly methods: Readonly<Record<string, Method>>
  readonly version: string
  /** Whether the node is ready to serve data. */
  readonly ready: () => boolean
  readonly metrics: Metrics
  /** Bearer token for remote access to `/metrics`, which is otherwise local only. */
  readonly metricsToken: string | undefined
  /** Whether a request comes from this machine, and not through a proxy. */
  readonly isLocalScraper: (request: FastifyRequest) => Promise<boolean>
  readonly logger: Logger
  readonly rateLimit: RateLimit
  /** Directory of the built UI. */
  readonly page: string | undefined
  /** The node's DID. */
  readonly instance: Did
  readonly accounts: () => readonly Did[]
  /** The account's current root key, which is its DID until rotated. */
  readonly rootOf: (account: Did) => Did
  readonly publicUrl: () => string | undefined
  readonly describeInstance: (() => object) | undefined
  /** An account's public record. Error: `not-found`. */
  readonly recordOf: (account: Did) => Promise<object>
  /** Throws the error for an unmatched API route. */
  readonly refuse: (request: FastifyRequest) => Promise<never>
}

/** Probes must not fail under load, and the UI's files are static. `/metrics` limits everyone but local scrapers itself. */
const unlimited: readonly string[] = ['healthz', 'readyz', 'page', 'metrics']

export function addPublicRoutes(app: FastifyInstance, needs: PublicRouteDeps): void {
  const { methods, version, metrics } = needs
  const route = (name: keyof typeof openRoutes | 'page', handler: RouteHandlerMethod) => {
    const url = name === 'page' ? '/*' : openRoutes[name].path.replace('{did}', ':did')
    const meter = metrics.meter(name, true)
    app.route({
      method: ['GET', 'HEAD'],
      url,
      exposeHeadRoute: false,
      handler,
      onRequest(request, reply, done) {
        request.meter = meter
        request.methodName = name
        if (unlimited.includes(name)) done()
        else needs.rateLimit(request, reply).then(() => done(), done)
      },
    })
  }
  let document: string | undefined
  route('openapi', async (_request, reply) => {
    document ??= JSON.stringify(openApi(methods, version))
    return reply.header('content-type', 'application/json; charset=utf-8').send(document)
  })
  route('docs', async (_request, reply) =>
    reply
      .headers({ 'content-type': 'text/html; charset=utf-8', 'content-security-policy': stylePolicy(pageStyle) })
      .send(openApiPage(methods, version)),
  )
  route('healthz', async (request, reply) => {
    // The certificate's page, which is plain HTTP, learns from this request whether the device trusts the node yet.
    if ('encrypted' in request.raw.socket) reply.header('cross-origin-resource-policy', 'cross-origin')
    return openRoutes.healthz.example
  })
  /** Probes repeat every few seconds, so only a change is logged. */
  let notReady: string | undefined
  route('readyz', (request, reply) => {
    try {
      // The health check in `haproxy.cfg` looks for these words.
      if (!needs.ready()) return sendProblem(request, reply, new VivimError('unavailable', 'The node is stopping.'), undefined)
      if (notReady) needs.logger.info({}, 'ready again')
      notReady = undefined
      reply.send(openRoutes.readyz.example)
    } catch (thrown) {
      const { code, detail = code } = toVivimError(thrown)
      if (notReady !== detail) needs.logger.error({ code }, `not ready: ${detail}`)
      notReady = detail
      sendProblem(request, reply, thrown, undefined)
    }
  })
  const isHere = (did: unknown): did is Did => needs.accounts().some((one) => one === did)
  // The `onRequest` hook has already validated `hostName`.
  route('did', async (request) => webDocument(request.hostName, needs.instance, { url: needs.publicUrl() }))
  route('actor-did', async (request) => {
    const { did } = request.params as { did?: unknown }
    if (!isHere(did)) throw new VivimError('not-found')
    return webDocument(request.hostName, did, { path: ['actor', did], key: needs.rootOf(did), url: needs.publicUrl() })
  })
  route('account-record', async (request) => {
    const { did } = request.query as { did?: unknown }
    if (did === undefined && needs.describeInstance) return needs.describeInstance()
    if (!isHere(did)) throw new VivimError('not-found')
    return needs.recordOf(did)
  })
  route('metrics', async (request, reply) => {
    if (!(await needs.isLocalScraper(request))) {
      await needs.rateLimit(request, reply)
      const { metricsToken } = needs
      if (metricsToken === undefined || !isSameSecret(request.headers.authorization ?? '', `Bearer ${metricsToken}`))
        throw new VivimError('forbidden')
    }
    return reply.header('content-type', metrics.registry.contentType).send(await metrics.registry.metrics())
  })
  route('page', async (request, reply) => {
    const path = request.url.replace(/[?#].*$/s, '')
    if (path === '/api' || path.startsWith('/api/')) return needs.refuse(request)
    return sendPage(reply, needs.page, path)
  })
}
