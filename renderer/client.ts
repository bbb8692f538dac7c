/** The node API client. Routes, inputs and outputs come from the contract. */
import { z } from 'zod'
import { live } from '../node-core/contract/api/live.ts'
import { catalogue, type ErrorCode, isVivimError, VivimError } from '../node-core/contract/errors.ts'
import { readEvents, toRequest } from '../node-core/contract/http/request.ts'
import type { Method, Output } from '../node-core/contract/method.ts'
import { chunksOf } from './connection/streams.ts'
import { unlessAborted } from './waiting.ts'

export type Fetch = typeof fetch

/** Supplies the access token. There is none on desktop, where the main process authenticates requests. */
export interface TokenProvider {
  token(): string | undefined
  /** Resolves once a sign-in that is under way has ended, or has taken too long. */
  signingIn?(): Promise<unknown>
  /** Renews a rejected token. Returns false if the session has ended. */
  renew(signal?: AbortSignal): Promise<boolean>
}

/** Calls `method`. Throws `VivimError`, with `unavailable` if the node is unreachable. */
export type Call = <M extends Method>(method: M, input: z.input<M['input']>, signal?: AbortSignal) => Promise<Output<M>>

export interface Upload {
  readonly signal?: AbortSignal
  /** Progress callback. `at` is the event timestamp in milliseconds. */
  readonly onSent?: (bytes: number, at: number) => void
}

/** All methods throw `VivimError`, or the signal's reason when aborted. */
export interface Client {
  readonly call: Call
  /**
   * Yields parsed events until the node closes the stream. Throws the node's error, or `unavailable` if the connection
   * drops.
   */
  listen<M extends Method>(
    method: M,
    input: z.input<M['input']>,
    signal: AbortSignal,
    opened?: () => void,
  ): AsyncGenerator<Output<M>, void, undefined>
  /** The bytes of a `download` method. */
  download<M extends Method>(method: M, input: z.input<M['input']>, signal?: AbortSignal): Promise<Response>
  /** Sends a file to an `upload` method, or a form of files to a `files` method. */
  upload<M extends Method>(method: M, input: z.input<M['input']>, body: Blob | FormData, upload?: Upload): Promise<Output<M>>
}

/**
 * Creates a client that renews the session and retries once on 401. Tokens expire every few minutes. If `newRequest` returns
 * undefined, an upload uses `fetch` and reports no progress.
 */
export function createClient(fetch: Fetch, access: TokenProvider, newRequest: () => XMLHttpRequest | undefined): Client {
  const renewing = async <T>(attempt: () => Promise<T>, signal?: AbortSignal): Promise<T> => {
    // A paired phone shows its screens before it has a token.
    if (access.signingIn && access.token() === undefined) await unlessAborted(access.signingIn(), signal)
    try {
      return await attempt()
    } catch (error) {
      const refused = error instanceof VivimError && error.status === 401
      if (!refused || !(await access.renew(signal))) throw error
      return await attempt()
    }
  }
  return {
    call: (method, input, signal) => renewing(() => requestJson(fetch, method, input, access.token(), signal), signal),
    async *listen(method, input, signal, opened) {
      const route = method.http === live['live.stream'].http && isQuickTunnel() ? live['live.open'] : method
      const response = await renewing(() => send(fetch, route, input, 'text/event-stream', access.token(), signal), signal)
      opened?.()
      if (!response.body) return
      try {
        for await (const { id, event, data } of readEvents(chunksOf(response.body))) {
          if (event === 'error') throw problemOf(JSON.parse(data) as unknown, 500)
          yield parseResponse(method, { ...(id === undefined ? {} : { id }), event, data: JSON.parse(data) as unknown })
        }
      } catch (cause) {
        if (signal.aborted || cause instanceof VivimError) throw cause
        throw new VivimError('unavailable', 'The node does not answer.', { cause })
      }
    },
    download: (method, input, signal) => renewing(() => send(fetch, method, input, '*/*', access.token(), signal), signal),
    upload: (method, input, body, upload = {}) =>
      renewing(async () => {
        const request = newRequest()
        if (request) return await uploadWithProgress(request, method, input, body, access.token(), upload)
        const response = await send(fetch, method, input, 'application/json', access.token(), upload.signal, body)
        return parseResponse(method, await response.json().catch(() => undefined))
      }, upload.signal),
  }
}

/** Cloudflare's quick tunnels hold back a response to GET until it ends, but stream a response to POST. */
const isQuickTunnel = (): boolean => typeof location === 'object' && location.hostname.endsWith('.trycloudflare.com')

/** Sends one JSON request and parses the response. */
export async function requestJson<M extends Method>(
  fetch: Fetch,
  method: M,
  input: z.input<M['input']>,
  token?: string,
  signal?: AbortSignal,
): Promise<Output<M>> {
  const response = await send(fetch, method, input, 'application/json', token, signal).catch((error: unknown) => {
    // The schema's findings become the cause, so that the window can translate them.
    if (!isVivimError(error, 'bad-request')) throw error
    throw new VivimError(error.code, error.detail, { cause: method.input.safeParse(input).error })
  })
  return parseResponse(method, await response.json().catch(() => undefined))
}

async function send(
  fetch: Fetch,
  method: Method,
  input: Readonly<Record<string, unknown>>,
  accept: string,
  token?: string,
  signal?: AbortSignal,
  file?: Blob | FormData,
): Promise<Response> {
  const request = toRequest(method, input)
  const headers = new Headers({ accept })
  const body = file ?? request.body
  if (typeof body === 'string') headers.set('content-type', 'application/json')
  if (body instanceof Blob) headers.set('content-type', 'application/octet-stream')
  if (token !== undefined) headers.set('authorization', `Bearer ${token}`)
  // Keep conversations out of the HTTP cache.
  const init: RequestInit = { method: request.verb, headers, cache: 'no-store', credentials: 'omit', redirect: 'error' }
  if (body !== undefined) init.body = body
  if (signal) init.signal = signal
  const response = await fetch(request.target, init).catch((cause: unknown) => {
    if (signal?.aborted) throw cause
    throw new VivimError('unavailable', 'The node does not answer.', { cause })
  })
  if (!response.ok) throw problemOf(await response.json().catch(() => undefined), response.status)
  return response
}

/** Uses XMLHttpRequest because `fetch` does not report upload progress. */
function uploadWithProgress<M extends Method>(
  request: XMLHttpRequest,
  method: M,
  input: Readonly<Record<string, unknown>>,
  body: Blob | FormData,
  token: string | undefined,
  { signal, onSent }: Upload,
): Promise<Output<M>> {
  return new Promise((resolve, reject) => {
    const { verb, target } = toRequest(method, input)
    const stop = () => request.abort()
    const settle = (work: () => void) => () => {
      signal?.removeEventListener('abort', stop)
      work()
    }
    if (signal?.aborted) return reject(signal.reason)
    request.open(verb, target)
    request.responseType = 'json'
    // For forms, the browser sets the content type and multipart boundary.
    if (body instanceof Blob) request.setRequestHeader('content-type', 'application/octet-stream')
    if (token !== undefined) request.setRequestHeader('authorization', `Bearer ${token}`)
    request.upload.onprogress = (event) => onSent?.(event.loaded, event.timeStamp)
    request.onload = settle(() => {
      const answer: unknown = request.response
      if (request.status < 200 || request.status > 299) return reject(problemOf(answer, request.status))
      try {
        resolve(parseResponse(method, answer))
      } catch (error) {
        reject(error)
      }
    })
    request.onerror = settle(() => reject(new VivimError('unavailable', 'The node does not answer.')))
    request.onabort = settle(() => reject(signal?.reason))
    signal?.addEventListener('abort', stop, { once: true })
    request.send(body)
  })
}

/** Validates a response or event. */
export function parseResponse<M extends Method>(method: M, answer: unknown): Output<M> {
  const result = method.output.safeParse(answer)
  if (!result.success) throw new VivimError('internal', 'The node’s answer has an unknown shape.', { cause: result.error })
  return result.data as Output<M>
}

const isCode = (code: string): code is ErrorCode => Object.hasOwn(catalogue, code)
const problem = z.object({ code: z.string().refine(isCode), detail: z.string().optional() })

function problemOf(body: unknown, status: number): VivimError {
  const answer = problem.safeParse(body)
  if (answer.success) return new VivimError(answer.data.code, answer.data.detail)
  // Cloudflare answers 520 to 530 for a computer that is off.
  const isFromProxy = (status >= 502 && status <= 504) || (status >= 520 && status <= 530)
  return new VivimError(isFromProxy ? 'unavailable' : 'internal', `The node answered ${status}.`)
}
