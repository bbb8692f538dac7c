/** Builds the `conversations.get` response. */

import type { conversations } from '../../../contract/api/library/conversations.ts'
import { type ConversationId, type ImportId, toBase32 } from '../../../contract/ids.ts'
import type { Output } from '../../../contract/method.ts'
import { tagsOf } from '../facets/tag-reads.ts'
import type { ScopedAccount } from '../reading/scoped.ts'
import { ownImport } from '../snippets.ts'
import { contributingImports } from '../store/visibility.ts'
import type { Library } from './read.ts'
import { NONE } from './tree-index.ts'
import { idOfEntry, summaryOf } from './views.ts'

/** Maximum branch leaves returned, newest first. */
const LEAVES = 200

/** Error: `not-found`. */
export async function detailOf(
  library: Library,
  account: ScopedAccount,
  id: ConversationId,
): Promise<Output<(typeof conversations)['conversations.get']>> {
  const tree = await library.indexed(await library.find(account, id))
  const { head, index } = tree
  const path = index.path()
  const active = index.find(path.entry(path.length - 1)?.id ?? '')
  const ordered = active === NONE ? [] : [active, ...index.leaves().filter((node) => node !== active)]
  const extra = await library.extra(tree)
  const imports = await contributingImports(library.reader, account.id, tree.row.id)
  return {
    ...summaryOf(tree, await tagsOf(library, account, tree.row.id)),
    ...(await library.grouping(account.id)).of(tree.row.id),
    key: head.key,
    kind: head.registers.kind?.[0] ?? null,
    incarnation: tree.row.incarnation,
    ...(extra ? { extra } : {}),
    imports: imports.map((one) => toBase32(one) as ImportId).filter((one) => one !== (ownImport(tree.source, head.key) ?? id)),
    leaves: ordered.slice(0, LEAVES).map((node) => {
      const entry = index.records.entry(node)
      // The selected message may have replies. Its branch then runs on to the newest of them.
      const messages = index.children(node).length > 0 ? index.path(node).length : index.depth(node)
      return { message: idOfEntry(id, entry.id), time: entry.time ?? null, messages }
    }),
    leavesTotal: ordered.length,
    edited: {
      title: head.edits.title?.value != null,
      archived: head.edits.archived?.value != null,
      starred: head.edits.starred?.value != null,
    },
  }
}
