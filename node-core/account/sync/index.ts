/** The sync feature's interface for other features. */
export type { ClockProblem } from './clocks.ts'
export { merkleRoot } from './merkle.ts'
export { readLogSnapshot, readMissingEvents } from './read.ts'
