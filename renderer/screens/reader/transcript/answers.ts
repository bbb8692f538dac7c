/** An answer is all that is said between two prompts, in however many messages. */
import type { Unit } from '../../../queries/library/units.ts'

const steps: ReadonlySet<Unit['kind']> = new Set(['reasoning', 'tool-call', 'tool-result', 'unknown'])

/** False for tool steps, reasoning, and folded or hidden messages. `head` is the message's first unit. */
export const isSaid = (unit: Unit, head: Unit): boolean => !(head.hidden || head.folded || unit.recalled || steps.has(unit.kind))

/** A tool can give part of an answer, such as a generated picture. */
export const isAnswer = ({ role }: Unit): boolean => role === 'assistant' || role === 'tool'
