/** Tells a client how its request arrived. */
import type { FastifyPluginAsync, FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import { proxyCheck, type SeenRequest } from '../ports/proxy-check.ts'
import { clientViewOf, looksProxied } from './proxies.ts'

interface ProxyCheckDeps {
  readonly instance: string
  readonly publicUrl: string
  trusted(address: string | undefined): boolean
  looksLocal(request: FastifyRequest): boolean
}

export const proxyCheckRoutes =
  ({ instance, publicUrl, trusted, looksLocal }: ProxyCheckDeps): FastifyPluginAsync =>
  async (app) => {
    app.addContentTypeParser('application/octet-stream', async (_request: FastifyRequest, body: AsyncIterable<Uint8Array>) => {
      let bytes = 0
      for await (const piece of body) {
        bytes += piece.length
        if (bytes > proxyCheck.uploadBytes) throw new VivimError('too-large')
      }
    })
    async function handler(request: FastifyRequest): Promise<SeenRequest> {
      const { raw, headers } = request
      const { host, secure } = clientViewOf(headers, raw.socket, trusted)
      return {
        instance,
        looksLocal: looksLocal(request),
        isProxied: looksProxied(raw),
        isTrusted: trusted(raw.socket.remoteAddress),
        namesClient: headers['x-forwarded-for'] !== undefined,
        hasPublicHost: host?.toLowerCase() === new URL(publicUrl).host,
        isSecure: secure,
      }
    }
    app.route({ method: ['GET', 'POST'], url: proxyCheck.path, handler })
  }
