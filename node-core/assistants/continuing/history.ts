/** A conversation of the library as history for another assistant. */

import type { Continuation } from '../../contract/api/library/agents.ts'
import type { ConversationId } from '../../contract/ids.ts'
import { sourceLine } from '../../contract/library/continuation.ts'
import { type HistoryMessage, historyOf, withoutAuthority } from '../../contract/library/history.ts'
import type { AssistantText, Checked } from '../../library/redaction/index.ts'

/** Error: `bad-request` without messages. */
export const continuationOf = (
  id: ConversationId,
  title: AssistantText,
  messages: readonly Checked<HistoryMessage>[],
  budget: number,
  whole = false,
): Continuation => ({
  id,
  title: withoutAuthority(title).replace(/\s+/g, ' ').slice(0, 200),
  ...historyOf(messages, budget, { heading: `${sourceLine(id)}\n`, whole }),
})
