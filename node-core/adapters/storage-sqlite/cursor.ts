/** Row cursor that can detach from its connection by buffering the remaining rows. */
import { VivimError } from '../../contract/errors.ts'
import type { Row } from './values.ts'

export class Cursor {
  #native: IterableIterator<Row> | undefined
  #rest: Row[] = []
  #next = 0
  #abandoned = false

  constructor(native: IterableIterator<Row>) {
    this.#native = native
  }

  /** The next row, or undefined at the end. Error: `unavailable` if the connection was closed. */
  next(): Row | undefined {
    if (this.#abandoned) throw new VivimError('unavailable')
    if (!this.#native) return this.#rest[this.#next++]
    const { value, done } = this.#native.next()
    if (!done) return value
    this.#native = undefined
    return undefined
  }

  /** Buffers the remaining rows and releases the connection. */
  drain(): void {
    if (!this.#native) return
    this.#rest = [...this.#native]
    this.#native = undefined
  }

  close(): void {
    this.#native?.return?.()
    this.#native = undefined
    this.#rest = []
  }

  /** Called when the connection closes. Readers get an error instead of a truncated result. */
  abandon(): void {
    this.close()
    this.#abandoned = true
  }
}
