/** Converts between web streams and async iterables. */
import type { Bytes } from '../../node-core/contract/http/framed-http.ts'

/** Iterates over a stream. Safari before version 27 has no `for await` on streams. */
export async function* chunksOf(stream: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader()
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value
  } finally {
    await reader.cancel().catch(() => undefined)
  }
}

/** Calls `finished` when the stream ends, fails or is cancelled. */
export function streamOf(bytes: Bytes, finished = () => {}): ReadableStream<Uint8Array> {
  const chunks = bytes[Symbol.asyncIterator]()
  return new ReadableStream({
    async pull(controller) {
      try {
        const next = await chunks.next()
        if (!next.done) return controller.enqueue(next.value)
        controller.close()
      } catch (cause) {
        // Like `fetch`, report a broken transport as a TypeError and not as an error of the node.
        controller.error(new TypeError('The transfer was interrupted.', { cause }))
      }
      finished()
    },
    cancel: finished,
  })
}
