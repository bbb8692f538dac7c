/** Handlers for `contract/api/library/bulk.ts`. Each step of a call is one transaction, so a conversation is changed whole or not at all. */
import type { OpenAccount } from '../../base/accounts.ts'
import type { bulk } from '../../contract/api/library/bulk.ts'
import type { ApiToken } from '../../contract/api/tokens.ts'
import { VivimError } from '../../contract/errors.ts'
import { type ConversationId, type Did, fromBase32 } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { isOpen, type ScopeOf } from '../../contract/scope.ts'
import type { Change } from '../../log/append.ts'
import { splitWorkQuery } from '../../text/tools/work.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import {
  deleteConversations,
  foldedTag,
  type Library,
  matchingIdsQuery,
  type ScopedAccount,
  scoped,
  shownAmong,
  shownAt,
  summaryOf,
  tagsOfMany,
  type VisibleConversation,
} from '../conversations/index.ts'
import type { SelectInput } from '../search/index.ts'

export interface BulkDeps {
  library: Library
  accountOf(did: Did): OpenAccount
  append(account: number, changes: readonly Change[]): Promise<unknown>
  select(account: OpenAccount, input: SelectInput, signal: AbortSignal): Promise<number[]>
  scopeOf: ScopeOf
  tokensOf(account: Did): Promise<readonly ApiToken[]>
}

const PER_STEP = 250

export function bulkHandlers({ library, accountOf, append, select, scopeOf, tokensOf }: BulkDeps): Handlers<typeof bulk> {
  /** `change` returns those that it changed. */
  async function inSteps(
    account: ScopedAccount,
    ids: readonly ConversationId[],
    change: (some: VisibleConversation[]) => Promise<VisibleConversation[]>,
  ) {
    let missing = 0
    const done = await mapInSteps([...new Set(ids)], PER_STEP, async (some) => {
      const existing = await shownAmong(library, account, some)
      missing += some.length - existing.length
      return (await change(existing)).map(({ id, row }) => ({ id, local: row.id }))
    })
    return { changed: done.map(({ id }) => id), locals: done.map(({ local }) => local), missing }
  }

  /** For each token that is limited to `tag`, whether the tag would open a conversation to it. */
  async function gainsBy(account: Did, tag: string) {
    const limited = (await tokensOf(account)).filter(({ tags }) => tags.map(foldedTag).includes(foldedTag(tag)))
    return await Array.fromAsync(limited, async ({ id, name, reads, projects, tags }) => {
      const [before, tagged] = [
        await scopeOf(account, { reads, projects, tags })(),
        await scopeOf(account, { reads, projects })(),
      ]
      return { id, name, gains: (local: number): boolean => isOpen(tagged, local) && !isOpen(before, local) }
    })
  }

  async function isFolded(account: ScopedAccount, shown: VisibleConversation): Promise<boolean> {
    if (shown.row.starred || !(await library.labels.isMinor(shown))) return false
    const own = await tagsOfMany(library, account, [shown.row.id])
    return summaryOf(shown, own.get(shown.row.id) ?? []).tags.length === 0
  }

  return {
    async 'conversations.select'({ q, kind, role, folded, ...filters }, call) {
      if (q && splitWorkQuery(q).conditions.length > 0)
        throw new VivimError('bad-request', 'A search with file: or commit: cannot be selected as a whole.')
      const account = scoped(accountOf, call)
      async function listed(): Promise<number[]> {
        const query = await matchingIdsQuery(library.facets, account, {
          ...filters,
          import: filters.import && fromBase32(filters.import),
        })
        return (await library.reader.all<{ id: number }>(query.sql, query.parameters)).map(({ id }) => id)
      }
      const locals = q ? await select(accountOf(call.account), { q, kind, role, ...filters }, call.signal) : await listed()
      const grouping = await library.grouping(account.id)
      const items = await mapInSteps(locals, PER_STEP, async (some) => {
        call.signal.throwIfAborted()
        const kept = []
        for (const shown of await shownAt(library, account, some)) {
          const { id, row } = shown
          if (folded === false && (await isFolded(account, shown))) continue
          kept.push({ id, archived: row.archived === 1, private: grouping.of(row.id).private, time: row.updated })
        }
        return kept
      })
      return { items: items.sort((a, b) => b.time - a.time).map(({ time: _, ...item }) => item), next: null }
    },

    async 'conversations.tag'({ conversations, tag: typed, on, preview }, call) {
      const [account, tag] = [scoped(accountOf, call), typed.toWellFormed()]
      const tokens = on && call.capabilities.includes('admin') ? await gainsBy(call.account, tag) : []
      const { locals, ...outcome } = await inSteps(account, conversations, async (some) => {
        const tags = await tagsOfMany(
          library,
          account,
          some.map(({ row }) => row.id),
        )
        const others = some.filter(({ row }) => (tags.get(row.id) ?? []).map(foldedTag).includes(foldedTag(tag)) !== on)
        const parts = others.map(({ head, row: { incarnation } }) => ({
          target: { conversation: head.id, ...(incarnation > 0 && { incarnation }) },
          tag,
          on,
        }))
        if (!preview && parts.length > 0) await append(account.id, [{ type: 'library.tagged', parts }])
        return others
      })
      const widened = tokens.map(({ id, name, gains }) => ({ id, name, conversations: locals.filter(gains).length }))
      return { ...outcome, widened: widened.filter((token) => token.conversations > 0) }
    },

    async 'conversations.archive'({ conversations, archived }, call) {
      const account = scoped(accountOf, call)
      const { changed, missing } = await inSteps(account, conversations, async (some) => {
        const others = some.filter(({ row }) => row.archived !== Number(archived))
        const parts = others.map(({ head, row }) => ({ conversation: head.id, incarnation: row.incarnation, archived }))
        if (parts.length > 0) await append(account.id, [{ type: 'library.conversation-edited', parts }])
        return others
      })
      return { changed, missing }
    },

    async 'conversations.delete-many'({ conversations }, call) {
      const [account, ids] = [scoped(accountOf, call), [...new Set(conversations)]]
      const changed = await mapInSteps(ids, PER_STEP, (some) =>
        deleteConversations({ library, append }, account, () => shownAmong(library, account, some)),
      )
      return { changed, missing: ids.length - changed.length }
    },
  }
}
