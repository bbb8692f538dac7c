/** Client for a node in another process, over its owner-only local socket. */
import { type ClientRequest, request as httpRequest, type IncomingMessage, type RequestOptions } from 'node:http'
import { connect } from 'node:net'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { z } from 'zod'
import type { Api } from '../../contract/api/index.ts'
import { catalogue, type ErrorCode, VivimError } from '../../contract/errors.ts'
import { readEvents, toRequest } from '../../contract/http/request.ts'
import type { Did } from '../../contract/ids.ts'
import type { Method } from '../../contract/method.ts'
import { readAtMost } from '../../util/bytes.ts'
import { type NodeClient, parseOutput } from './client.ts'
import { loadMethod } from './methods.ts'

const problem = z.object({ code: z.string(), title: z.string(), detail: z.string().optional() })
/** Maximum response size in bytes. No API method returns more. */
const maxResponseBytes = 1 << 28

/** One connection for each request. Node's agent would add nothing, and is slow on first use. */
const connectionTo = (address: string): RequestOptions => ({ createConnection: () => connect({ path: address }) })

/** Creates a client for the socket at `address`. `account` selects one of several hosted accounts. */
export function socketClient(address: string, account: Did | undefined): NodeClient {
  async function ask(
    name: keyof Api,
    input: Readonly<Record<string, unknown>>,
    signal: AbortSignal | undefined,
    bytes?: AsyncIterable<Uint8Array>,
  ): Promise<IncomingMessage> {
    const method: Method = await loadMethod(name)
    const { verb, target, body } = toRequest(method, input)
    const headers: Record<string, string> = { host: 'localhost' }
    if (account && method.scope !== 'node') headers['vivim-account'] = account
    if (body !== undefined) headers['content-type'] = 'application/json'
    if (bytes) headers['content-type'] = 'application/octet-stream'
    const request = httpRequest({
      ...connectionTo(address),
      method: verb,
      path: target,
      headers,
      ...(signal ? { signal } : {}),
    })
    return awaitResponse(request, signal, () => {
      if (bytes) return pipeline(Readable.from(bytes), request)
      request.end(body)
      return undefined
    })
  }
  return {
    remote: true,
    async call(name, input, signal) {
      return parseOutput(name, await json(await ask(name, input, signal), signal))
    },
    async upload(name, input, bytes, signal) {
      return parseOutput(name, await json(await ask(name, input, signal, bytes), signal))
    },
    async download(name, input, signal) {
      const response = await ask(name, input, signal)
      const length = response.headers['content-length']
      return { size: length === undefined ? undefined : Number(length), bytes: readBody(response, signal) }
    },
    async *events(name, input, signal) {
      const response = await ask(name, input, signal)
      for await (const { id, event, data } of readEvents(readBody(response, signal))) {
        const parsed: unknown = JSON.parse(data)
        if (event === 'error') throw problemOf(parsed)
        yield parseOutput(name, { ...(id === undefined ? {} : { id }), event, data: parsed })
      }
    },
    [Symbol.asyncDispose]: async () => undefined,
  }
}

/** The headers with which a node responds at `address`. Undefined if none does. */
export const probe = (address: string): Promise<IncomingMessage['headers'] | undefined> =>
  new Promise((resolve) => {
    const request = httpRequest({ ...connectionTo(address), path: '/healthz', headers: { host: 'localhost' } }, (response) => {
      response.resume()
      resolve(response.statusCode === 200 ? response.headers : undefined)
    })
    request.once('error', () => resolve(undefined))
    request.end()
  })

/** Resolves when the headers of a successful response arrive. Throws an error response as a `VivimError`. */
async function awaitResponse(
  request: ClientRequest,
  signal: AbortSignal | undefined,
  send: () => Promise<void> | undefined,
): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>()
  request.once('response', resolve)
  request.on('error', (cause) => reject(connectionError(cause, signal)))
  // Not awaited: the node may reject an upload before reading all of it.
  send()?.catch((cause: unknown) => reject(connectionError(cause, signal)))
  const response = await promise
  if (response.statusCode !== undefined && response.statusCode < 300) return response
  throw problemOf(await json(response, signal).catch(() => undefined))
}

async function json(response: IncomingMessage, signal: AbortSignal | undefined): Promise<unknown> {
  const tooLarge = () => new VivimError('internal', 'The node’s response is too large.')
  return JSON.parse((await readAtMost(readBody(response, signal), maxResponseBytes, tooLarge)).toString())
}

async function* readBody(
  response: IncomingMessage,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    for await (const chunk of response) yield chunk
  } catch (cause) {
    throw connectionError(cause, signal)
  }
}

const connectionError = (cause: unknown, signal: AbortSignal | undefined): VivimError =>
  signal?.aborted
    ? new VivimError('cancelled', undefined, { cause })
    : new VivimError('unavailable', 'The connection to the node was lost.', { cause })

function problemOf(answer: unknown): VivimError {
  const parsed = problem.safeParse(answer)
  if (!parsed.success) return new VivimError('internal', 'The node rejected the request without a reason.')
  const { code, title, detail } = parsed.data
  const known = (name: string): name is ErrorCode => Object.hasOwn(catalogue, name)
  return known(code) ? new VivimError(code, detail) : new VivimError('internal', [title, detail].filter(Boolean).join(' '))
}
