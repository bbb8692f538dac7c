/** Proxies renderer requests to the node and adds the session token, which the renderer never sees. */
import type { Problem } from '../../node-core/contract/errors.ts'
import { toProblem, VivimError } from '../../node-core/contract/errors.ts'
import type { NodeProcess } from './node-process.ts'

/** Allowed request headers. Cookies, origins and credentials are dropped. */
const requestHeaders = ['accept', 'content-type', 'if-none-match', 'last-event-id', 'range']
/** Allowed response headers. Connection headers are dropped. */
const responseHeaders = [
  'accept-ranges',
  'cache-control',
  'content-disposition',
  'content-range',
  'content-security-policy',
  'content-type',
  'etag',
  'x-content-type-options',
]

/**
 * Forwards one request. Returns a problem document if the node is unreachable.
 * @param target path and query, starting with `/api/`
 * @param node `address` waits for the node; `refused` reports a rejected token
 */
export async function forward(
  request: Request,
  target: string,
  node: Pick<NodeProcess, 'address' | 'refused'>,
  send: typeof fetch,
  signal: AbortSignal = request.signal,
): Promise<Response> {
  try {
    let answer = await ask(request, target, node, send, signal)
    // Retry with a new session, unless the request had a body, which is already consumed.
    if (answer.status === 401 && !request.body) answer = await ask(request, target, node, send, signal)
    else if (answer.status === 401) throw new VivimError('unavailable', 'The session ended and is being renewed. Try again.')
    return new Response(answer.body, { status: answer.status, headers: pick(answer.headers, responseHeaders) })
  } catch (cause) {
    return problem(
      toProblem(cause instanceof VivimError ? cause : new VivimError('unavailable', 'The node is not responding.', { cause })),
    )
  }
}

async function ask(
  request: Request,
  target: string,
  node: Pick<NodeProcess, 'address' | 'refused'>,
  send: typeof fetch,
  signal: AbortSignal,
): Promise<Response> {
  const { origin, token } = await node.address(signal)
  const headers = pick(request.headers, requestHeaders)
  headers.set('authorization', `Bearer ${token}`)
  const init: RequestInit & { duplex?: 'half' } = { method: request.method, headers, redirect: 'error', signal }
  if (request.body) {
    init.body = request.body
    init.duplex = 'half'
  }
  const answer = await send(origin + target, init)
  if (answer.status === 401) node.refused(token)
  return answer
}

/** Builds a problem response in the node's format. */
export const problem = (document: Problem): Response =>
  new Response(JSON.stringify(document), { status: document.status, headers: { 'content-type': 'application/problem+json' } })

function pick(from: Headers, names: readonly string[]): Headers {
  const picked = new Headers()
  for (const name of names) {
    const value = from.get(name)
    if (value !== null) picked.set(name, value)
  }
  return picked
}
