/** The sync feature's interface for other features. */
export type { ClockProblem } from './clocks.ts'
export type { Connection } from './connections.ts'
export { merkleRoot } from './merkle.ts'
export type { NodeLink, NodeLinks } from './node-links.ts'
export { type PartialLog, recordsIn } from './partial-log.ts'
export { readLogSnapshot, readMissingEvents } from './read.ts'
