/** The sync feature's interface for other features. */
export type { ClockProblem } from './clocks.ts'
