/** Joins Markdown blocks, with nested lists and quotes. */

interface Container {
  readonly tag: 'ul' | 'ol' | 'blockquote'
  /** Number of the next item. */
  next: number
  /** The pending list marker, consumed by the item's first block. */
  marker: string
  /** Marker width, used to indent continuation lines. */
  width: number
  /** Whether it has an item or quoted block already. */
  began: boolean
  /** The punctuation after each number of an ordered list. */
  readonly delimiter: '.' | ')'
}

/** Maximum nesting. Deeper containers are ignored, because each adds a prefix to every line. */
const deepest = 12

export class MarkdownBlocks {
  #blocks: string[] = []
  #containers: Container[] = []
  /** The outermost list containing the previous block. */
  #lastList: Container | undefined
  /** The containers of the previous block. */
  #lastContainers: readonly Container[] = []
  readonly #strict: boolean

  /** With `strict`, a quote continues across its blocks, and a blank line precedes every list. */
  constructor(strict: boolean) {
    this.#strict = strict
  }

  open(tag: Container['tag'], start: number): void {
    const depth = this.#containers.length
    const before = this.#lastContainers[depth]
    // Markdown joins neighbouring lists and renumbers the second, unless their delimiters differ.
    const delimiter = this.#strict && before?.tag === 'ol' && before.delimiter === '.' ? ')' : '.'
    if (depth < deepest) this.#containers.push({ tag, next: start, marker: '', width: 0, began: false, delimiter })
  }

  close(tag: Container['tag']): void {
    const at = this.#containers.findLastIndex((container) => container.tag === tag)
    if (at >= 0) this.#containers.length = at
  }

  /** The next block begins an item of the innermost list. */
  item(): void {
    let list = this.#containers.findLast((container) => container.tag !== 'blockquote')
    if (!list) {
      this.open('ul', 1)
      list = this.#containers.at(-1)
    }
    if (!list) return
    list.marker = list.tag === 'ol' ? `${list.next++}${list.delimiter} ` : '- '
    list.width = list.marker.length
  }

  add(block: string): void {
    let first = ''
    let rest = ''
    let blank = ''
    let begins = false
    const list = this.#containers.find((container) => container.tag !== 'blockquote')
    for (const container of this.#containers) {
      if (container.tag === 'blockquote') {
        first += '> '
        rest += '> '
        if (this.#strict && container.began) blank = rest
        container.began = true
        continue
      }
      // Items need no blank line between them, except that Markdown reads a new list not starting at 1 as continuation text.
      const interrupts = !this.#strict && (container.tag === 'ul' || container.marker === '1. ')
      begins ||= container.marker !== '' && (container.began || interrupts)
      container.began ||= container.marker !== ''
      first += container.marker || ' '.repeat(container.width)
      rest += ' '.repeat(container.width)
      container.marker = ''
    }
    if (this.#blocks.length > 0) this.#blocks.push(begins && list === this.#lastList ? '\n' : `\n${blank}\n`)
    this.#lastList = list
    this.#lastContainers = [...this.#containers]
    this.#blocks.push(first, rest === '' ? block : block.replaceAll('\n', `\n${rest}`))
  }

  take(): string {
    return this.#blocks.join('')
  }
}
