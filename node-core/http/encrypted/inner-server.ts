/**
 * Runs a framed request through the ordinary routes, over an in-memory connection. That connection has no local address, so it
 * never counts as loopback or as the local socket.
 */
import { addAbortListener } from 'node:events'
import { request as httpRequest, type IncomingMessage, type RequestListener } from 'node:http'
import type { Socket } from 'node:net'
import { duplexPair } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { VivimError } from '../../contract/errors.ts'
import type { Bytes, Message, RequestHead, ResponseHead } from '../../contract/http/framed-http.ts'
import { newServer, refuseMalformed } from '../listeners/listener.ts'

const REQUEST_HEADERS = ['accept', 'authorization', 'content-type', 'if-none-match', 'if-range', 'last-event-id', 'range']
const CONNECTION_HEADERS = ['connection', 'keep-alive', 'transfer-encoding']

/** `client` is the address that rate limits count. The caller must abort `done` afterwards, to free the connection. */
export type InnerServer = (request: Message<RequestHead>, client: string, done: AbortSignal) => Promise<Message<ResponseHead>>

export function createInnerServer(route: RequestListener, host: () => string, stopping: AbortSignal): InnerServer {
  const server = newServer(route, stopping).on('clientError', refuseMalformed)
  return async ({ head, body }, client, done) => {
    const [near, far] = duplexPair()
    const close = () => {
      near.destroy()
      far.destroy()
    }
    near.once('close', close)
    // A response that is complete but still unread must survive the server closing its end.
    far.once('close', () => far.writableFinished || close())
    addAbortListener(done, close)
    server.emit('connection', Object.assign(far, { remoteAddress: client }))
    const outgoing = httpRequest({
      createConnection: () => near as Socket,
      method: head.method,
      path: head.target,
      headers: {
        ...Object.fromEntries(Object.entries(head.headers).filter(([name]) => REQUEST_HEADERS.includes(name))),
        // Without either header, Node would send the body of a GET or DELETE as if it were a second request.
        ...(head.size === undefined ? { 'transfer-encoding': 'chunked' } : { 'content-length': head.size }),
        host: host(),
      },
    })
    // The response may come before the body is read, for example a 401. Other failures reject the wait below.
    pipeline(exactly(head.size, body), outgoing).catch(() => outgoing.destroy())
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      outgoing.once('response', resolve).on('error', reject)
      outgoing.once('close', () => reject(new VivimError('cancelled')))
    })
    const headers = Object.entries(response.headers)
      .filter(([name]) => !CONNECTION_HEADERS.includes(name))
      .map(([name, value]) => [name, String(value)])
    return { head: { status: response.statusCode ?? 500, headers: Object.fromEntries(headers) }, body: response }
  }
}

async function* exactly(size: number | undefined, body: Bytes): AsyncGenerator<Uint8Array> {
  let seen = 0
  for await (const chunk of body) {
    seen += chunk.length
    if (size !== undefined && seen > size) break
    yield chunk
  }
  if (size !== undefined && seen !== size) throw new VivimError('bad-request', 'The body does not have the declared size.')
}
