/** The handler for `contract/api/library/copies.ts`. It reads through the handlers of the single parts. */
import { hash } from 'node:crypto'
import type { conversations } from '../../contract/api/library/conversations.ts'
import type { ConversationCopy, copies } from '../../contract/api/library/copies.ts'
import type { notes } from '../../contract/api/library/notes.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { ConversationId, Cursor } from '../../contract/ids.ts'
import { type Call, decoded, type Encoded, type Handlers, type Output } from '../../contract/method.ts'

type Copies = (typeof copies)['conversations.copies']
type Reads = Pick<Handlers<typeof conversations>, 'conversations.get' | 'conversations.units' | 'conversations.outline'> &
  Pick<Handlers<typeof notes>, 'notes.list' | 'tags.list'>

/** In characters of JSON. A phone on a slow connection must get an answer within its timeout. */
const MAX_ANSWER = 2_000_000
const limit = 200

export async function everyItem<Item>(
  read: (cursor: Cursor | undefined) => Promise<{ items: Item[]; next: Cursor | null } | Encoded>,
): Promise<Item[]> {
  const all: Item[] = []
  let cursor: Cursor | undefined
  do {
    const { items, next } = decoded(await read(cursor))
    all.push(...items)
    cursor = next ?? undefined
  } while (cursor)
  return all
}

export function copyHandlers(reads: Reads): Handlers<typeof copies> {
  async function pathOf(conversation: ConversationId, call: Call<Copies>) {
    const units: ConversationCopy['units'] = []
    for (let size = 0; ;) {
      const { items, next, leaf, total } = decoded(
        await reads['conversations.units']({ conversation, at: units.length, limit }, call),
      )
      units.push(...items)
      size += JSON.stringify(items).length
      if (next === null || items.length === 0 || size >= MAX_ANSWER) return { leaf, units, total }
    }
  }
  const copyOf = async (conversation: ConversationId, call: Call<Copies>): Promise<ConversationCopy> => ({
    head: decoded(await reads['conversations.get']({ conversation }, call)),
    ...(await pathOf(conversation, call)),
    outline: decoded(await reads['conversations.outline']({ conversation, limit: 2000 }, call)).items,
    notes: await everyItem(async (cursor) => reads['notes.list']({ target: conversation, cursor, limit }, call)),
    tags: await everyItem(async (cursor) => reads['tags.list']({ target: conversation, within: true, cursor, limit }, call)),
  })
  return {
    async 'conversations.copies'({ conversation: ids, known = [] }, call) {
      const answer: Output<Copies> = { items: [], done: 0 }
      let size = 0
      for (const id of ids) {
        call.signal.throwIfAborted()
        if (size >= MAX_ANSWER) break
        answer.done++
        const copy = await copyOf(id, call).catch(ignoreErrors('not-found'))
        if (!copy) continue
        const text = JSON.stringify(copy)
        const version = copy.units.length === copy.total ? hash('sha256', text, 'base64url').slice(0, 16) : undefined
        const isKnown = version !== undefined && known.includes(version)
        answer.items.push({ id, version, copy: isKnown ? undefined : copy })
        if (!isKnown) size += text.length
      }
      return answer
    },
  }
}
