/** Parsing is most of the cost of showing a unit, so the page keeps the trees and makes the next ones while it is idle. */
import { parseMarkdown } from '../../../../node-core/view/markdown/parse.ts'
import type { Unit } from '../../../../node-core/view/unit.ts'
import { recentMap } from '../../../app/recent-map.ts'

const trees = recentMap<ReturnType<typeof parseMarkdown>>(400)
/** Longer text is neither kept nor parsed ahead, which bounds the memory and each idle task. */
const longestKept = 4000
const maxWaiting = 120
const markdownKinds: ReadonlySet<Unit['kind']> = new Set(['prose', 'heading', 'list', 'table', 'quote'])

export const parseOnce: typeof parseMarkdown = (text, definitions, longest) => {
  if (definitions || text.length > longestKept) return parseMarkdown(text, definitions, longest)
  const tree = trees.get(text) ?? parseMarkdown(text, '', longest)
  trees.set(text, tree)
  return tree
}

let waiting: string[] = []

/** The units of the latest call come first. */
export function parseAhead(units: readonly Unit[]): void {
  if (typeof requestIdleCallback === 'undefined') return
  const texts = units.flatMap(({ kind, text }) =>
    markdownKinds.has(kind) && text.length <= longestKept && !trees.has(text) ? text : [],
  )
  if (waiting.length === 0 && texts.length > 0) requestIdleCallback(work)
  waiting = [...texts, ...waiting].slice(0, maxWaiting)
}

function work(idle: IdleDeadline): void {
  // An idle period can last 50 ms, which is too long for a press to wait.
  const until = Math.max(1, idle.timeRemaining() - 4)
  do parseOnce(waiting.shift() ?? '')
  while (waiting.length > 0 && idle.timeRemaining() > until)
  if (waiting.length > 0) requestIdleCallback(work)
}
