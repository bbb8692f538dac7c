/** The imports feature's interface for other features. */
export type { ImportJobs } from './jobs.ts'
