/** Streams matching elements from an HTML page of any size. */

import type { TokenizerCallbacks } from 'htmlparser2'
import { Tokenizer } from 'htmlparser2'
import type { VivimError } from '../../../contract/errors.ts'
import { throwIfCancelled } from '../../../contract/errors.ts'
import { importReason } from '../../../contract/library/import-reasons.ts'
import type { ExportFile } from '../formats/format.ts'
import { importError } from './errors.ts'
import { elementLimit } from './limits.ts'
import { assertText } from './lines.ts'
import { onlyUtf8 } from './utf8.ts'

/** Maximum tag length in characters. Only malicious input or a data URL exceeds it. */
const tagLimit = 4 * 1024 * 1024

/**
 * Yields the inner HTML of each outermost element with `className`, in document order and linear time.
 * Errors: `import-damaged` (truncated element, invalid UTF-8), `import-too-large` (element over `limit` characters, default
 * {@link elementLimit}), `import-empty`, `cancelled`.
 */
export async function* htmlCells(
  file: ExportFile,
  className: string,
  options: { limit?: number; signal?: AbortSignal } = {},
): AsyncGenerator<string, void, undefined> {
  const { limit = elementLimit, signal } = options
  const cells = new Cells(file.path, className, limit)
  const tokenizer = new Tokenizer({ decodeEntities: false }, cells)
  const decoder = new TextDecoder()
  let seen = false
  for await (const chunk of onlyUtf8(file.path, file.stream(signal))) {
    if (!seen) assertText(file.path, chunk)
    seen = true
    const text = decoder.decode(chunk, { stream: true })
    cells.enter(text)
    tokenizer.write(text)
    yield* cells.leave()
    throwIfCancelled(signal)
  }
  if (!seen) throw importError('import-empty', file.path, importReason('empty'))
  cells.finish()
}

/** Collects cells from tokenizer events. Positions are character offsets in the page. */
class Cells implements TokenizerCallbacks {
  readonly #path: string
  readonly #className: string
  readonly #limit: number
  /** Unconsumed input (an incomplete tag) plus the current chunk. */
  #text = ''
  #base = 0
  /** Offset of the first unconsumed character. */
  #mark = 0
  #tag = ''
  #attribute = ''
  #value = ''
  #matches = false
  /** The open cell's tag, nesting depth, next content offset and buffered content. */
  #cellTag = ''
  #depth = 0
  #from = 0
  #pieces: string[] = []
  #size = 0
  #found: string[] = []

  constructor(path: string, className: string, limit: number) {
    this.#path = path
    this.#className = className
    this.#limit = limit
  }

  enter(text: string): void {
    const rest = this.#text.slice(this.#mark - this.#base)
    if (rest.length > tagLimit) throw this.#tooLarge()
    this.#text = rest + text
    this.#base = this.#mark
  }

  *leave(): Generator<string, void, undefined> {
    if (this.#depth > 0) this.#keep(this.#mark)
    const found = this.#found
    this.#found = []
    yield* found
  }

  finish(): void {
    if (this.#depth > 0)
      throw importError('import-damaged', this.#path, importReason('breaks-off-in-entry', { character: this.#mark }))
  }

  onopentagname(start: number, end: number): void {
    this.#tag = this.#slice(start, end).toLowerCase()
    this.#matches = false
  }
  onattribname(start: number, end: number): void {
    this.#attribute = this.#slice(start, end).toLowerCase()
    this.#value = ''
  }
  onattribdata(start: number, end: number): void {
    if (this.#attribute === 'class') this.#value += this.#slice(start, end)
  }
  onattribend(): void {
    if (this.#attribute === 'class' && this.#value.split(/\s+/).includes(this.#className)) this.#matches = true
  }
  onopentagend(end: number): void {
    this.#mark = end + 1
    if (this.#depth > 0) {
      if (this.#tag === this.#cellTag) this.#depth++
    } else if (this.#matches) {
      this.#cellTag = this.#tag
      this.#depth = 1
      this.#from = end + 1
    }
  }
  onselfclosingtag(end: number): void {
    // HTML ignores the slash: `<div/>` stays open, and `<br/>` needs no end tag.
    this.onopentagend(end)
  }
  onclosetag(start: number, end: number): void {
    const tag = this.#slice(start, end).toLowerCase()
    if (this.#depth > 0 && tag === this.#cellTag && --this.#depth === 0) {
      this.#keep(start - 2)
      this.#found.push(this.#pieces.join(''))
      this.#pieces = []
      this.#size = 0
    }
    this.#mark = end
  }
  ontext(_start: number, end: number): void {
    this.#mark = end
  }
  oncomment(_start: number, end: number): void {
    this.#mark = end
  }
  oncdata(_start: number, end: number): void {
    this.#mark = end
  }
  ondeclaration(_start: number, end: number): void {
    this.#mark = end
  }
  onprocessinginstruction(_start: number, end: number): void {
    this.#mark = end
  }
  onattribentity(): void {}
  ontextentity(): void {}
  onend(): void {}

  /** Adds the open cell's content up to `end`. */
  #keep(end: number): void {
    if (end <= this.#from) return
    this.#size += end - this.#from
    if (this.#size > this.#limit) throw this.#tooLarge()
    this.#pieces.push(this.#slice(this.#from, end))
    this.#from = end
  }

  #slice(start: number, end: number): string {
    return this.#text.slice(start - this.#base, end - this.#base)
  }

  #tooLarge(): VivimError {
    const reason = importReason('page-entry-large', { character: this.#mark, limit: this.#limit })
    return importError('import-too-large', this.#path, reason)
  }
}
