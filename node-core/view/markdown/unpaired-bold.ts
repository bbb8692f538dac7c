/**
 * Models often leave `**` without a partner, or put the partner in another block. An opening mark then makes the rest of its block
 * bold, and a closing one is left out. What could be code, a power or a masked name stays, as in `**kwargs`, `2**3` and `김** 님`.
 */
import type { Parent, PhrasingContent, RootContent, Text } from 'mdast'

const opening = /(?<![^\s“‘"(])\*\*(?=[\p{Lu}\p{Lo}\d“‘]|["(]\p{L})/u
const closing = /(?<=[\p{Lo}’”)]\p{Lo}|[\p{L}\p{N}\p{So}][.!?)”’"]{1,3})\*\*(?![*A-Za-z\d])|(?<=\p{Lo})\*\*$/u
/** A heading that begins or ends with the mark is not about code. */
const openingInHeading = new RegExp(String.raw`${opening.source}|(?<=^\P{L}{0,9})\*\*(?=\p{L}\S* \S+ )`, 'u')
const closingInHeading = new RegExp(String.raw`${closing.source}|(?<=\p{L})\*\*$`, 'u')

/** The text before and after the node's only `**`, if `pattern` finds it. `next` is the node that follows. */
function splitAt(node: Text, pattern: RegExp, source: string, next: RootContent | undefined): [Text, Text] | undefined {
  const { value, position } = node
  // Code or a formula counts as a word.
  const at = (next && next.type !== 'break' ? `${value}A` : value).search(pattern)
  const written = source.slice(position?.start.offset, position?.end.offset).split('**')
  if (at < 0 || !position || written.length !== 2) return undefined
  const offset = (position.start.offset ?? 0) + (written[0]?.length ?? 0)
  return [
    { type: 'text', value: value.slice(0, at), position: { ...position, end: { ...position.start, offset } } },
    { type: 'text', value: value.slice(at + 2), position: { ...position, start: { ...position.start, offset: offset + 2 } } },
  ]
}

/** Returns the parent's new children. */
export function withoutUnpairedBold({ type, children: nodes }: Parent, source: string): RootContent[] {
  const [opens, dropped] = type === 'heading' ? [openingInHeading, closingInHeading] : [opening, closing]
  const done: RootContent[] = []
  let bold: PhrasingContent[] | undefined
  for (const [at, node] of nodes.entries()) {
    const isMarked = node.type === 'text' && node.value.includes('**')
    const opened = isMarked ? splitAt(node, opens, source, nodes[at + 1]) : undefined
    const halves = opened ?? (isMarked ? splitAt(node, dropped, source, undefined) : undefined)
    const [start, end] = [opened?.[1].position?.start, nodes.at(-1)?.position?.end]
    if (opened && !bold) {
      bold = [opened[1]]
      done.push(opened[0], { type: 'strong', children: bold, position: start && end && { start, end } })
    } else ((bold as RootContent[] | undefined) ?? done).push(...(halves ?? [node]))
  }
  return done
}
