import type { ConversationId, Did } from '../../../contract/ids.ts'
import type { ReadNames } from '../../../library/redaction/index.ts'
import type { WholeConversation } from '../../../library/sessions/index.ts'
import type { StoreServices } from '../store/services.ts'
import type { AccountCall, LibraryReads } from './select.ts'

/** The services that turn the library into a share's content. None of them can send. */
export interface ContentServices extends Pick<StoreServices, 'closedSources' | 'context' | 'openPackage' | 'people' | 'posts'> {
  library: LibraryReads
  readNames: ReadNames
  /** The user's login name, and their names and email addresses outside VIVIM. */
  identityOf(account: Did): Promise<{ login: string | undefined; names: string[] }>
  /** Repairs the conversations of these items now, if an earlier release stored them and their turn has not come. */
  repairSessions(account: Did, items?: readonly string[]): Promise<void>
  /** Error: `not-found`. */
  conversationOf(call: AccountCall, conversation: ConversationId): Promise<WholeConversation>
}
