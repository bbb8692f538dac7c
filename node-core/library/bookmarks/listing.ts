/** Lists things that refer to conversations, which may have been deleted since. */

import type { Source } from '../../contract/content.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { ConversationId, Cursor } from '../../contract/ids.ts'
import { filteredPage } from '../../util/filtered-page.ts'
import type { VisibleConversation } from '../conversations/index.ts'

interface Paging {
  cursor?: Cursor | undefined
  limit: number
}

export const aboutOf = ({
  id,
  head,
  source,
}: VisibleConversation): { conversation: ConversationId; title: string | null; source: Source } => ({
  conversation: id,
  title: head.title,
  source,
})

/** Fills a page with views, and skips each item whose view fails with `not-found`. */
export const pageOfExisting = <Stored, View>(
  paging: Paging,
  list: (paging: Paging) => Promise<{ items: Stored[]; next: string | null }>,
  viewOf: (stored: Stored) => Promise<View>,
): Promise<{ items: View[]; next: Cursor | null }> =>
  filteredPage(paging, list, (stored) => viewOf(stored).catch(ignoreErrors('not-found')))
