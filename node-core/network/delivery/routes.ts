/** The unauthenticated routes of delivery. They accept nothing until the node has opted in. */
import type { FastifyPluginAsync, RouteHandlerMethod } from 'fastify'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { CONTACTS_PATH } from './discovery.ts'
import { HANDSHAKE_PATH, type Handshake } from './handshake.ts'
import type { Inbox } from './inbox.ts'
import type { Paths } from './paths.ts'
import type { Bridge } from './types.ts'
import { parseObject, toText } from './wire/encoding.ts'
import { isEnvelope, MAX_ENVELOPE_BYTES } from './wire/envelope.ts'
import { isDid } from './wire/message.ts'

interface RouteDeps {
  inbox: Inbox
  handshake: Handshake
  enabled(): boolean
  /** `owner` is the account in the address of the inbox, if any. */
  assertIndexed(owner: string | undefined): Promise<void>
  bridges: readonly Bridge[]
  paths: Pick<Paths, 'arrived'>
  cardOf(account: Did): Promise<Uint8Array | undefined>
}

const bytesIn = (body: unknown): Buffer => (Buffer.isBuffer(body) ? body : Buffer.alloc(0))

export const deliveryRoutes =
  ({ inbox, handshake, enabled, bridges, paths, cardOf, assertIndexed }: RouteDeps): FastifyPluginAsync =>
  async (app) => {
    // HTTP signatures cover the exact bytes.
    app.removeAllContentTypeParsers()
    app.addContentTypeParser(/^application\/(activity\+|ld\+)?json\s*(;|$)/, { parseAs: 'buffer' }, (_request, body, done) =>
      done(null, body),
    )
    // A 404 would make senders drop their messages while a tunnel reconnects or networking is paused.
    app.addHook('onRequest', (request, _reply, done) =>
      done(enabled() || request.method === 'GET' ? undefined : new VivimError('not-home')),
    )

    const receive: RouteHandlerMethod = async (request, reply) => {
      const body = bytesIn(request.body)
      const json = parseObject(body)
      if (!json) throw new VivimError('bad-request', 'The body must be a JSON object at most 32 levels deep.')
      const activityPub = isEnvelope(json) ? undefined : bridges[0]
      if (activityPub?.receive) {
        // During a rebuild the bridge would find no recipient, and acknowledge the activity.
        await assertIndexed((request.params as { did?: string }).did)
        // Behind a proxy, the sender signed the public host.
        await activityPub.receive({ url: request.url, headers: { ...request.headers, host: request.hostName }, body, json })
        return reply.code(202).send()
      }
      const answer = await inbox.receiveJson(json)
      paths.arrived(request.hostName)
      return answer ? reply.type('application/octet-stream').send(answer) : reply.code(202).send()
    }
    for (const path of ['/inbox', '/actor/:did/inbox', '/api/v1/federation/inbox'])
      app.post(path, { bodyLimit: MAX_ENVELOPE_BYTES }, receive)

    app.post(HANDSHAKE_PATH, { bodyLimit: 8192 }, async (request) => handshake.respond(parseObject(bytesIn(request.body))))
    app.get<{ Params: { did: string } }>(`${CONTACTS_PATH}/:did`, async ({ params: { did } }) => {
      const card = isDid(did) ? await cardOf(did) : undefined
      if (!card) throw new VivimError('not-found')
      return { account: did, card: toText(card) }
    })
  }
