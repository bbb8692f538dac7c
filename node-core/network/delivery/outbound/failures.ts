/** Classifies the errors of other nodes, and decides when to try again. */

import { backoff } from '../../../contract/backoff.ts'
import { HOUR } from '../../../contract/durations.ts'
import { errorOf, isVivimError, VivimError } from '../../../contract/errors.ts'
import type { HttpResponse } from '../../../ports/web.ts'
import { parseObject } from '../wire/encoding.ts'

/** Whether trying again cannot help. */
export const isFinal = (error: unknown): error is VivimError => isVivimError(error) && error.status < 499 && !error.retryable

/** Another node's error. Codes that a client would take for the state of its own session or node are replaced. */
export function remoteError(code: string, detail?: string): VivimError {
  const { code: known, status } = errorOf({ code, text: '' })
  if (status >= 499 || known === 'foreign-host') return new VivimError('peer-failed')
  if (status === 401 || /^(device-|node-|other-|locked$|profile-needed$)/.test(known)) return new VivimError('forbidden')
  return new VivimError(known, detail?.slice(0, 300))
}

class Throttled extends VivimError {
  readonly wait: number
  constructor(seconds: number) {
    super('too-many-requests')
    this.wait = seconds > 0 ? Math.min(Math.round(seconds * 1000), HOUR) : 0
  }
}

/** The error that a VIVIM node stated in a response, if any. */
export function statedError({ status, headers, body }: HttpResponse): VivimError | undefined {
  if (status === 429) return new Throttled(Number(headers['retry-after']))
  const { type, code } = parseObject(body) ?? {}
  return typeof code === 'string' && type === `urn:vivim:error:${code}` ? remoteError(code) : undefined
}

/** The error for an unsuccessful response from any server. */
export function responseError(response: HttpResponse): VivimError {
  const { status } = response
  const detail = `The server returned HTTP ${status}.`
  const stated = statedError(response)
  if (stated) return stated
  if (status > 500 || status === 408) return new VivimError('peer-unreachable', detail)
  // 401 is often temporary: the server could not fetch our key yet.
  if (status === 500 || status === 401) return new VivimError('peer-failed', detail)
  return new VivimError(status === 404 || status === 410 ? 'not-found' : status === 403 ? 'forbidden' : 'bad-request', detail)
}

/** Doubles from one second to an hour, plus up to a quarter by `jitter` (0 to 255). */
export const retryDelay = (failures: number, jitter: number, error: unknown): number =>
  Math.max(
    Math.round(backoff({ first: 1000, most: HOUR }, failures) * (1 + jitter / 1024)),
    error instanceof Throttled ? error.wait : 0,
  )
