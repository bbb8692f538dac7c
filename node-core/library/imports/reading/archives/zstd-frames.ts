/**
 * Finds frame boundaries in a zstd stream (RFC 8878). The decoder of Node 26.6 stops at a frame that ends in the middle of a write.
 * That of 26.10 does not, so this can go once the project requires 26.10 and Electron contains it.
 */

const FRAME_MAGIC = 0xfd2fb528
/** The low four bits of a skippable frame's magic number are free. */
const isSkippable = (magic: number): boolean => magic >>> 4 === 0x184d2a5
const littleEndian = (bytes: readonly number[]): number => bytes.reduce((sum, byte, at) => sum + byte * 256 ** at, 0)

export function isZstd(head: Uint8Array): boolean {
  const magic = littleEndian([...head.subarray(0, 4)])
  return magic === FRAME_MAGIC || isSkippable(magic)
}

/** `read` asks for a little-endian number of that many bytes. */
type Step = { read: number } | { skip: number } | 'frame-end'

/** Walks the headers. Invalid data is left for the decoder to reject. */
function* layout(): Generator<Step, never, number> {
  for (;;) {
    const magic = yield { read: 4 }
    if (isSkippable(magic)) yield { skip: yield { read: 4 } }
    else if (magic !== FRAME_MAGIC) yield { skip: Infinity }
    else {
      const descriptor = yield { read: 1 }
      const [sizeFlag, singleSegment] = [descriptor >>> 6, (descriptor >>> 5) & 1]
      const dictionaryId = (1 << (descriptor & 3)) >>> 1
      yield { skip: 1 - singleSegment + dictionaryId + (sizeFlag === 0 ? singleSegment : 1 << sizeFlag) }
      for (let last = 0; !last;) {
        const block = yield { read: 3 }
        last = block & 1
        // A run-length block stores one byte, whatever its size.
        yield { skip: ((block >>> 1) & 3) === 1 ? 1 : block >>> 3 }
      }
      const hasChecksum = descriptor & 4
      if (hasChecksum) yield { skip: 4 }
    }
    yield 'frame-end'
  }
}

/** Yields the same bytes, cut so that every frame ends at the end of a piece. */
export async function* cutAtFrames(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const steps = layout()
  let step = steps.next(0).value
  const field: number[] = []
  for await (const piece of pieces) {
    let [start, at] = [0, 0]
    for (;;) {
      if (step === 'frame-end') {
        yield piece.subarray(start, at)
        start = at
      } else if ('skip' in step) {
        const taken = Math.min(step.skip, piece.length - at)
        at += taken
        step.skip -= taken
        if (step.skip > 0) break
      } else {
        const taken = piece.subarray(at, at + step.read - field.length)
        at += taken.length
        if (field.push(...taken) < step.read) break
      }
      step = steps.next(littleEndian(field.splice(0))).value
    }
    if (start < piece.length) yield piece.subarray(start)
  }
}
