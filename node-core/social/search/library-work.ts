/** Answers `file:` and `commit:` for the library. The index names candidates, and their tool calls decide. */
import { setImmediate } from 'node:timers/promises'
import type { Api } from '../../contract/api/index.ts'
import { VivimError } from '../../contract/errors.ts'
import type { ConversationId, Cursor, MessageId } from '../../contract/ids.ts'
import { decoded, type Handler, type Handlers, type Output } from '../../contract/method.ts'
import { parseQuery, snippet } from '../../library/search/index.ts'
import type { RemoveCredentials } from '../../ports/search-results.ts'
import { findWork, splitWorkQuery, wordsOf } from '../../text/tools/work.ts'
import type { Hit } from './pages.ts'

type LibraryReads = Pick<Handlers<Api>, 'search.find' | 'conversations.units'>
type Find = Handler<Api['search.find']>
type Unit = Output<Api['conversations.units']>['items'][number]

/** Only the newest messages that name the file or the hash, and this many of their branches, are looked at. */
const MAX_MESSAGES = 2000
const MAX_BRANCHES = 200

export function withWorkConditions(library: LibraryReads, remove: RemoveCredentials): Find {
  async function branchOf(conversation: ConversationId, leaf: MessageId, call: Parameters<Find>[1]): Promise<Unit[]> {
    const units: Unit[] = []
    let cursor: Cursor | undefined
    do {
      await setImmediate(undefined, { signal: call.signal })
      const page = decoded(await library['conversations.units']({ conversation, leaf, cursor, limit: 200 }, call))
      units.push(...page.items)
      cursor = page.next ?? undefined
    } while (cursor)
    return units
  }

  return async (input, call) => {
    const { conditions, rest } = splitWorkQuery(input.q)
    const [first] = conditions
    if (!first) return await library['search.find'](input, call)
    const offset = Number(input.cursor ?? 0)
    if (!Number.isSafeInteger(offset) || offset < 0) throw new VivimError('bad-request', 'cursor: not valid for this list.')
    const search = async (more: Partial<typeof input>) =>
      decoded(
        await library['search.find']({ ...input, nearest: false, perConversation: false, cursor: undefined, ...more }, call),
      )
    const words = wordsOf(first)
    const hits = new Map<string, Hit>()
    const seen = new Set<string>()
    let branches = 0
    const isDone = (): boolean => hits.size > offset + input.limit || branches >= MAX_BRANCHES

    async function check(hit: Hit): Promise<void> {
      const { conversation, message } = hit
      if (!conversation || !message || hits.has(conversation.id) || seen.has(message) || isDone()) return
      branches++
      const units = await branchOf(conversation.id, message, call)
      for (const unit of units) seen.add(unit.message)
      const [work, ...others] = conditions.map((condition) => findWork(units, condition))
      if (!work || others.includes(undefined)) return
      if (rest && (await search({ q: rest, conversation: conversation.id, limit: 1 })).total === 0) return
      const [shown = ''] = input.withoutSecrets ? await remove([work.text]) : [work.text]
      const { text, marks } = snippet(shown, parseQuery(words))
      hits.set(conversation.id, { ...hit, message: work.unit.message, unit: work.unit.id, snippet: { text, marks } })
    }

    let cursor: Cursor | undefined
    for (let read = 0; read < MAX_MESSAGES && !isDone(); read += 100) {
      const page = await search({ q: words, prefix: false, order: 'newest', cursor, limit: 100 })
      for (const hit of page.items) await check(hit)
      if (!page.next) break
      cursor = page.next
    }
    const end = offset + input.limit
    return {
      items: [...hits.values()].slice(offset, end),
      next: hits.size > end ? (String(end) as Cursor) : null,
      total: hits.size,
    }
  }
}
