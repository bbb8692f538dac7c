import type { z } from 'zod'
import type { conversationSummary } from '../../../node-core/contract/api/library/conversations.ts'
import { isAgentSession } from '../../../node-core/contract/library/agent-sources.ts'
import type { Text } from '../../app/language/language.tsx'

type Counts = Pick<z.output<typeof conversationSummary>, 'source' | 'messages' | 'branches' | 'length'>

/** A chat's length is that of its post. A list cannot tell a session's steps from its messages. */
export const conversationLength = ({ source, messages, branches, length }: Counts, text: Text): string =>
  isAgentSession(source)
    ? text('library.messages.steps', { count: messages - branches })
    : text('library.messages', { count: length || messages })
