/** Sends single requests through Tor, each on its own circuit and with nothing that names the sender. */
import type { FastifyPluginAsync } from 'fastify'
import { errorOf, isVivimError, VivimError } from '../../contract/errors.ts'
import type { HttpClient } from '../../ports/web.ts'
import type { Contact, Delivery } from '../delivery/index.ts'

export interface TorRoute {
  /** Whether this node has Tor, and the contact has a URL. */
  reaches(to: Contact): boolean
  /** The caller encrypts `message`. Errors: the handler's code, `too-large`, `peer-unreachable`. */
  send(to: Contact, message: Uint8Array): Promise<void>
  /** Sets the node's only handler. */
  onRequest(handler: (message: Uint8Array) => Promise<void>): void
}
interface TorRouteDeps {
  readonly delivery: Pick<Delivery, 'allowsHost' | 'publicUrl'>
  hasTor(): boolean
  isolatedClient(): HttpClient & { close(): void }
}

const PATH = '/.well-known/vivim/anonymous'
const TYPE = 'application/octet-stream'
const MAX_BYTES = 64 << 10

export function createTorRoute({ delivery, hasTor, isolatedClient }: TorRouteDeps): TorRoute & { routes: FastifyPluginAsync } {
  let handler: Parameters<TorRoute['onRequest']>[0] | undefined
  const originsOf = ({ urls }: Contact): string[] => urls.filter((url) => delivery.allowsHost(new URL(url).host))

  async function post(origin: string, body: Uint8Array): Promise<void> {
    const client = isolatedClient()
    // The usual user agent would reveal the version.
    const headers = { 'content-type': TYPE, 'user-agent': 'VIVIM' }
    const response = await client.request(origin + PATH, { body, headers, limit: 4096 }).finally(client.close)
    if (response.status === 204) return
    const [, code] = /"code":"([a-z-]+)"/.exec(Buffer.from(response.body).toString()) ?? []
    throw code ? errorOf({ code, text: '' }) : new VivimError('peer-unreachable')
  }

  return {
    reaches: (to) => hasTor() && originsOf(to).length > 0,
    async send(to, message) {
      if (message.length > MAX_BYTES) throw new VivimError('too-large')
      let failure: unknown = new VivimError('peer-unreachable')
      for (const origin of originsOf(to)) {
        try {
          return await post(origin, message)
        } catch (error) {
          if (!isVivimError(error, 'peer-unreachable')) throw error
          failure = error
        }
      }
      throw failure
    },
    onRequest(given) {
      handler = given
    },
    async routes(app) {
      app.removeAllContentTypeParsers()
      app.addContentTypeParser(TYPE, { parseAs: 'buffer' }, (_request, body, done) => done(null, body))
      app.post<{ Body: Buffer | undefined }>(PATH, { bodyLimit: MAX_BYTES }, async ({ body }, reply) => {
        if (!handler || !delivery.publicUrl()) throw new VivimError('not-found')
        await handler(body ?? Buffer.alloc(0))
        return reply.code(204).send()
      })
    },
  }
}
