/** Highlights matches with the CSS Highlight API, without changing the DOM. */
import { matchRanges } from './find/find.ts'

const all = 'found'
const current = 'found-now'
const blocks = 'p, li, td, th, h1, h2, h3, h4, h5, h6, pre, blockquote, dt, dd, div, summary, figcaption'

/** An element's text and each text node's offset. Newlines separate blocks. */
function textNodesOf(element: Element): { text: string; nodes: { node: Text; start: number }[] } {
  const walker = element.ownerDocument.createTreeWalker(element, NodeFilter.SHOW_TEXT)
  const nodes: { node: Text; start: number }[] = []
  let text = ''
  let block: Element | null | undefined
  while (walker.nextNode()) {
    const node = walker.currentNode as Text
    const own = node.parentElement?.closest(blocks)
    if (block !== undefined && own !== block) text += '\n'
    block = own
    nodes.push({ node, start: text.length })
    text += node.data
  }
  return { text, nodes }
}

/** The ranges of a query within an element. */
export const rangesIn = (element: Element, query: string): Range[] => rangesOf(element, (text) => matchRanges(text, query))

/** The ranges of a pattern from `searchedPattern` within an element. */
export const rangesMatching = (element: Element, source: string): Range[] =>
  rangesOf(element, (text) =>
    [...text.matchAll(new RegExp(source, 'giu'))].map(({ index, 0: word }) => [index, index + word.length]),
  )

/** The ranges of the places that `find` gives for an element's text. */
function rangesOf(element: Element, find: (text: string) => [from: number, to: number][]): Range[] {
  const { text, nodes } = textNodesOf(element)
  const pointAt = (place: number, end: boolean) => {
    const one = nodes.findLast(({ start, node }) => (end ? start < place : start <= place) && place <= start + node.length)
    return one && ([one.node, place - one.start] as const)
  }
  return find(text).flatMap(([from, to]) => {
    const first = pointAt(from, false)
    const last = pointAt(to, true)
    if (!first || !last) return []
    const range = element.ownerDocument.createRange()
    range.setStart(...first)
    range.setEnd(...last)
    return [range]
  })
}

/** Highlights `ranges`, with `now` as the current match. */
export function showMarks(ranges: readonly Range[], now: Range | undefined): void {
  if (!('highlights' in CSS)) return
  CSS.highlights.set(all, new Highlight(...ranges.filter((range) => range !== now)))
  CSS.highlights.set(current, new Highlight(...(now ? [now] : [])))
}

export function clearMarks(): void {
  if (!('highlights' in CSS)) return
  CSS.highlights.delete(all)
  CSS.highlights.delete(current)
}
