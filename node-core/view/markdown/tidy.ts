/** Completes a parsed tree in place: it restores masked text, pairs formatting tags, and sets display formulas apart. */
import type { Html, Nodes, Parent, PhrasingContent, RootContent, Table } from 'mdast'
import type {} from 'mdast-util-math'
import { inlineTags, listTags } from '../../text/markdown-spans.ts'
import { unmarked } from './citation-marks.ts'
import type { Masked } from './mask.ts'
import { withoutUnpairedBold } from './unpaired-bold.ts'

/** A pair of HTML tags without attributes. Its name is one of {@link inlineTags} or {@link listTags}. */
interface Tag extends Parent {
  type: 'tag'
  name: string
  children: PhrasingContent[]
}
declare module 'mdast' {
  interface Data {
    /** Set on a formula that has its own line. */
    display?: boolean
  }
  interface PhrasingContentMap {
    tag: Tag
  }
  interface RootContentMap {
    tag: Tag
  }
}

const inlineTag = new RegExp(`^<(/?)(${inlineTags})>$`, 'i')
const cellTag = new RegExp(`^<(/?)(${inlineTags}|${listTags})>$`, 'i')
const otherTag = new RegExp(`<(?!/?(?:${inlineTags})>|br ?/?>)[A-Za-z/!?]`, 'i')
/** More open tags than this stay text. */
const MAX_OPEN = 20

/** Whether every tag in the text is one that is formatted. */
export const hasOnlyInlineTags = (text: string): boolean => !otherTag.test(text)

function pairTags(nodes: readonly RootContent[], pattern: RegExp): RootContent[] {
  const paired: RootContent[] = []
  const open: { name: string; at: number; node: Html }[] = []
  for (const node of nodes) {
    const [, closes, name = ''] = (node.type === 'html' && pattern.exec(node.value.toLowerCase())) || []
    const opening = closes ? open.findLast((one) => one.name === name) : undefined
    if (opening) {
      open.length = open.indexOf(opening)
      // Only a paragraph, a heading or a cell has tags as separate nodes.
      const children = paired.splice(opening.at).slice(1) as PhrasingContent[]
      const [start, end] = [opening.node.position?.start, node.position?.end]
      paired.push({ type: 'tag', name, children, position: start && end && { start, end } })
      continue
    }
    if (node.type === 'html' && name && !closes && open.length < MAX_OPEN) open.push({ name, at: paired.length, node })
    paired.push(node)
  }
  return paired
}

export const isDisplayed = (node: Nodes | undefined): boolean => node?.type === 'inlineMath' && node.data?.display === true

/** A display formula has its own line, so the line breaks beside it would add empty ones. */
function withoutBreaksAtFormulas(nodes: readonly RootContent[]): RootContent[] {
  return nodes.filter((node, at) => {
    const [follows, precedes] = [isDisplayed(nodes[at - 1]), isDisplayed(nodes[at + 1])]
    if (node.type === 'text' && follows) node.value = node.value.replace(/^\r?\n/, '')
    if (node.type === 'text' && precedes) node.value = node.value.replace(/\r?\n$/, '')
    return node.type !== 'break' || !(follows || precedes)
  })
}

/** A citation after a row's last bar would be a cell without a column. */
function joinCitations({ children: [head, ...rows] }: Table): void {
  const columns = head?.children.length ?? 0
  const isCitation = (node: PhrasingContent): boolean =>
    node.type === 'text' ? !unmarked(node.value).trim() : node.type === 'link' && /^\[\d+\]$/.test(firstText(node.children))
  for (const { children: cells } of rows) {
    const surplus = cells.slice(columns).flatMap(({ children }) => children)
    if (!surplus.every(isCitation)) continue
    cells.splice(columns)
    cells.at(-1)?.children.push(...surplus)
  }
}
const firstText = ([first]: readonly PhrasingContent[]): string => (first?.type === 'text' ? first.value : '')

export function tidy(node: Nodes, masked: Masked): void {
  const fields = node as unknown as Record<string, unknown>
  for (const name of ['value', 'url', 'title', 'alt', 'lang', 'label']) {
    const value = fields[name]
    if (typeof value === 'string') fields[name] = masked.unmask(value)
  }
  if (!('children' in node)) return
  const parent: Parent = node
  parent.children = withoutUnpairedBold(parent, masked.text)
  for (const child of node.children) tidy(child, masked)
  if (node.type === 'table') joinCitations(node)
  if (node.type === 'root' || node.type === 'blockquote' || node.type === 'listItem' || node.type === 'footnoteDefinition')
    parent.children = parent.children.map((child) => {
      const [only, other] = child.type === 'paragraph' ? child.children : []
      return only?.type === 'inlineMath' && isDisplayed(only) && !other
        ? { type: 'math', value: only.value, position: only.position }
        : child
    })
  else parent.children = pairTags(withoutBreaksAtFormulas(parent.children), node.type === 'tableCell' ? cellTag : inlineTag)
}
