import type { z } from 'zod'
import type { conversationSummary } from '../../../node-core/contract/api/library/conversations.ts'
import { isAgentSession } from '../../../node-core/contract/library/agent-sources.ts'
import type { Text } from '../../app/language/language.tsx'

type Counts = Pick<z.output<typeof conversationSummary>, 'source' | 'messages' | 'branches' | 'hidden'>

/** Like a post's length, it leaves out other branches and hidden messages. A list cannot tell a session's steps from its messages. */
export const conversationLength = ({ source, messages, branches, hidden = 0 }: Counts, text: Text): string =>
  text(isAgentSession(source) ? 'library.messages.steps' : 'library.messages', {
    // A hidden message on another branch is in both counts.
    count: Math.max(Math.min(messages, 1), messages - branches - hidden),
  })
