/**
 * Finds the end of a JSON value by tracking only strings, escapes and brackets. `JSON.parse` validates the rest. Brackets
 * must match, or later value boundaries would be ambiguous.
 */
const quote = 0x22
const backslash = 0x5c
const openBracket = 0x5b
const closeBracket = 0x5d
const openBrace = 0x7b
const closeBrace = 0x7d

/** Lookup table of quotes and brackets. */
const marks = new Uint8Array(256)
for (const byte of [quote, openBracket, closeBracket, openBrace, closeBrace]) marks[byte] = 1

export class JsonSkim {
  /** True from the value's first byte to its last. */
  busy = false
  /** True inside a string of the value. */
  inString = false
  /** The deepest nesting seen in the value. */
  deepest = 0
  #depth = 0
  #escaped = false
  readonly #stack: Uint8Array

  /** Brackets nested deeper than `levels` are counted but no longer matched by kind. */
  constructor(levels: number) {
    this.#stack = new Uint8Array(levels + 1)
  }

  /** The next byte given to {@link run} is the value's first: a quote, a brace or a bracket. */
  begin(): void {
    this.busy = true
    this.deepest = 0
  }

  /**
   * Scans from `start`. Returns the index after the value, the chunk length if the value continues (`busy` stays true), or
   * `-1 - index` for a mismatched bracket.
   */
  run(chunk: Uint8Array, start: number): number {
    const end = chunk.length
    const stack = this.#stack
    let depth = this.#depth
    let inString = this.inString
    let index = start
    if (this.#escaped && index < end) {
      this.#escaped = false
      index++
    }
    while (index < end) {
      if (inString) {
        let byte = chunk[index]
        while (byte !== quote && byte !== backslash && ++index < end) byte = chunk[index]
        if (index >= end) break
        if (byte === backslash) {
          index += 2
          if (index > end) this.#escaped = true
          continue
        }
        index++
        inString = false
        if (depth === 0) return this.#leave(index)
        continue
      }
      // In bounds: `index < end`.
      let byte = chunk[index] as number
      while (marks[byte] === 0 && ++index < end) byte = chunk[index] as number
      if (index >= end) break
      if (byte === quote) {
        inString = true
      } else if (byte === openBrace || byte === openBracket) {
        depth++
        if (depth < stack.length) stack[depth] = byte
        if (depth > this.deepest) this.deepest = depth
      } else {
        // A closing bracket's ASCII code is the opening bracket's plus 2.
        if (depth < stack.length && stack[depth] !== byte - 2) return -1 - index
        depth--
        if (depth === 0) return this.#leave(index + 1)
      }
      index++
    }
    this.#depth = depth
    this.inString = inString
    return end
  }

  #leave(index: number): number {
    this.#depth = 0
    this.inString = false
    this.busy = false
    return index
  }
}
