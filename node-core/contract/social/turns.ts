/** Counts turns. A turn is a prompt with everything up to the next prompt. */
import { isSummaryUnit } from '../../text/tools/shared-summary.ts'
import type { PostExtent, PostUnit } from './post.ts'

const isPrompt = ({ first, role, step }: PostUnit): boolean => first === true && role === 'user' && !step

/** Units before the first prompt, such as the rest of an answer, count as one turn. A summary is none. */
export const countTurns = (units: readonly PostUnit[]): number =>
  units.filter((unit) => !isSummaryUnit(unit)).filter((unit, at) => at === 0 || isPrompt(unit)).length

export const extentOf = (units: readonly PostUnit[]): PostExtent => ({ units: units.length, turns: countTurns(units) })
