/** The interface of sessions' summaries for other features. */

export type { AssistantLimits } from './assistant-limits.ts'
export { isTrivial } from './facts.ts'
export type { OpenSession } from './open-session.ts'
export { pathInProject } from './paths.ts'
export type { CertainCredentials } from './read-credentials.ts'
export type { FindSession, SessionSource, SessionState } from './session-source.ts'
export type { Sessions } from './sessions.ts'
export { type Summary, summarize } from './summary.ts'
export { readTurn, type TurnMessage } from './turn.ts'
export type { WholeConversation } from './whole-conversation.ts'
