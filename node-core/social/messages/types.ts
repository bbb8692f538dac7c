/** What chats offer to later features. */
import type { Did } from '../../contract/ids.ts'
import type { StoredMessage } from './collections.ts'

export interface ChatMessages {
  /** A message of an accepted chat, unless it is deleted. */
  message(account: Did, id: string): Promise<StoredMessage | undefined>
  /** Calls `listener` with the id of each message or change that others add to an accepted chat. It must not throw. */
  onMessage(listener: (account: Did, id: string) => void): void
}
