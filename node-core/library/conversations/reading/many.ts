/** Reads many conversations with one query. */
import type { ConversationId } from '../../../contract/ids.ts'
import { rowsAt } from '../store/load.ts'
import type { Library } from './read.ts'
import type { ScopedAccount } from './scoped.ts'
import type { VisibleConversation } from './visible.ts'

/** `locals` must be open to the caller. */
export const shownAt = async (
  library: Library,
  account: ScopedAccount,
  locals: readonly number[],
): Promise<VisibleConversation[]> =>
  (await rowsAt(library.reader, account.id, locals)).flatMap((row) => library.shownOf(account, row) ?? [])

/** Leaves out those that are missing, or closed to the caller. */
export const shownAmong = async (
  library: Library,
  account: ScopedAccount,
  ids: readonly ConversationId[],
): Promise<VisibleConversation[]> => shownAt(library, account, [...(await library.existing(account, ids)).values()])
