/** Presents a transport for framed messages as `fetch`. */
import type { Message, RequestHead, ResponseHead } from '../../node-core/contract/http/framed-http.ts'
import type { Fetch } from '../client.ts'
import { chunksOf, streamOf } from './streams.ts'

/** Sends one request. `done` aborts when the caller cancels or the response has been read. */
type Exchange = (request: Message<RequestHead>, done: AbortSignal) => Promise<Message<ResponseHead>>

const BODILESS_STATUSES = [204, 205, 304]

/** The input must be a path with its query. */
export const framedFetch =
  (exchange: Exchange): Fetch =>
  async (input, { method = 'GET', headers: given, body = null, signal } = {}) => {
    const finished = new AbortController()
    const content = typeof body === 'string' ? new Blob([body]) : body
    // For a form, `Response` chooses the multipart boundary.
    const encoded = new Response(content)
    const headers = Object.fromEntries([...encoded.headers, ...new Headers(given)])
    const size = content === null ? 0 : content instanceof Blob ? content.size : undefined
    const request = {
      head: { method: method as RequestHead['method'], target: String(input), headers, size },
      body: chunksOf(encoded.body ?? new Blob().stream()),
    }
    try {
      const response = await exchange(request, AbortSignal.any([finished.signal, ...(signal ? [signal] : [])]))
      if (!BODILESS_STATUSES.includes(response.head.status))
        return new Response(
          streamOf(response.body, () => finished.abort()),
          response.head,
        )
      finished.abort()
      return new Response(null, response.head)
    } catch (error) {
      finished.abort()
      throw signal?.aborted ? signal.reason : error
    }
  }
