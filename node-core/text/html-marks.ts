/** Builds inline Markdown incrementally. Marks open at the first character and close before trailing whitespace. */

export interface Mark {
  readonly tag: string
  readonly open: string
  readonly close: string
}

/** Maximum open marks. Deeper ones are ignored to bound the cost of malicious nesting. */
const deepest = 16
const white = /\s/
const punctuation = /[\p{P}\p{S}]/u
/** Markdown ignores emphasis with punctuation just inside its mark and a letter just outside, as is usual in Japanese. */
const isIgnored = (mark: string, inside = '', outside = ''): boolean =>
  /^[*~]/.test(mark) && punctuation.test(inside) && /[\p{L}\p{N}]/u.test(outside)
/** Invisible, and neither punctuation nor a space. */
const JOINER = '\u2060'

export class MarkedText {
  #pieces: string[] = []
  /** Pending whitespace, written only if more text follows in the block. */
  #space = ''
  #wanted: Mark[] = []
  #opened: Mark[] = []
  /** The number of pieces up to and including the latest text, without the closing marks after it. */
  #textEnd = 0
  readonly #strict: boolean

  constructor(strict: boolean) {
    this.#strict = strict
  }

  begin(mark: Mark): void {
    if (this.#wanted.length < deepest && !this.#wanted.some((open) => open.tag === mark.tag)) this.#wanted.push(mark)
  }

  end(tag: string): void {
    const at = this.#wanted.findIndex((mark) => mark.tag === tag)
    if (at < 0) return
    this.#wanted.splice(at, 1)
    const from = this.#opened.findIndex((mark) => mark.tag === tag)
    if (from >= 0) this.#close(from)
  }

  /** Appends HTML text, collapsing spaces. Newlines are left for Markdown to interpret. */
  text(raw: string): void {
    if (!white.test(raw)) {
      if (raw !== '') this.exact(raw)
      return
    }
    const text = raw
      .replace(/\r\n?/g, '\n')
      .replace(/\u00a0/g, ' ')
      .replace(/(\n[ \t\f]*)|[ \t\f]+/g, (_run, line: string | undefined) => line ?? ' ')
    const core = text.trim()
    const lead = text.slice(0, text.length - text.trimStart().length)
    if (this.#pieces.length > 0 && (this.#space === '' || lead.includes('\n'))) this.#space = lead || this.#space
    if (core === '') return
    this.exact(core)
    this.#space = text.slice(text.trimEnd().length)
  }

  /** Appends text verbatim. */
  exact(text: string): void {
    if (this.#pieces.length > 0 && this.#space !== '') this.#pieces.push(this.#space)
    else if (this.#strict && isIgnored(this.#pieces[this.#textEnd] ?? '', this.#pieces[this.#textEnd - 1]?.at(-1), text[0]))
      this.#pieces.splice(this.#textEnd, 0, JOINER)
    this.#space = ''
    const outside = this.#pieces.at(-1)?.at(-1)
    const opening = this.#wanted.filter((mark) => !this.#opened.includes(mark))
    for (const mark of opening) this.#append(mark.open)
    this.#opened.push(...opening)
    if (this.#strict && isIgnored(opening.at(-1)?.open ?? '', text[0], outside)) this.#pieces.push(JOINER)
    this.#append(text)
    this.#textEnd = this.#pieces.length
  }

  lineBreak(): void {
    if (this.#pieces.length > 0) this.#space += '\n'
  }

  /** Returns and clears the text, closing all marks. Active marks reopen with the next text. */
  take(): string {
    this.#close(0)
    const text = this.#pieces.join('')
    this.#pieces = []
    this.#space = ''
    return text
  }

  /** In strict mode, neighbours must not join into an image or a longer code fence. */
  #append(piece: string): void {
    const last = this.#pieces.at(-1) ?? ''
    const seam = this.#strict && `${last.at(-1)}${piece[0]}`
    if (seam === '![') this.#pieces.splice(-1, 1, `${last.slice(0, -1)}&#33;`)
    this.#pieces.push(seam === '``' ? ` ${piece}` : piece)
  }

  #close(from: number): void {
    for (const mark of this.#opened.splice(from).reverse()) this.#pieces.push(mark.close)
  }
}
