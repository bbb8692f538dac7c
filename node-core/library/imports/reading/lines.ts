/** The lines of a text file of any size (JSON Lines and the like), one at a time. */

import { throwIfCancelled } from '../../../contract/errors.ts'
import { type ImportReason, importReason } from '../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import { importError } from './errors.ts'
import { elementLimit } from './limits.ts'
import { isJsonLinesName } from './names.ts'
import { SpanBuffer } from './span-buffer.ts'
import { decode } from './text.ts'
import { endsMidCharacter, firstNotUtf8, notUtf8 } from './utf8.ts'

/** `number` counts from 1, blank lines included. */
export type Line = { number: number; text: string } | { number: number; error: ImportReason }

const newline = 0x0a
const carriageReturn = 0x0d

/**
 * Yields non-blank lines without LF or CRLF. A line over `limit` bytes (default {@link elementLimit}) or with invalid UTF-8
 * yields `error`, and reading continues. A truncated final character becomes U+FFFD.
 * Errors: `import-empty`, `import-damaged` (not text), `cancelled`.
 */
export async function* lines(
  file: ExportFile,
  options: { limit?: number; signal?: AbortSignal } = {},
): AsyncGenerator<Line, void, undefined> {
  const { limit = elementLimit, signal } = options
  const line = new SpanBuffer(limit)
  let number = file.gap?.at === 1 ? 1 + file.gap.lines : 1
  let seen = false
  /** Bytes before the current piece. */
  let base = 0
  for await (const piece of file.stream(signal, 'borrowed')) {
    const chunk = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength)
    if (!seen) assertText(file.path, chunk)
    seen = true
    line.enter(chunk)
    for (let from = 0; from < chunk.length;) {
      if (!line.open) line.begin(from)
      const at = chunk.indexOf(newline, from)
      if (at < 0) break
      const read = lineOf(line, base, at, number++, limit)
      if (read) yield read
      if (number === file.gap?.at) number += file.gap.lines
      from = at + 1
    }
    line.leave()
    base += chunk.length
    throwIfCancelled(signal)
  }
  if (!seen) throw importError('import-empty', file.path, importReason('empty'))
  line.enter(Buffer.alloc(0))
  const last = line.open ? lineOf(line, base, 0, number, limit, true) : undefined
  if (last) yield last
}

/** `base` is the current chunk's file offset, and `end` is the line's exclusive end within that chunk. */
function lineOf(line: SpanBuffer, base: number, end: number, number: number, limit: number, last = false): Line | undefined {
  const size = line.sizeAt(end)
  const bytes = line.end(end)
  if (!bytes) return { number, error: importReason('entry-large', { size, limit }) }
  const wrong = firstNotUtf8(bytes)
  if (wrong !== undefined && !(last && endsMidCharacter(bytes))) return { number, error: notUtf8(base + end - size, wrong) }
  const text = decode(bytes.at(-1) === carriageReturn ? bytes.subarray(0, -1) : bytes)
  return text.trim() === '' ? undefined : { number, text }
}

/** Throws `import-damaged` if the file starts like UTF-16 or binary data. */
export function assertText(path: string, first: Uint8Array): void {
  const utf16 = (first[0] === 0xff && first[1] === 0xfe) || (first[0] === 0xfe && first[1] === 0xff)
  if (utf16) throw importError('import-damaged', path, importReason('utf16'))
  const zero = first.subarray(0, 4096).indexOf(0)
  if (zero < 0) return
  // A crash can leave zero bytes in a session. They cost only the lines that they are in.
  const rest = Buffer.from(first).toString('latin1').replaceAll('\0', '')
  const isSession = isJsonLinesName(path)
    ? /^$|\{"\w+":/.test(rest)
    : /\.(?:md|txt)$/i.test(path) && /\n.*\n/s.test(rest) && !/[^\t\n\r -\xff]/.test(rest)
  if (!isSession) throw importError('import-damaged', path, importReason('not-text', { byte: zero }))
}
