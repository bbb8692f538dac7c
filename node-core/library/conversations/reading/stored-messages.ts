// biome-ignore-all lint/style/noNonNullAssertion: a hot loop over bytes that were validated when they were stored
/** Decodes single messages from a contribution chunk. A search hit or a page needs only a few of a chunk's messages. */
import type { JsonObject } from '../../../contract/content.ts'
import { VivimError } from '../../../contract/errors.ts'
import { decode } from '../../../log/encoding/dag-cbor-read.ts'
import type { StoredMessage } from '../ingest/encode.ts'

const major = { bytes: 2, text: 3, array: 4, map: 5, tag: 6 } as const

/** Walks DAG-CBOR without building values. */
class Cursor {
  at = 0
  readonly #bytes: Uint8Array

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  /** Reads an item's head and returns its argument: a length, a count or a number. */
  head(): number {
    if (this.at >= this.#bytes.length) throw new VivimError('event-chunks', 'A part is truncated.')
    const low = this.#bytes[this.at++]! & 31
    if (low < 24) return low
    let value = 0
    for (let left = 1 << (low - 24); left > 0; left--) value = value * 256 + this.#bytes[this.at++]!
    return value
  }

  skip(items: number): void {
    for (let left = items; left > 0; left--) {
      const type = this.#bytes[this.at]! >>> 5
      const argument = this.head()
      if (type === major.bytes || type === major.text) this.at += argument
      else if (type === major.array) left += argument
      else if (type === major.map) left += 2 * argument
      else if (type === major.tag) left++
    }
  }
}

export class StoredMessages {
  readonly chunk: Uint8Array
  readonly #cursor: Cursor
  readonly #count: number
  readonly #extra: Uint8Array | undefined
  /** Offsets of the messages passed so far, and of the next one. */
  readonly #starts: number[]

  /** `chunk` is `[salt, [meta, {…, messages}]]`. Error: `event-schema`. */
  constructor(chunk: Uint8Array) {
    const cursor = new Cursor(chunk)
    for (let depth = 0; depth < 2; depth++) {
      cursor.head()
      cursor.skip(1)
    }
    for (let fields = cursor.head(); ; fields--) {
      if (fields === 0) throw new VivimError('event-schema', 'library.conversations-imported')
      const from = cursor.at
      cursor.skip(1)
      const [name, start] = [decode(chunk.subarray(from, cursor.at)), cursor.at]
      if (name === 'messages') break
      cursor.skip(1)
      if (name === 'extra') this.#extra = chunk.subarray(start, cursor.at)
    }
    this.chunk = chunk
    this.#cursor = cursor
    this.#count = cursor.head()
    this.#starts = [cursor.at]
  }

  /** The conversation's metadata. DAG-CBOR puts shorter keys first, so it precedes the messages. */
  extra(): JsonObject | undefined {
    return this.#extra && decode<JsonObject>(this.#extra)
  }

  at(index: number): StoredMessage | undefined {
    if (index >= this.#count) return undefined
    while (this.#starts.length <= index + 1) {
      this.#cursor.skip(1)
      this.#starts.push(this.#cursor.at)
    }
    return decode(this.chunk.subarray(this.#starts[index], this.#starts[index + 1]))
  }
}
