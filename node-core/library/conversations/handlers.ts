/** Handlers for `contract/api/library/conversations.ts`. */

import type { conversations } from '../../contract/api/library/conversations.ts'
import { VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, fromBase32, type MessageId, splitMessageId, splitUnitId } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { Change } from '../../log/append.ts'
import { deleteConversations } from './deletion/deletion.ts'
import { facetCounts } from './facets/facet-counts.ts'
import { tagsOfMany } from './facets/tag-reads.ts'
import { detailOf } from './reading/detail.ts'
import { cursorOf, listQuery } from './reading/list.ts'
import { atMessage, leafOf } from './reading/pages.ts'
import { pathHandlers } from './reading/path-handlers.ts'
import { cursorAt, pathOf, positionOfCursor } from './reading/paths.ts'
import type { AccountRef, IndexedConversation, Library } from './reading/read.ts'
import { type ScopedAccount, scoped } from './reading/scoped.ts'
import { idOfEntry, messageView, type Summary, siblingsOf, summaryOf, unitView } from './reading/views.ts'
import type { StoredRow } from './store/load.ts'
import { unitsOf } from './text/units.ts'

export interface LibraryHandlerDeps {
  library: Library
  accountOf(did: Did): AccountRef
  append(account: number, changes: readonly Change[]): Promise<unknown>
  /** Increases with every commit. Used to invalidate caches. */
  generation(): number
  /** Size of the response cache, in bytes. */
  pageBytes: number
}

export function libraryHandlers({
  library,
  accountOf,
  append,
  generation,
  pageBytes,
}: LibraryHandlerDeps): Handlers<typeof conversations> {
  const { reader } = library
  const treeOf = async (account: ScopedAccount, id: ConversationId): Promise<IndexedConversation> =>
    library.indexed(await library.find(account, id))

  const detail = (account: ScopedAccount, id: ConversationId) => detailOf(library, account, id)
  const one = async (account: ScopedAccount, id: MessageId) => {
    const { conversation, message } = splitMessageId(id)
    const tree = await treeOf(account, conversation)
    return { tree, ...(await library.message(tree, message.toHex())) }
  }

  return {
    async 'conversations.list'({ cursor, limit, order, import: importId, ...filters }, call) {
      const account = scoped(accountOf, call)
      const query = await listQuery(
        library.facets,
        account,
        { ...filters, import: importId && fromBase32(importId) },
        order,
        cursor,
        limit,
      )
      const rows = await reader.all<StoredRow>(query.sql, query.parameters)
      const page = rows.slice(0, limit)
      const tags = await tagsOfMany(
        library,
        account,
        page.map((row) => row.id),
      )
      const last = page.at(-1)
      const grouping = await library.grouping(account.id)
      const items: Summary[] = []
      for (const row of page) {
        const shown = library.shownOf(account, row)
        const membership = grouping.of(row.id)
        if (!shown) continue
        const summary = summaryOf(await library.labels.titled(shown), tags.get(row.id) ?? [])
        items.push({ ...summary, ...membership, ...((await library.labels.isMinor(shown)) && { minor: true }) })
      }
      return { items, next: rows.length > limit && last ? cursorOf(last, order) : null }
    },
    'conversations.get': ({ conversation }, call) => detail(scoped(accountOf, call), conversation),
    async 'conversations.tree'({ conversation, cursor, limit }, call) {
      const tree = await treeOf(scoped(accountOf, call), conversation)
      const nodes = tree.index.preorder()
      const start = cursor ? positionOfCursor(nodes, cursor).at : 0
      return {
        items: nodes.slice(start, start + limit).map((entry) => ({
          id: idOfEntry(conversation, entry.id),
          parent: entry.parent === null ? null : idOfEntry(conversation, entry.parent),
          role: entry.role,
          time: entry.time ?? null,
          ...(entry.hidden ? { hidden: true } : {}),
          ...(entry.folded ? { folded: true } : {}),
          units: entry.units,
        })),
        next: cursorAt(nodes.entry(start + limit), 0),
        current: leafOf(conversation, tree.index.path()),
      }
    },
    async 'conversations.messages'({ conversation, leaf, cursor, limit, start }, call) {
      const tree = await treeOf(scoped(accountOf, call), conversation)
      const path = pathOf(tree, leaf && splitMessageId(leaf).message.toHex())
      const from = cursor ? positionOfCursor(path, cursor).at : start ? atMessage(path, start).at : 0
      const entries = path.slice(from, from + limit)
      const messages = await library.messagesAt(tree, entries)
      return {
        items: entries.flatMap((entry, n) => {
          const message = messages[n]
          return message ? [messageView(conversation, entry, message)] : []
        }),
        next: cursorAt(path.entry(from + limit), 0),
        previous: from === 0 ? null : cursorAt(path.entry(Math.max(0, from - limit)), 0),
        leaf: leafOf(conversation, path),
      }
    },
    ...pathHandlers({ library, accountOf, generation, pageBytes }),
    async 'conversations.edit'({ conversation, title, archived, starred }, call) {
      const account = scoped(accountOf, call)
      const { head, row } = await library.find(account, conversation)
      await append(account.id, [
        {
          type: 'library.conversation-edited',
          parts: [
            {
              conversation: head.id,
              incarnation: row.incarnation,
              ...(title !== undefined ? { title } : {}),
              ...(archived !== undefined ? { archived } : {}),
              ...(starred !== undefined ? { starred } : {}),
            },
          ],
        },
      ])
      return detail(account, conversation)
    },
    async 'conversations.delete'({ conversation }, call) {
      const account = scoped(accountOf, call)
      await deleteConversations({ library, append }, account, async () => [await library.find(account, conversation)])
      return {}
    },
    async 'messages.get'({ message: id }, call) {
      const { tree, entry, message } = await one(scoped(accountOf, call), id)
      return messageView(tree.id, entry, message)
    },
    async 'units.get'({ unit: id }, call) {
      const { message: messageId, index } = splitUnitId(id)
      const { tree, entry, message } = await one(scoped(accountOf, call), messageId)
      const found = unitsOf(message)[index]
      if (!found) throw new VivimError('not-found')
      return unitView(tree.id, entry, message, found, siblingsOf(tree, entry))
    },
    'facets.get': (_, call) => facetCounts(library, scoped(accountOf, call)),
  }
}
