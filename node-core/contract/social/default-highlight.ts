/** Picks a post's highlight if its author chose none: a session's outcome, or the substance of an answer. Pure. */
import { breakWithin } from '../../text/markdown-slice.ts'
import { quotableText } from '../../text/passages.ts'
import { summaryNames } from '../../text/tools/shared-summary.ts'
import type { HighlightRange, PostContent } from './post.ts'
import { isSaid } from './turns.ts'

export function defaultRange({ units }: PostContent): HighlightRange | undefined {
  const said = units.filter((unit) => isSaid(unit) && unit.text.trim())
  const found =
    units.find(({ name }) => name === summaryNames.outcome) ??
    said.find(({ role, text }) => role === 'assistant' && text.length > 150) ??
    said.find(({ role }) => role === 'assistant') ??
    said[0]
  if (!found) return undefined
  const unit = units.indexOf(found)
  return { unit, start: 0, lastUnit: unit, end: breakWithin(quotableText(found), 420) }
}
