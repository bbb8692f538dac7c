/** Reads the files of a `multipart/form-data` body (RFC 7578) as streams. */
import { on } from 'node:events'
import { Readable } from 'node:stream'
import { Busboy } from '@fastify/busboy'
import { isVivimError, VivimError } from '../contract/errors.ts'
import type { UploadedFile } from '../contract/method.ts'

/** Extracts the boundary from a Content-Type. Returns undefined for other media types. */
export function boundaryOf(mediaType: string | undefined): string | undefined {
  const found = /^multipart\/form-data\s*;(?:.*;)?\s*boundary=(?:"([^"]{1,70})"|([^\s;"]{1,70}))\s*(?:;|$)/i.exec(mediaType ?? '')
  return found?.[1] ?? found?.[2]
}

/**
 * Yields files in order. Advancing skips a file's unread bytes.
 * Errors: `bad-request` for a malformed or truncated form, and the body stream's errors.
 */
export async function* parseMultipart(
  body: AsyncIterable<Uint8Array>,
  boundary: string,
): AsyncGenerator<UploadedFile, void, undefined> {
  const parser = new Busboy({
    headers: { 'content-type': `multipart/form-data; boundary="${boundary}"` },
    preservePath: true,
    isPartAFile: () => true,
    limits: { headerSize: 16 * 1024 },
  })
  const unread = new Set<Readable>()
  const fail = (error: Error): void => {
    for (const file of unread) file.destroy(error)
  }
  parser.on('error', fail).on('file', (_field, file) => unread.add(file.on('error', fail)))
  const source = Readable.from(body, { objectMode: false }).on('error', (error) => parser.emit('error', error))
  // Files smaller than a stream's buffer exert no backpressure of their own.
  parser.on('file', () => unread.size > 16 && source.unpipe(parser))
  source.pipe(parser)
  let count = 0
  try {
    for await (const event of on(parser, 'file', { close: ['finish'] })) {
      const [, file, name] = event as [string, Readable, string | undefined]
      if (name === undefined) throw new VivimError('bad-request', 'Every part of the form must be a file with a name.')
      if (unread.size <= 16 && source.listenerCount('data') === 0) source.pipe(parser)
      count++
      // Browsers percent-encode these three characters.
      yield { name: name.replace(/%(22|0D|0A)/g, (escaped) => decodeURIComponent(escaped)), bytes: bytesOf(file) }
      for await (const _skipped of bytesOf(file));
      unread.delete(file)
    }
    if (count === 0) throw new VivimError('bad-request', 'The form holds no files.')
  } catch (error) {
    throw toRequestError(error)
  } finally {
    source.destroy()
  }
}

async function* bytesOf(file: Readable): AsyncGenerator<Uint8Array, void, undefined> {
  try {
    yield* file.iterator({ destroyOnReturn: false })
  } catch (error) {
    throw toRequestError(error)
  }
}

const toRequestError = (cause: unknown): VivimError =>
  isVivimError(cause) ? cause : new VivimError('bad-request', 'The form data is malformed or truncated.', { cause })
