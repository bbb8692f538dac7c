/** Turns errors into problem documents (RFC 9457). Internal details go only to the log. */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { type ErrorCode, isVivimError, toProblem, VivimError } from '../contract/errors.ts'
import { foreignHostPage, wantsPage } from './plain-page.ts'
import type {} from './request.ts'

/** The subset of a pino logger that the HTTP server uses. */
export interface Logger {
  info(facts: object, message: string): void
  error(facts: object, message: string): void
}

const byFrameworkCode: Readonly<Record<string, ErrorCode>> = {
  FST_ERR_CTP_BODY_TOO_LARGE: 'too-large',
  FST_ERR_CTP_INVALID_MEDIA_TYPE: 'unsupported-media-type',
  FST_ERR_NOT_FOUND: 'not-found',
}

/** Converts any thrown value to a `VivimError`. */
export function toVivimError(error: unknown): VivimError {
  if (isVivimError(error)) return error
  if (error instanceof Error) {
    const { code, statusCode } = error as Error & { code?: unknown; statusCode?: unknown }
    const known = typeof code === 'string' ? byFrameworkCode[code] : undefined
    if (known) return new VivimError(known, undefined, { cause: error })
    // Fastify's own client errors. Handler errors have no `statusCode`.
    if (typeof statusCode === 'number' && statusCode < 500 && typeof code === 'string' && code.startsWith('FST_')) {
      return new VivimError('bad-request', undefined, { cause: error })
    }
    if (error.name === 'AbortError') return new VivimError('cancelled', undefined, { cause: error })
  }
  return new VivimError('internal', undefined, { cause: error })
}

/** Sends the problem document and logs server errors. */
export function sendProblem(request: FastifyRequest, reply: FastifyReply, thrown: unknown, logger: Logger | undefined): void {
  const error = toVivimError(thrown)
  // Anyone can name a sender that is down, so that must not fill the log.
  if (error.status >= 500 && error.code !== 'sender-unavailable')
    logger?.error(errorLogFields(request.methodName, request.id, error), 'request failed')
  if (reply.raw.headersSent) {
    reply.raw.destroy()
    return
  }
  // Remove headers set for the response that failed.
  for (const name of ['content-length', 'content-disposition', 'etag', 'accept-ranges']) reply.removeHeader(name)
  if (error.status === 401 && !reply.hasHeader('www-authenticate')) reply.header('www-authenticate', 'Bearer')
  if ((error.status === 429 || error.status === 503) && !reply.hasHeader('retry-after')) reply.header('retry-after', '1')
  // An unread body can be of any length, so close the connection instead of waiting for its end.
  if (!request.raw.complete && announcesBody(request)) reply.header('connection', 'close')
  if (error.code === 'foreign-host' && wantsPage(request)) {
    const { headers, html } = foreignHostPage(request.headers, request.hostName)
    reply.code(error.status).headers(headers).send(html)
    return
  }
  reply
    .code(error.status)
    .header('content-type', 'application/problem+json')
    .header('x-request-id', request.id)
    .send(Buffer.from(JSON.stringify(toProblem(error))))
}

const announcesBody = ({ headers }: FastifyRequest): boolean =>
  headers['transfer-encoding'] !== undefined || (headers['content-length'] ?? '0') !== '0'

/** Describes an error for the log. Keeps stack frames but omits messages, which may contain user content. */
export function errorLogFields(method: string, id: string, error: VivimError): object {
  const causes: { name: string; code?: string; at: string[] }[] = []
  let cause: unknown = error
  while (cause instanceof Error && causes.length < 5) {
    const code = 'code' in cause && typeof cause.code === 'string' ? { code: cause.code } : {}
    causes.push({ name: cause.name, ...code, at: stackFrames(cause) })
    cause = cause.cause
  }
  return { method, request: id, code: error.code, causes }
}
const stackFrames = (error: Error): string[] =>
  (error.stack ?? '')
    .split('\n')
    .filter((line) => /^ {4}at /.test(line))
    .slice(0, 8)
    .map((line) => line.trim())
