/** Shared content in the form that the reader shows. A unit keeps its index, by which replies and the highlight name it. */

import type { MessageId, UnitId } from '../../../../node-core/contract/ids.ts'
import { headingLine, isPartHeading } from '../../../../node-core/contract/social/parts.ts'
import type { Highlight, PostContent, PostUnit } from '../../../../node-core/contract/social/post.ts'
import { headingOf, oneLine } from '../../../../node-core/text/outline-text.ts'
import { isSummaryUnit } from '../../../../node-core/text/tools/shared-summary.ts'
import { isTool } from '../../../../node-core/text/tools/steps.ts'
import type { Unit } from '../../../queries/library/units.ts'
import { searchedPattern } from '../find/find.ts'
import type { Heading } from '../outline.tsx'

/** Tools work within the assistant's answer. A part's heading is not a prompt, and stands between the speakers. */
const roleOf = (unit: PostUnit): Unit['role'] =>
  isPartHeading(unit) ? 'system' : unit.role === 'tool' || isTool(unit) ? 'assistant' : unit.role

/** `summary` is the speaker's name for a session's summary. */
export function readerUnits(id: string, { units, model }: PostContent, summary: string): Unit[] {
  let start = 0
  let writer = model
  return units.map((unit, index) => {
    const before = units[index - 1]
    const role = roleOf(unit)
    const first = !before || (unit.first === true && !isSummaryUnit(unit)) || role !== roleOf(before) || unit.step !== before.step
    if (first) start = index
    if (isPartHeading(unit)) writer = undefined
    else if (!unit.step) writer = unit.model ?? writer
    return {
      ...unit,
      id: `${id}-${start}-${index - start}` as UnitId,
      message: `${id}-${start}` as MessageId,
      part: 0,
      role,
      first,
      model: role === 'assistant' ? writer : undefined,
      author: isSummaryUnit(unit) ? summary : undefined,
      folded: unit.step || unit.role === 'system',
    }
  })
}

/** The parts, if the post has any. Otherwise the questions, and the headings of the answers. */
export function outlineOf(units: readonly Unit[]): Heading[] {
  const parts = units.flatMap((unit, index): Heading | [] =>
    isPartHeading(unit) ? { index, kind: 'question', level: 0, text: oneLine(headingLine(unit)) } : [],
  )
  if (parts.length > 0) return parts
  let asked: MessageId | undefined
  return units.flatMap(({ role, kind, text, folded, message }, index): Heading | [] => {
    if (folded || message === asked || !text.trim()) return []
    if (role !== 'user') return kind === 'heading' ? { index, kind, ...headingOf(text) } : []
    asked = message
    return { index, kind: 'question', level: 0, text: oneLine(kind === 'heading' ? headingOf(text).text : text) }
  })
}

/** The unit that holds this offset of `textOf(content)`. The title and the comment have none. */
export function unitAtOffset({ title, comment, units }: PostContent, offset: number): number | undefined {
  let end = 0
  const part = [title, comment, ...units.map(({ text }) => text.trim())].findIndex((text) => {
    if (text) end += text.length + 2
    return offset < end
  })
  return part < 2 ? undefined : part - 2
}

/** Matches each line of a highlight in the rendered text, which has no fences, list numbers or link targets. */
export const patternOf = ({ text }: Highlight): string | undefined =>
  searchedPattern('', text.replace(/^ *(?:```.*|\d+[.)] )|\]\([^()\s]*\)/gm, '').split('\n'))
