/** Buffers a byte span across stream chunks. Past the limit, bytes are only counted. A span within one chunk is not copied. */
export class SpanBuffer {
  /** True between `begin` and `end` or `drop`. */
  open = false
  readonly #limit: number
  #chunk: Buffer = Buffer.alloc(0)
  /** Start of the span's bytes in the current chunk. */
  #from = 0
  #held: Buffer = Buffer.alloc(0)
  /** Span bytes in earlier chunks. */
  #before = 0

  constructor(limit: number) {
    this.#limit = limit
  }

  /** Advances to the next chunk. */
  enter(chunk: Buffer): void {
    this.#chunk = chunk
    this.#from = 0
  }

  begin(index: number): void {
    this.open = true
    this.#from = index
    this.#before = 0
  }

  /** Span length up to `index` in the current chunk. */
  sizeAt(index: number): number {
    return this.#before + index - this.#from
  }

  /** Ends the span before `index`. Returns its bytes, valid until the next chunk, or undefined if over the limit. */
  end(index: number): Uint8Array | undefined {
    const size = this.sizeAt(index)
    if (this.#before > 0) this.#keep(index)
    const bytes =
      size > this.#limit ? undefined : this.#before > 0 ? this.#held.subarray(0, size) : this.#chunk.subarray(this.#from, index)
    this.drop()
    return bytes
  }

  /** Discards the span. */
  drop(): void {
    this.open = false
    this.#before = 0
    // Release the buffer after an unusually large span.
    if (this.#held.length > 8 * 1024 * 1024) this.#held = Buffer.alloc(0)
  }

  /** Copies an open span's bytes at the end of the current chunk. */
  leave(): void {
    if (this.open) this.#keep(this.#chunk.length)
  }

  #keep(index: number): void {
    const size = this.sizeAt(index)
    if (size <= this.#limit) {
      if (size > this.#held.length) {
        const grown = Buffer.allocUnsafeSlow(Math.min(this.#limit, Math.max(size, this.#held.length * 2, 64 * 1024)))
        this.#held.copy(grown, 0, 0, this.#before)
        this.#held = grown
      }
      this.#chunk.copy(this.#held, this.#before, this.#from, index)
    } else if (this.#held.length > 0) this.#held = Buffer.alloc(0)
    this.#before = size
    this.#from = index
  }
}
