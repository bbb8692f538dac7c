import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { requiredContext } from '../../app/required-context.ts'

/** The id of the open conversation. */
export const [ReaderConversationProvider, useReaderConversation] = requiredContext<ConversationId>('conversation')
