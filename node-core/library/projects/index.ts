/** The interface of projects for other features. */

export type { ClosedSources } from './closed.ts'
export { copyOriginals, copyPairs, recordOriginals } from './copies.ts'
export { currentBranch } from './current-branch.ts'
export { closedDownloads, uploaders } from './downloads.ts'
export { applyPrivacy, privateProjectKeys } from './exported.ts'
export { normalFolder } from './folders.ts'
export type { Groups } from './group.ts'
export type { Group } from './group-types.ts'
export { normalRemote } from './remotes.ts'
export { findProject, isSession } from './scopes.ts'
export { shownQuestions } from './views.ts'
