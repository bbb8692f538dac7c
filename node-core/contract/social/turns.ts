/** Counts messages and turns. A turn is a prompt with everything up to the next prompt. */
import { isSummaryUnit } from '../../text/tools/shared-summary.ts'
import { isPartHeading } from './parts.ts'
import type { PostExtent, PostUnit } from './post.ts'

export const isPrompt = ({ first, role, step }: PostUnit): boolean => first === true && role === 'user' && !step

/**
 * Units before the first prompt, such as the rest of an answer, count as one turn.
 * A summary does not count, and a heading belongs to its part's first turn.
 */
export const countTurns = (units: readonly PostUnit[]): number =>
  units
    .filter((unit) => !isSummaryUnit(unit))
    .filter((unit, at, all) => at === 0 || (isPrompt(unit) && !isPartHeading(all[at - 1] ?? unit))).length

const unsaidKinds: readonly PostUnit['kind'][] = ['reasoning', 'tool-call', 'tool-result', 'unknown']
/** Whether the person or the assistant said this to the other. */
export const isSaid = (unit: PostUnit): boolean =>
  (unit.role === 'user' || unit.role === 'assistant') && !unit.step && !unsaidKinds.includes(unit.kind) && !isSummaryUnit(unit)

/** For each message in which something was said, the indexes of those units. */
export function saidMessages(units: readonly PostUnit[]): number[][] {
  const messages: number[][] = []
  for (const [index, unit] of units.entries()) {
    if (unit.first || unit.role !== units[index - 1]?.role) messages.push([])
    if (isSaid(unit)) messages.at(-1)?.push(index)
  }
  return messages.filter(({ length }) => length > 0)
}

/** As in the library, a message that only writes a document is part of the answer that follows it. */
export const countMessages = (units: readonly PostUnit[]): number =>
  saidMessages(units).filter(
    (indexes, at, all) =>
      indexes.some((index) => units[index]?.kind !== 'artifact') || units[all[at + 1]?.[0] ?? -1]?.role !== 'assistant',
  ).length - units.filter(isPartHeading).length

export const extentOf = (units: readonly PostUnit[]): PostExtent => ({
  units: units.length,
  turns: countTurns(units),
  messages: countMessages(units),
})
