/** CBOR requests and responses, for methods that carry binary data. */

import { Readable } from 'node:stream'
import { decode, encode } from '@ipld/dag-cbor'
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import type { Answer } from '../dispatch/dispatch.ts'
import { bounded } from './bodies.ts'
import { commonHeaders } from './headers.ts'

const mediaType = 'application/cbor'
/** Body limit in bytes. Fits the largest event (1,000 chunks of 256 KiB) in CBOR. */
export const largeBody = 272 * 1024 * 1024

/** Limit for a body without Content-Length, which cannot be refused before it is buffered. */
const undeclaredBody = 16 * 1024 * 1024

/** Registers the CBOR body parser. */
export function cborBodies(app: FastifyInstance): void {
  app.addHook('preParsing', (request, _reply, body, done) => {
    if (request.headers['transfer-encoding'] === undefined) return done(null, body)
    done(null, Readable.from(bounded(body, undeclaredBody), { objectMode: false }))
  })
  app.addContentTypeParser(mediaType, { parseAs: 'buffer' }, (_request, body, done) => {
    try {
      done(null, decode(body as Buffer))
    } catch {
      done(new VivimError('bad-request', 'The body is not DAG-CBOR.'))
    }
  })
}

/** Whether the request is CBOR, in which case the response is too. */
export const isCbor = ({ headers }: FastifyRequest): boolean => headers['content-type']?.split(';')[0]?.trim() === mediaType

export function sendCbor(reply: FastifyReply, answer: Answer): FastifyReply {
  const body = encode(answer)
  const { raw } = reply.hijack()
  raw.writeHead(200, { ...commonHeaders, 'content-type': mediaType, 'content-length': body.length }).end(body)
  return reply
}

/** JSON with bytes in base64url. */
export const toJson = (answer: Answer): string =>
  JSON.stringify(answer, (_key, value: unknown) =>
    value instanceof Uint8Array ? Buffer.from(value.buffer, value.byteOffset, value.length).toString('base64url') : value,
  )
