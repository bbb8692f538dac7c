/** HTTP client for other nodes. */
import { Agent as PlainAgent, request as plainRequest } from 'node:http'
import { Agent, request as secureRequest } from 'node:https'
import { VivimError } from '../../contract/errors.ts'
import type { LivePeerTransport, PeerAddress, Peers } from '../../ports/peer-transport.ts'
import { authorityAt, connectionError, trustOnly } from './authority.ts'
import { openLink } from './link.ts'

/** Maximum response size in bytes, enough for the largest event. */
const MAX_RESPONSE_BYTES = 272 * 1024 * 1024
/** Keep-alive timeout in milliseconds, shorter than the server's. */
export const KEEP_ALIVE_MS = 15_000
const CONNECT_MS = 8000
const SILENCE_MS = 120_000

interface HttpResponse {
  status: number
  body: Uint8Array
}
interface HttpRequest {
  method: string
  headers: Record<string, string>
  body?: string | Uint8Array
}
/** Sends one request, without retrying or following redirects. */
type SendRequest = (path: string, question: HttpRequest, signal: AbortSignal) => Promise<HttpResponse>

export const httpPeers: Peers = { at: (url, authority) => httpPeer(url, authority), authorityAt }

/** `origin` is `http://host:port`. `authority` is the only trusted root certificate, as DER. `via` replaces TCP. */
export function httpPeer(origin: string, authority?: Uint8Array, via?: PlainAgent): PeerAddress {
  const ask = createRequester(origin, authority, via)
  return {
    post: (path, json, signal) =>
      ask(path, { method: 'POST', body: json, headers: { 'content-type': 'application/json' } }, signal),
    transport: (token) => createTransport(origin, authority, ask, token, via),
  }
}

/** `token` returns the current access token. Given a rejected token, it tries to refresh it. */
export const httpPeerTransport = (origin: string, token: (refused?: string) => Promise<string>): LivePeerTransport =>
  createTransport(origin, undefined, createRequester(origin, undefined), token)

const createTransport = (
  origin: string,
  authority: Uint8Array | undefined,
  ask: SendRequest,
  token: (refused?: string) => Promise<string>,
  via?: PlainAgent,
): LivePeerTransport => ({
  async ask(path, body, signal) {
    const once = (present: string): Promise<HttpResponse> => {
      const headers = { authorization: `Bearer ${present}`, ...(body ? { 'content-type': 'application/cbor' } : {}) }
      return ask(path, body ? { method: 'POST', headers, body } : { method: 'GET', headers }, signal)
    }
    const present = await token()
    const answer = await once(present)
    if (answer.status !== 401) return answer
    const next = await token(present)
    return next === present ? answer : await once(next)
  },
  connect: async (signal) => openLink(origin, await token(), signal, authority, via),
})

export function createRequester(origin: string, authority: Uint8Array | undefined, via?: PlainAgent): SendRequest {
  const secure = new URL(origin).protocol === 'https:'
  const kept = { keepAlive: true, timeout: KEEP_ALIVE_MS }
  const agent = via ?? (secure ? new Agent({ ...kept, ...trustOnly(origin, authority) }) : new PlainAgent(kept))
  return (path, { method, headers, body }, signal) =>
    new Promise((resolve, reject) => {
      const fail = (cause: unknown): void => reject(cause instanceof VivimError ? cause : connectionError(cause, signal))
      if (signal.aborted) return fail(signal.reason)
      const length = body === undefined ? {} : { 'content-length': String(Buffer.byteLength(body)) }
      const asking = (secure ? secureRequest : plainRequest)(new URL(path, origin), {
        agent,
        method,
        signal,
        headers: { ...headers, ...length },
      })
      asking.on('error', fail)
      // Node reports an abort only once the agent has a socket or gives up, which can take half a minute over libp2p.
      const onAbort = (): void => fail(signal.reason)
      signal.addEventListener('abort', onAbort, { once: true })
      asking.once('close', () => signal.removeEventListener('abort', onAbort))
      // From another network, a private address drops packets, and the system would keep trying for two minutes.
      asking.on('socket', (socket) => {
        if (socket.connecting) setTimeout(() => socket.connecting && socket.destroy(), CONNECT_MS).unref()
      })
      asking.setTimeout(SILENCE_MS, () => asking.destroy())
      asking.on('response', (answer) => {
        const parts: Uint8Array[] = []
        let size = 0
        answer.on('error', fail)
        answer.on('data', (part: Uint8Array) => {
          size += part.length
          parts.push(part)
          if (size <= MAX_RESPONSE_BYTES) return
          fail(new VivimError('too-large', 'The other node’s response is too large.'))
          answer.destroy()
        })
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, body: Buffer.concat(parts) }))
      })
      asking.end(body)
    })
}
