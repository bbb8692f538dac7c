/** The inputs of the home's list queries. `prefetchHome` needs these before the home's code is loaded. */
import { sources } from '../../../../node-core/contract/content.ts'
import { isAgentSession } from '../../../../node-core/contract/library/agent-sources.ts'

export const latestSessions = { source: sources.filter(isAgentSession), archived: false, limit: 30 }
export const latestChats = { source: sources.filter((source) => !isAgentSession(source)), archived: false, limit: 5 }
export const firstStars = 3
