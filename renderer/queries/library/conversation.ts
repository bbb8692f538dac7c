import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import type { ConversationId, MessageId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { usePages } from '../api.ts'

export type Conversation = Output<(typeof conversations)['conversations.get']>
export type OutlineEntry = Output<(typeof conversations)['conversations.outline']>['items'][number]

/** The questions and headings of one path. */
export const useOutline = (conversation: ConversationId, leaf: MessageId | undefined) =>
  usePages(conversations['conversations.outline'], { conversation, leaf })
