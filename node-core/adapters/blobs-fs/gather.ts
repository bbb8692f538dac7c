/** Buffers the start of a stream while keeping the rest readable. */

export interface Gathered {
  /** The entire stream if `whole`, otherwise its prefix. */
  readonly held: Uint8Array
  readonly whole: boolean
  /** Replays the entire stream. Can be consumed once. */
  all(): AsyncIterable<Uint8Array>
}

/** Reads until the stream ends or exceeds `limit` bytes. Propagates stream errors. */
export async function gather(source: AsyncIterable<Uint8Array>, limit: number): Promise<Gathered> {
  const pieces = source[Symbol.asyncIterator]()
  const parts: Uint8Array[] = []
  let size = 0
  let whole = false
  while (size <= limit) {
    const next = await pieces.next()
    if (next.done) {
      whole = true
      break
    }
    // The source may reuse its buffer.
    parts.push(next.value.slice())
    size += next.value.length
  }
  const held = new Uint8Array(Buffer.concat(parts))
  const rest = { [Symbol.asyncIterator]: () => pieces }
  return {
    held,
    whole,
    async *all() {
      yield held
      if (!whole) yield* rest
    },
  }
}
