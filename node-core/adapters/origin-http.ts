/** GET requests to a server that the operator configured, which may be on a private network. Follows no redirects. */
import { isVivimError, VivimError } from '../contract/errors.ts'
import { readAtMost } from '../util/bytes.ts'

const TIMEOUT_MS = 30_000

/** Errors: `peer-unreachable`; `too-large` for a body over `limit` bytes. */
export const originClient =
  (origin: string, stopped: AbortSignal) =>
  async (path: string, limit: number): Promise<{ status: number; body: Buffer }> => {
    const request = new AbortController()
    const abort = (): void => request.abort()
    const timer = setTimeout(abort, TIMEOUT_MS)
    stopped.addEventListener('abort', abort)
    try {
      const response = await fetch(origin + path, { redirect: 'manual', signal: request.signal })
      return { status: response.status, body: await readAtMost(response.body ?? [], limit, () => new VivimError('too-large')) }
    } catch (cause) {
      throw isVivimError(cause) ? cause : new VivimError('peer-unreachable', undefined, { cause })
    } finally {
      clearTimeout(timer)
      stopped.removeEventListener('abort', abort)
    }
  }
