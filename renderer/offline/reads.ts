/** Serves read requests from the offline cache. Other methods need the node. */

import type { z } from 'zod'
import { accounts } from '../../node-core/contract/api/account.ts'
import { bulk } from '../../node-core/contract/api/library/bulk.ts'
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { imports } from '../../node-core/contract/api/library/imports.ts'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { search } from '../../node-core/contract/api/library/search.ts'
import { people } from '../../node-core/contract/api/social/people.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId, MessageId } from '../../node-core/contract/ids.ts'
import type { Method, Output } from '../../node-core/contract/method.ts'
import { type Note, type OfflineCache, type Path, standaloneKey } from './cache.ts'
import { cursorFor, facetsOf, listCached, matchesFilters, offsetIn } from './listing.ts'
import { createOfflineSearch, type Hit, type SearchInput } from './search.ts'

/** An offline handler. Throws `not-found` as the node would, or `unavailable` on a cache miss. */
export type OfflineHandler = (input: unknown, signal?: AbortSignal) => Promise<unknown>

/** Account-wide responses cached verbatim, by method. Lists cache only their first page. */
export const cachedVerbatim: ReadonlyMap<Method, string> = new Map<Method, string>([
  [accounts['account.get'], 'account'],
  [accounts['status.get'], 'status'],
  [people['profile.get'], 'profile'],
  [imports['imports.list'], 'imports'],
])

export const notCached = (): VivimError => new VivimError('unavailable', 'That is not held here.')

/** Builds the offline read handlers. */
export function createReadHandlers(
  held: OfflineCache,
  searchSocial: (input: SearchInput) => Promise<Hit[]> = async () => [],
): ReadonlyMap<Method, OfflineHandler> {
  const answers = new Map<Method, OfflineHandler>()
  const add = <M extends Method>(method: M, answer: (input: z.output<M['input']>, signal?: AbortSignal) => Promise<Output<M>>) =>
    answers.set(method, async (input, signal) => await answer(method.input.parse(input) as z.output<M['input']>, signal))

  const headOf = async (conversation: ConversationId) => {
    const head = await held.part(conversation, 'head')
    if (!head) throw notCached()
    return head
  }
  add(conversations['conversations.list'], async (input) => listCached(await held.heads(), input))
  add(bulk['conversations.select'], async ({ q, ...filters }) => {
    // Only the node knows every conversation that has some words.
    if (q) throw notCached()
    const heads = (await held.heads()).filter((head) => head.kind === null && matchesFilters(head, filters))
    return { items: heads.map((head) => ({ id: head.id, archived: head.archived, private: head.private })), next: null }
  })
  add(conversations['conversations.get'], ({ conversation }) => headOf(conversation))
  add(conversations['facets.get'], async () => facetsOf(await held.heads()))
  add(conversations['conversations.units'], async (input) => {
    const path = await held.part(input.conversation, 'path')
    if (!path || !containsMessage(path, input.leaf)) throw notCached()
    return unitsOf(path, input)
  })
  add(conversations['conversations.outline'], async ({ conversation, leaf }) => {
    const [path, items] = await Promise.all([held.part(conversation, 'path'), held.part(conversation, 'outline')])
    if (!path || !items || !containsMessage(path, leaf)) throw notCached()
    return { items: [...items], next: null }
  })
  add(conversations['units.get'], async ({ unit }) => {
    const path = await held.part(conversationOf(unit), 'path')
    const found = path?.units.find(({ id }) => id === unit)
    if (!found) throw notCached()
    return found
  })
  add(notes['notes.get'], async ({ note }) => {
    const found = (await allNotes(held)).find(({ id }) => id === note)
    if (!found) throw notCached()
    return found
  })
  add(notes['notes.list'], async ({ target, alone: single, cursor, limit }) => {
    const all = target ? await notesOn(held, target) : (await allNotes(held)).filter((note) => !single || !note.target)
    const from = offsetIn(cursor)
    return { items: all.slice(from, from + limit), next: from + limit < all.length ? cursorFor(from + limit) : null }
  })
  add(notes['tags.list'], async ({ target, within, tag, cursor, limit }) => {
    if (!target) throw notCached()
    const tags = await held.part(conversationOf(target), 'tags')
    if (!tags) throw notCached()
    const all = tags.filter(
      (one) =>
        (one.target === target || (within === true && one.target.startsWith(`${target}-`))) &&
        (tag === undefined || one.tag.toLowerCase() === tag.toLowerCase()),
    )
    const from = offsetIn(cursor)
    return { items: all.slice(from, from + limit), next: from + limit < all.length ? cursorFor(from + limit) : null }
  })
  add(search['search.find'], createOfflineSearch(held, searchSocial))
  for (const [method, name] of cachedVerbatim)
    answers.set(method, async (input) => {
      const kept = method.output.safeParse(await held.global(name))
      if (!kept.success || !isFirstPage(input)) throw notCached()
      return kept.data
    })
  return answers
}

/** Whether the input has no cursor. */
export const isFirstPage = (input: unknown): boolean =>
  typeof input !== 'object' || input === null || Reflect.get(input, 'cursor') === undefined

/** Extracts the conversation id from a message or unit id. */
export const conversationOf = (id: string): ConversationId => id.slice(0, 26) as ConversationId

async function notesOn(held: OfflineCache, target: string): Promise<Note[]> {
  const all = await held.part(conversationOf(target), 'notes')
  if (!all) throw notCached()
  return all.filter((note) => note.target === target || note.target?.startsWith(`${target}-`) === true)
}

async function allNotes(held: OfflineCache): Promise<Note[]> {
  const holders = [standaloneKey, ...(await held.rows()).map(({ id }) => id)] as const
  const all = await Promise.all(holders.map((holder) => held.part(holder, 'notes')))
  return all.flatMap((notes) => notes ?? []).sort((a, b) => b.updated - a.updated)
}

const containsMessage = ({ leaf, units }: Path, wanted: MessageId | undefined): boolean =>
  wanted === undefined || wanted === leaf || units.some(({ message }) => message === wanted)

type UnitsMethod = (typeof conversations)['conversations.units']

/** One page of a path. Error: `not-found` if the path does not contain `start`. */
function unitsOf({ leaf, units }: Path, input: z.output<UnitsMethod['input']>): Output<UnitsMethod> {
  const { cursor, start, at, limit } = input
  const from = cursor ? offsetIn(cursor) : start ? findUnitIndex(units, start) : (at ?? 0)
  const to = from + limit
  return {
    items: units.slice(from, to),
    next: to < units.length ? cursorFor(to) : null,
    previous: from > 0 ? cursorFor(Math.max(0, from - limit)) : null,
    leaf,
    total: units.length,
    offset: from,
  }
}

function findUnitIndex(units: Path['units'], start: string): number {
  const at = units.findIndex(({ id, message }) => id === start || message === start)
  if (at < 0) throw new VivimError('not-found')
  return at
}
