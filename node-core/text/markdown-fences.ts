/**
 * Finds code blocks as a model means them. CommonMark ends a `markdown` block at the first block within it, and reads a fence that
 * closes nothing as the start of a block. Either turns the rest of an answer inside out. Pure, and linear in the text's length.
 */

export interface FenceLine {
  /** The offsets of the fence's first character and of its line's end. */
  start: number
  end: number
  marks: string
  language: string
}

export interface CodeBlock {
  open: FenceLine
  /** Undefined if the text ends first. */
  close: FenceLine | undefined
  /** The code blocks within a `markdown` block, if CommonMark would end the outer block at one of them. */
  nested: CodeBlock[]
}

/** A fence may stand in a quote or a list item. */
const fenceLine = /^((?:[ \t>]|[-*+] |\d{1,9}[.)] ){0,40})(`{3,}(?![^\n]*`)|~{3,})[ \t]*([^\s{]*)[^\r\n]*/gm

const fenceLines = (text: string): FenceLine[] =>
  [...text.matchAll(fenceLine)].map(({ 0: line, 1: before = '', 2: marks = '', 3: language = '', index }) => ({
    start: index + before.length,
    end: index + line.length,
    marks,
    language,
  }))

const closes = (fence: FenceLine, open: FenceLine): boolean => !fence.language && fence.marks.startsWith(open.marks)
const isBeforeBlank = (text: string, { end }: FenceLine): boolean =>
  /^(?:\r?\n[ \t]*(?:\r?\n|$)|$)/.test(text.slice(end, end + 80))

/** A fence without a language opens a block if code follows it, and a blank line, a heading or a lead-in precedes it. */
const looksLikeOpening = (text: string, fence: FenceLine): boolean =>
  fence.language !== '' ||
  (!isBeforeBlank(text, fence) &&
    /(?:\n|[:：]|\*\*|\n#.*)[ \t]*\r?\n[ \t]*$/.test(text.slice(Math.max(0, fence.start - 200), fence.start)))

/** The `markdown` block that opens at `from`, and the index of its last fence. Undefined if it is never closed. */
function wrapperAt(text: string, fences: readonly FenceLine[], from: number): [CodeBlock, number] | undefined {
  const open = fences[from]
  const nested: CodeBlock[] = []
  let inner: FenceLine | undefined
  for (let at = from + 1; open && at < fences.length; at++) {
    const fence = fences[at]
    if (!fence?.marks.startsWith(open.marks)) continue
    if (inner && closes(fence, inner)) {
      nested.push({ open: inner, close: fence, nested: [] })
      inner = undefined
    } else if (!inner && !looksLikeOpening(text, fence)) return [{ open, close: fence, nested }, at]
    else inner ??= fence
  }
  return undefined
}

/** `strays` are fences that neither open nor close code: a blank line follows them, and any next fence opens another block. */
export function codeBlocksIn(text: string): { blocks: CodeBlock[]; strays: FenceLine[] } {
  const fences = text.includes('```') || text.includes('~~~') ? fenceLines(text) : []
  const [blocks, strays]: [CodeBlock[], FenceLine[]] = [[], []]
  // After one search to the end of the text, further ones would make this quadratic.
  let seeksWrappers = true
  for (let at = 0; at < fences.length; at++) {
    const [open, next] = [fences[at], fences[at + 1]]
    if (!open) break
    if (blocks.length > 0 && !open.language && isBeforeBlank(text, open) && (!next || next.language)) {
      strays.push(open)
      continue
    }
    if (seeksWrappers && /^(?:markdown|md)$/i.test(open.language)) {
      const wrapper = wrapperAt(text, fences, at)
      seeksWrappers = wrapper !== undefined
      if (wrapper) {
        blocks.push(wrapper[0])
        at = wrapper[1]
        continue
      }
    }
    let close: FenceLine | undefined
    while (!close && ++at < fences.length) close = fences.slice(at, at + 1).find((fence) => closes(fence, open))
    blocks.push({ open, close, nested: [] })
  }
  return { blocks, strays }
}

/** Applies `change` to the text outside code blocks. */
export function outsideCode(text: string, change: (prose: string) => string): string {
  let [changed, from] = ['', 0]
  for (const { open, close } of codeBlocksIn(text).blocks) {
    changed += change(text.slice(from, open.start)) + text.slice(open.start, close?.end)
    from = close?.end ?? text.length
  }
  return changed + change(text.slice(from))
}

/**
 * A unit's text, ready for parsing. A prose unit has a language only if CommonMark mistook it for code. Its first fence is then
 * replaced with spaces, and so is a last fence that belongs to the next unit.
 */
export function withoutOuterFences({
  kind,
  language,
  text: prose,
}: {
  kind: string
  language?: string | undefined
  text: string
}): string {
  const [first, ...rest] = kind === 'prose' && language ? fenceLines(prose) : []
  if (!first) return prose
  const blank = (text: string, { start, end }: FenceLine): string =>
    text.slice(0, start) + ' '.repeat(end - start) + text.slice(end)
  const last = rest.at(-1)
  return [first, ...(last && rest.length % 2 === 1 && !prose.slice(last.end).trim() ? [last] : [])].reduce(blank, prose)
}
