/** The public routes. Endpoints return plain values, and this module turns them into HTTP responses. */
import type { IncomingHttpHeaders } from 'node:http'
import type { Readable } from 'node:stream'
import type { FastifyPluginAsync } from 'fastify'

const API = '/api/v1/federation'
const paths = {
  webfinger: ['/.well-known/webfinger'],
  hostMeta: ['/.well-known/host-meta'],
  nodeInfoLinks: ['/.well-known/nodeinfo'],
  nodeInfo: ['/nodeinfo/:version'],
  did: ['/.well-known/did', `${API}/.well-known/did`],
  actor: ['/actor/:did', `${API}/actor/:did`],
  outbox: ['/actor/:did/outbox'],
  followers: ['/actor/:did/followers'],
  following: ['/actor/:did/following'],
  note: ['/actor/:did/posts/:id', '/actor/:did/replies/:id'],
  creation: ['/actor/:did/posts/:id/activity', '/actor/:did/replies/:id/activity'],
  replies: ['/actor/:did/posts/:id/replies'],
  policy: ['/actor/:did/posts/:id/policy'],
  file: ['/actor/:did/posts/:id/files/:index'],
  // A wildcard, because the token is longer than a parameter may be.
  quoteAuthorization: ['/actor/:did/posts/:id/quotes/*'],
  avatar: ['/actor/:did/avatar/:version'],
  atom: ['/actor/:did/feed.atom'],
  unit: ['/acu/:id'],
  nodeOutbox: ['/outbox', `${API}/outbox`],
  inbox: ['/inbox', '/actor/:did/inbox'],
  feed: ['/feed'],
  circle: ['/circle/:id'],
  addMember: ['/circle/:id/members'],
  profilePage: ['/@:handle'],
  postPage: ['/@:handle/:id'],
  timelinePage: ['/public', '/hashtag/:tag'],
  edgeIndex: ['/edge/actor/:did'],
  edgeNote: ['/edge/actor/:did/posts/:id'],
  edgeFile: ['/edge/actor/:did/posts/:id/files/:index'],
  edgeAvatar: ['/edge/actor/:did/avatar/:version'],
  edgeProfile: ['/edge/@:handle'],
  edgePost: ['/edge/@:handle/:id', '/edge/acu/:id'],
} as const

export interface SiteRequest {
  readonly method: string
  readonly url: string
  /** The validated host that the client asked for. */
  readonly host: string
  readonly headers: IncomingHttpHeaders
  readonly params: Readonly<Partial<Record<'did' | 'id' | 'index' | 'version' | 'handle' | 'tag' | '*', string>>>
  readonly query: URLSearchParams
  readonly body: Uint8Array | undefined
}
export interface SiteResponse {
  readonly status?: number
  readonly headers: Readonly<Record<string, string>>
  /** A function is called only if the body is sent. */
  readonly body?: string | (() => Readable)
}
export type Endpoint = (request: SiteRequest) => Promise<SiteResponse>
export type Site = Record<keyof typeof paths, Endpoint>

export const wantsHtml = ({ accept = '' }: IncomingHttpHeaders): boolean =>
  accept.includes('text/html') && !accept.includes('json')

export const publicRoutes =
  (site: () => Promise<Site>): FastifyPluginAsync =>
  async (app) => {
    app.removeAllContentTypeParsers()
    const types = ['application/activity+json', 'application/ld+json', 'application/json']
    app.addContentTypeParser(types, { parseAs: 'buffer', bodyLimit: 64 * 1024 }, (_request, body, done) => done(null, body))
    // For browsers, /feed is a screen of the app.
    app.addConstraintStrategy({
      name: 'format',
      storage() {
        const handlers = new Map()
        return { get: (format) => handlers.get(format) ?? null, set: (format, handler) => void handlers.set(format, handler) }
      },
      deriveConstraint: ({ headers }) => (wantsHtml(headers) ? 'html' : 'json'),
    })
    for (const name of Object.keys(paths) as (keyof Site)[])
      for (const path of paths[name])
        app.route<{ Params: SiteRequest['params']; Body: Buffer | undefined }>({
          method: name === 'addMember' ? 'POST' : ['GET', 'HEAD'],
          url: path,
          ...(name === 'feed' && { constraints: { format: 'json' } }),
          async handler({ method, url, hostName: host, headers, params, body }, reply) {
            const query = new URLSearchParams(url.replace(/^[^?]*/, ''))
            const response = await (await site())[name]({ method, url, host, headers, params, query, body })
            const { etag } = response.headers
            reply.headers(response.headers).code(response.status ?? 200)
            if (etag && headers['if-none-match']?.includes(etag)) return reply.code(304).send()
            if (typeof response.body !== 'function') return reply.send(response.body)
            return reply.send(method === 'HEAD' ? undefined : response.body())
          },
        })
  }
