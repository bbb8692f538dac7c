/** Streaming CSV parser (RFC 4180). Quoted fields may contain commas, newlines and doubled quotes. */
import { importReason } from '../../../contract/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import { throwIfCancelled } from './access.ts'
import { importError } from './errors.ts'
import { elementLimit } from './limits.ts'
import { assertText } from './lines.ts'
import { onlyUtf8 } from './utf8.ts'

/** Characters that end a run of unquoted text. */
const plainEnd = /[,"\r\n]/g

/**
 * Yields non-blank rows, including the header. Strips a byte order mark. Quotes inside unquoted fields are literal.
 * Errors: `import-damaged` (unterminated quote, invalid UTF-8), `import-too-large` (row over `limit` characters, default
 * {@link elementLimit}), `import-empty`, `cancelled`.
 */
export async function* csvRows(
  file: ExportFile,
  options: { limit?: number; signal?: AbortSignal } = {},
): AsyncGenerator<string[], void, undefined> {
  const { limit = elementLimit, signal } = options
  const decoder = new TextDecoder()
  const rows = new Rows(file.path, limit)
  let seen = false
  for await (const chunk of onlyUtf8(file.path, file.stream(signal))) {
    if (!seen) assertText(file.path, chunk)
    seen = true
    yield* rows.push(decoder.decode(chunk, { stream: true }))
    throwIfCancelled(signal)
  }
  if (!seen) throw importError('import-empty', file.path, importReason('empty'))
  yield* rows.push(decoder.decode())
  yield* rows.finish()
}

class Rows {
  readonly #path: string
  readonly #limit: number
  #row: string[] = []
  #field: string[] = []
  /** Characters of the row so far. */
  #size = 0
  #number = 1
  #quoted = false
  /** The previous character was a quote that either closes the field or starts an escaped quote. */
  #pendingQuote = false
  /** The previous row ended with CR, so a following LF is skipped. */
  #pendingReturn = false
  /** A quoted field does not count as blank, even if empty. */
  #wasQuoted = false

  constructor(path: string, limit: number) {
    this.#path = path
    this.#limit = limit
  }

  *push(text: string): Generator<string[], void, undefined> {
    let index = 0
    while (index < text.length) {
      if (this.#quoted && !this.#pendingQuote) {
        const end = text.indexOf('"', index)
        this.#add(text.slice(index, end < 0 ? undefined : end))
        if (end < 0) return
        this.#pendingQuote = true
        index = end + 1
        continue
      }
      const char = text[index]
      if (this.#pendingQuote) {
        this.#pendingQuote = false
        if (char === '"') {
          this.#add('"')
          index++
        } else this.#quoted = false
        continue
      }
      if (this.#pendingReturn && char === '\n') {
        this.#pendingReturn = false
        index++
        continue
      }
      this.#pendingReturn = false
      if (char === '"' && this.#field.length === 0 && !this.#wasQuoted) {
        this.#quoted = true
        this.#wasQuoted = true
        index++
      } else if (char === ',') {
        this.#endField()
        index++
      } else if (char === '\n' || char === '\r') {
        this.#pendingReturn = char === '\r'
        const row = this.#endRow()
        if (row) yield row
        index++
      } else {
        plainEnd.lastIndex = index + 1
        const end = plainEnd.exec(text)?.index ?? text.length
        this.#add(text.slice(index, end))
        index = end
      }
    }
  }

  *finish(): Generator<string[], void, undefined> {
    if (this.#quoted && !this.#pendingQuote) {
      throw importError('import-damaged', this.#path, importReason('breaks-off-in-quotes', { row: this.#number }))
    }
    const row = this.#endRow()
    if (row) yield row
  }

  #add(text: string): void {
    if (text === '') return
    this.#grow(text.length)
    this.#field.push(text)
  }

  #grow(characters: number): void {
    this.#size += characters
    if (this.#size > this.#limit) {
      throw importError('import-too-large', this.#path, importReason('row-large', { row: this.#number, limit: this.#limit }))
    }
  }

  #endField(): void {
    this.#row.push(this.#field.join(''))
    this.#field = []
    this.#wasQuoted = false
    this.#grow(1) // Count separators, so that a row of only commas is also bounded.
  }

  #endRow(): string[] | undefined {
    const blank = this.#row.length === 0 && this.#field.length === 0 && !this.#wasQuoted
    this.#endField()
    const row = this.#row
    this.#row = []
    this.#size = 0
    this.#quoted = false
    this.#pendingQuote = false
    this.#number++
    return blank ? undefined : row
  }
}
