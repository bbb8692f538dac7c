/** Compares and collects bytes. */
import { hash, timingSafeEqual } from 'node:crypto'

/** Takes the same time wherever the secrets differ. */
export const isSameSecret = (a: string, b: string): boolean =>
  timingSafeEqual(hash('sha256', a, 'buffer'), hash('sha256', b, 'buffer'))

/** Reads a whole stream, and throws `tooLarge()` as soon as it exceeds `limit` bytes. */
export async function readAtMost(
  source: AsyncIterable<Uint8Array> | Uint8Array[],
  limit: number,
  tooLarge: () => Error,
): Promise<Buffer> {
  const pieces: Uint8Array[] = []
  let size = 0
  for await (const piece of source) {
    size += piece.length
    if (size > limit) throw tooLarge()
    pieces.push(piece)
  }
  return Buffer.concat(pieces)
}
