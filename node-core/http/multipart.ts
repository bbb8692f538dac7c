/** Streaming parser for `multipart/form-data` files (RFC 7578), with browser-style file name escaping. */
import { VivimError } from '../contract/errors.ts'
import type { UploadedFile } from '../contract/method.ts'

/** Size limit for a part's headers, in bytes. */
const headLimit = 16 * 1024
const lineEnd = Buffer.from('\r\n')
const headEnd = Buffer.from('\r\n\r\n')

/** Extracts the boundary from a Content-Type. Returns undefined for other media types. */
export function boundaryOf(mediaType: string | undefined): string | undefined {
  const found = /^multipart\/form-data\s*;(?:.*;)?\s*boundary=(?:"([^"]{1,70})"|([^\s;"]{1,70}))\s*(?:;|$)/i.exec(mediaType ?? '')
  return found?.[1] ?? found?.[2]
}

/**
 * Yields files in order, buffering one body chunk at a time. Advancing skips a file's unread bytes.
 * Errors: `bad-request` for a malformed or truncated form, and the body stream's errors.
 */
export async function* parseMultipart(
  body: AsyncIterable<Uint8Array>,
  boundary: string,
): AsyncGenerator<UploadedFile, void, undefined> {
  const pieces = body[Symbol.asyncIterator]()
  const delimiter = Buffer.from(`\r\n--${boundary}`)
  // Prepend a CRLF, so the first boundary matches like the others.
  let held: Buffer = lineEnd
  const more = async (): Promise<void> => {
    const { value, done } = await pieces.next()
    if (done) throw new VivimError('bad-request', 'The form data is truncated.')
    held = held.length > 0 ? Buffer.concat([held, value]) : Buffer.from(value.buffer, value.byteOffset, value.length)
  }
  const take = (length: number): Buffer => {
    const taken = held.subarray(0, length)
    held = held.subarray(length)
    return taken
  }

  /** Yields the bytes before the next boundary, leaving the boundary buffered. */
  async function* content(): AsyncGenerator<Uint8Array, void, undefined> {
    for (;;) {
      const end = held.indexOf(delimiter)
      // Hold back bytes that could be the start of a boundary.
      const sure = end === -1 ? held.length - delimiter.length + 1 : end
      if (sure > 0) yield take(sure)
      if (end !== -1) return
      await more()
    }
  }

  for await (const _ of content()) throw new VivimError('bad-request', 'The form does not begin with its boundary.')
  for (;;) {
    take(delimiter.length)
    while (held.length < 2) await more()
    const mark = take(2).toString('latin1')
    if (mark === '--') break
    if (mark !== '\r\n') throw new VivimError('bad-request', 'A form boundary is not followed by a line break.')
    while (held.indexOf(headEnd) === -1 && held.length <= headLimit) await more()
    const end = held.indexOf(headEnd)
    if (end === -1 || end > headLimit) throw new VivimError('bad-request', 'A form part’s headers are too large.')
    const name = parseFilename(take(end).toString())
    take(headEnd.length)
    const bytes = content()
    yield { name, bytes }
    for await (const _ of rest(bytes)) {
      // Discard unread bytes.
    }
  }
  // Ignore the epilogue.
  for (let next = await pieces.next(); !next.done; next = await pieces.next());

  /** The rest of a file, even if its reader closed the generator early. */
  async function* rest(bytes: AsyncGenerator<Uint8Array, void, undefined>): AsyncGenerator<Uint8Array, void, undefined> {
    yield* bytes
    yield* content()
  }
}

/** Reads the file name from a part's headers. Throws `bad-request` if it is missing. */
function parseFilename(head: string): string {
  // Split only on CRLF, since names can contain other line separators.
  const disposition = head.split('\r\n').find((line) => /^content-disposition:/i.test(line)) ?? ''
  const quoted = /;\s*filename="((?:\\"|[^"])*)"/i.exec(disposition)?.[1]
  if (quoted === undefined) throw new VivimError('bad-request', 'Every part of the form must be a file with a name.')
  // Browsers percent-encode these three characters; other clients backslash-escape quotes.
  return quoted.replaceAll('\\"', '"').replaceAll('%22', '"').replaceAll('%0D', '\r').replaceAll('%0A', '\n')
}
