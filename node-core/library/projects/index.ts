/** The interface of projects for other features. */
export type { Groups } from './group.ts'
export { findProject, isSession } from './scopes.ts'
