/** Handles requests that match no route. */
import type { FastifyRequest } from 'fastify'
import { VivimError } from '../contract/errors.ts'
import { addressOf, type Method } from '../contract/method.ts'

/**
 * The handler throws `unauthenticated` without a session, `method-not-allowed` if only the verb is wrong, and otherwise
 * `not-found`.
 */
export function unmatchedRouteHandler(
  methods: Readonly<Record<string, Method>>,
  prove: (request: FastifyRequest) => void | Promise<void>,
) {
  const addresses = Object.values(methods).map((method) => {
    const { path, verb } = addressOf(method)
    return { method, verb, pattern: new RegExp(`^${path.replaceAll('.', '\\.').replaceAll(/\{\w+\}/g, '[^/]+')}$`) }
  })
  return async (request: FastifyRequest): Promise<never> => {
    const path = request.url.replace(/[?#].*$/s, '')
    const here = addresses.filter(({ pattern }) => pattern.test(path))
    if (here.every(({ method }) => method.callers !== 'open')) {
      await prove(request)
      if (request.caller.kind === 'open') throw new VivimError('unauthenticated')
    }
    if (here.length === 0) throw new VivimError('not-found')
    throw new VivimError('method-not-allowed', `Allowed methods: ${here.map(({ verb }) => verb).join(', ')}.`)
  }
}
