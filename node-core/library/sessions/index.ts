/** The interface of sessions' facts for other features. */
export type { SessionFacts } from './facts.ts'
export type { FindSession, SessionSource, SessionState } from './session-source.ts'
export type { Sessions } from './sessions.ts'
