/** The interface of projects for other features. */
export { currentBranch } from './current-branch.ts'
export type { Group, Groups } from './group.ts'
export { findProject, isSession } from './scopes.ts'
