/** The sync feature's interface for other features. */
export type { ClockTrouble } from './clocks.ts'
