/** Cached handlers for the units and outline along one conversation path. */

import type { conversations } from '../../../contract/api/library/conversations.ts'
import type { ConversationId, Did } from '../../../contract/ids.ts'
import { splitMessageId } from '../../../contract/ids.ts'
import type { Encoded, Handlers } from '../../../contract/method.ts'
import { type ScopedAccount, scoped } from '../reading/scoped.ts'
import { outlineOf } from './outline.ts'
import { createPageCache } from './page-cache.ts'
import { atUnit, leafOf, unitsBetween, versionsFrom } from './pages.ts'
import { cursorAt, endOf, isFirst, move, pathOf, positionOfCursor, unitsBefore } from './paths.ts'
import type { AccountRef, IndexedConversation, Library } from './read.ts'

export interface PathHandlerDeps {
  library: Library
  accountOf(did: Did): AccountRef
  /** Increases with every commit. Used to invalidate caches. */
  generation(): number
  /** Size of the response cache, in bytes. */
  pageBytes: number
}

const beginning = { at: 0, unit: 0 }

export function pathHandlers({
  library,
  accountOf,
  generation,
  pageBytes,
}: PathHandlerDeps): Pick<Handlers<typeof conversations>, 'conversations.units' | 'conversations.outline'> {
  const pages = createPageCache(pageBytes)

  /** Returns the cached page if the conversation is unchanged, or builds it with `make`. */
  async function kept(
    account: ScopedAccount,
    conversation: ConversationId,
    name: string,
    make: (tree: IndexedConversation) => Promise<object>,
  ): Promise<Encoded> {
    const key = `${account.id}/${conversation}/${name}`
    const now = generation()
    const known = pages.get(key)
    if (known?.about.generation === now && (await account.scope()).isWhole) return known.body
    const shown = await library.find(account, conversation)
    const { version } = shown.row
    // Commits to other conversations do not invalidate the page.
    if (known?.about.version === version) {
      known.about.generation = now
      return known.body
    }
    const text = JSON.stringify(await make(await library.indexed(shown)))
    return pages.set(key, { generation: now, version, etag: String(version) }, text).body
  }

  return {
    'conversations.units': ({ conversation, leaf, cursor, limit, start, at, document }, call) =>
      kept(
        scoped(accountOf, call),
        conversation,
        `${leaf ?? ''}/${cursor ?? ''}/${at ?? ''}/${start ?? ''}/${limit}/${JSON.stringify(document)}`,
        async (tree) => {
          const path = pathOf(tree, leaf && splitMessageId(leaf).message.toHex())
          const from = cursor
            ? positionOfCursor(path, cursor)
            : at !== undefined
              ? move(path, beginning, at)
              : start
                ? atUnit(path, start)
                : beginning
          const versions = document === undefined ? undefined : await versionsFrom(library, tree, path, from, document, limit)
          const to = versions?.to ?? move(path, from, limit)
          const before = move(path, from, -limit)
          return {
            items: versions?.items ?? (await unitsBetween(library, tree, path, from, to)),
            next: cursorAt(path.entry(to.at), to.unit),
            previous: versions || isFirst(from) ? null : cursorAt(path.entry(before.at), before.unit),
            leaf: leafOf(conversation, path),
            total: unitsBefore(path, endOf(path)),
            offset: unitsBefore(path, from),
          }
        },
      ),
    'conversations.outline': ({ conversation, leaf, cursor, limit }, call) =>
      kept(scoped(accountOf, call), conversation, `outline/${leaf ?? ''}/${cursor ?? ''}/${limit}`, async (tree) => {
        const path = pathOf(tree, leaf && splitMessageId(leaf).message.toHex())
        return outlineOf(library, tree, path, cursor ? positionOfCursor(path, cursor) : beginning, limit)
      }),
  }
}
