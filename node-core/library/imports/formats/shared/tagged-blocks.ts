/** Finds the blocks in tags, such as `<some_notice>…</some_notice>`, in which programs wrap a prompt and what they add to it. */

export interface TaggedBlock {
  tag: string
  start: number
  end: number
  inner: string
}

/** Each missing closing tag costs one search through the whole text. */
const MAX_UNCLOSED = 50

/** The closing tag that belongs to the one that opens at `start`. If the tags between them are unbalanced, it is the last one. */
function closingOf(text: string, tag: string, start: number): number {
  const tags = new RegExp(`</${tag}>|<${tag}[ >]`, 'g')
  tags.lastIndex = start
  let [depth, last] = [0, -1]
  for (let found = tags.exec(text); found; found = tags.exec(text)) {
    if (found[0][1] !== '/') depth++
    else if (--depth === 0) return found.index
    else last = found.index
  }
  return last
}

/** The outermost blocks that start a line or follow another block. */
export function taggedBlocks(text: string): TaggedBlock[] {
  const blocks: TaggedBlock[] = []
  const opening = /\s*<([a-z][\w-]{0,60})(?: [^<>\n]{0,300})?>|\s*/iy
  for (let [at, unclosed] = [0, 0]; at < text.length && unclosed < MAX_UNCLOSED;) {
    opening.lastIndex = at
    const [whole = '', tag] = opening.exec(text) ?? []
    const start = at + whole.indexOf('<')
    const closing = tag ? closingOf(text, tag, start) : -1
    if (tag && closing >= 0) {
      blocks.push({ tag, start, end: closing + tag.length + 3, inner: text.slice(at + whole.length, closing) })
      at = closing + tag.length + 3
    } else {
      if (tag) unclosed++
      at = text.indexOf('\n', at + whole.length) + 1 || text.length
    }
  }
  return blocks
}

/** The text before, between and after the blocks, without what is blank. */
export const textBeside = (text: string, blocks: readonly TaggedBlock[]): string[] =>
  [...blocks, undefined].map((block, at) => text.slice(blocks[at - 1]?.end ?? 0, block?.start).trim()).filter(Boolean)
