/** UTF-8 validation that reports the offset of the first invalid byte. */

import { isUtf8 } from 'node:buffer'
import { type ImportReason, importReason } from '../../../contract/library/import-reasons.ts'
import { importError } from './errors.ts'

export interface Utf8Check {
  push(piece: Uint8Array): void
  /** Offset of the first invalid byte so far, ignoring an incomplete trailing character. */
  found(): number | undefined
  /** Offset of the first invalid byte, if any. Call after the last chunk. */
  wrong(): number | undefined
}

export function utf8Check(): Utf8Check {
  let done = 0
  let rest = Buffer.alloc(0)
  let wrong: number | undefined
  return {
    push(piece) {
      if (wrong !== undefined) return
      const bytes = rest.length > 0 ? Buffer.concat([rest, piece]) : Buffer.from(piece.buffer, piece.byteOffset, piece.length)
      const end = characterBoundary(bytes, bytes.length)
      if (!isUtf8(bytes.subarray(0, end))) wrong = done + firstInvalidOffset(bytes)
      done += end
      rest = Buffer.from(bytes.subarray(end))
    },
    found: () => wrong,
    wrong: () => wrong ?? (rest.length > 0 ? done : undefined),
  }
}

/** Returns the offset of the first invalid byte, if any. */
export function firstNotUtf8(bytes: Uint8Array): number | undefined {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  return isUtf8(buffer) ? undefined : firstInvalidOffset(buffer)
}

/** True if the only error is a truncated final character. */
export function endsMidCharacter(bytes: Uint8Array): boolean {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const whole = characterBoundary(buffer, buffer.length)
  return whole < buffer.length && isUtf8(buffer.subarray(0, whole))
}

/** Builds the reason for an invalid byte at offset `wrong` in a span that begins at file offset `start`. */
export const notUtf8 = (start: number, wrong: number): ImportReason => importReason('not-utf8', { byte: start + wrong })

/** Passes a stream through. Throws `import-damaged`, with file and offset, on invalid UTF-8. */
export async function* onlyUtf8(path: string, bytes: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
  const check = utf8Check()
  const refuseAt = (wrong: number | undefined): void => {
    if (wrong !== undefined) throw importError('import-damaged', path, notUtf8(0, wrong))
  }
  for await (const piece of bytes) {
    check.push(piece)
    refuseAt(check.found())
    yield piece
  }
  refuseAt(check.wrong())
}

/** Rounds `length` down to a character boundary. */
function characterBoundary(bytes: Buffer, length: number): number {
  for (let back = 1; back <= Math.min(3, length); back++) {
    const byte = bytes[length - back] ?? 0
    if ((byte & 0xc0) === 0x80) continue
    const needs = byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : byte >= 0xc0 ? 2 : 1
    return needs > back ? length - back : length
  }
  return length
}

/** Finds the first invalid byte by binary search. The input must be invalid. */
function firstInvalidOffset(bytes: Buffer): number {
  let right = 0
  let wrong = bytes.length
  while (wrong - right > 1) {
    const middle = (right + wrong) >>> 1
    if (isUtf8(bytes.subarray(0, characterBoundary(bytes, middle)))) right = middle
    else wrong = middle
  }
  return characterBoundary(bytes, right)
}
