/** Fills the cache with starred, recently read and newest conversations, and then with older ones, within its size limit. */
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { type ConversationCopy, copies, MAX_COPIES } from '../../node-core/contract/api/library/copies.ts'
import { liveNotes } from '../../node-core/contract/api/library/live-notes.ts'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId, Cursor } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { listAll } from '../all-items.ts'
import { fromBase64url, toBase64url } from '../base64url.ts'
import type { Call, Client } from '../client.ts'
import type { Summary } from '../queries/library/listing.ts'
import {
  type CachedConversation,
  type CacheKey,
  type Note,
  type OfflineCache,
  type Path,
  standaloneKey,
  type Unit,
} from './cache.ts'
import { isFull } from './database.ts'
import { mergeNoteUpdates } from './note-document.ts'
import { requestTimeoutMs, withTimeout } from './timeout.ts'

/** Number of recent conversations that are kept even if the user wants no older ones. */
const newest = 60
const maxPinned = 200
/** Longer conversations are not cached. */
const maxUnits = 20_000

export interface RefreshDeps {
  readonly call: Call
  readonly listen: Client['listen']
  readonly held: OfflineCache
  /** Cache limit in bytes. */
  readonly budget: number
  /** Conversations with pending changes, which are never evicted. */
  readonly kept: ReadonlySet<string>
  /** Conversations read since the last refresh, with times in Unix ms. */
  readonly read: ReadonlyMap<ConversationId, number>
  /** Whether standalone notes may have changed. */
  readonly notes: boolean
  /** How many conversations the library has, if all are wanted. The older ones are listed again when it changes. */
  readonly total?: number | undefined
  readonly signal: AbortSignal
}

/** Fetches missing and stale entries and returns whether anything changed. Throws the node's errors. */
export async function refreshCache(parts: RefreshDeps): Promise<boolean> {
  const { call, held, budget, kept, read, total, signal } = parts
  if (parts.notes) await refreshStandaloneNotes(parts)
  const list = (input: { starred?: true; cursor?: Cursor; limit: number }) =>
    call(conversations['conversations.list'], input, signal)
  const [starred, recent] = await Promise.all([list({ starred: true, limit: maxPinned }), list({ limit: newest })])
  const summaries = new Map([...starred.items, ...recent.items].map((summary) => [summary.id, summary]))
  let listed = await held.global('listed')
  let changed = false
  if (total === undefined && typeof listed === 'number') {
    // The user has chosen to keep less.
    await held.drop((await held.rows()).map(({ id }) => id).filter((id) => !summaries.has(id) && !kept.has(id)))
    await held.setGlobal('listed', null)
    changed = true
  }
  const rows = new Map((await held.rows()).map((row) => [row.id, row]))
  let size = [...rows.values()].reduce((sum, row) => sum + row.size, 0)
  const oldestUse = [...rows.values()].reduce((oldest, row) => Math.min(oldest, row.used), Infinity)
  /** Starred, read and newer conversations may evict others. */
  const hasRoomFor = (id: ConversationId): boolean =>
    size < budget || rows.has(id) || read.has(id) || summaries.get(id)?.starred || (summaries.get(id)?.updated ?? 0) > oldestUse

  async function store(id: ConversationId, item: CopyItem | undefined): Promise<void> {
    const row = rows.get(id)
    if (item && !item.copy) return await held.confirm(id, row?.stale ?? 0)
    const whole = item?.copy && (await completed(parts, item.copy))
    if (whole) {
      const used = Math.max(whole.head.updated ?? 0, read.get(id) ?? 0)
      size += (await held.put(whole, used, row?.stale, item.version)) - (row?.size ?? 0)
    } else if (row) {
      await held.drop([id])
      size -= row.size
      // Another conversation may have come, without a change to the total.
      listed = undefined
    }
    changed ||= whole !== undefined || row !== undefined
  }
  async function fetchAll(ids: readonly ConversationId[]): Promise<void> {
    for (let rest = ids.filter(hasRoomFor); rest.length > 0;) {
      const batch = rest.slice(0, MAX_COPIES)
      const known = batch.flatMap((id) => rows.get(id)?.version ?? [])
      const { items, done } = await call(copies['conversations.copies'], { conversation: batch, known }, signal)
      for (const id of batch.slice(0, done)) {
        signal.throwIfAborted()
        if (hasRoomFor(id))
          await store(
            id,
            items.find((item) => item.id === id),
          )
      }
      rest = rest.slice(done).filter(hasRoomFor)
    }
  }

  const due: ConversationId[] = []
  for (const id of new Set([...summaries.keys(), ...read.keys(), ...rows.keys()])) {
    const summary = summaries.get(id)
    if (rows.get(id)?.stale !== 0 || (summary && (await differs(held, summary)))) due.push(id)
  }
  let room = budget
  try {
    await fetchAll(due)
    if (total !== undefined && total !== listed) {
      // An interrupted copy resumes, and can be reduced.
      await held.setGlobal('listed', -1)
      for (let cursor = recent.next; cursor && size < budget;) {
        const { items, next } = await list({ cursor, limit: 200 })
        await fetchAll(items.map(({ id }) => id).filter((id) => !rows.has(id) && !due.includes(id)))
        cursor = next
      }
    }
  } catch (error) {
    if (!isFull(error)) throw error
    // The real quota is below the estimate. Free some space, including for offline writes.
    room = size * retainedFraction
  }
  const evicted = await held.makeRoom(room, kept)
  if (total !== undefined && total !== listed) await held.setGlobal('listed', total)
  return evicted.length > 0 || changed
}

/** Caches all standalone notes, since there are few. */
async function refreshStandaloneNotes(parts: FetchDeps): Promise<void> {
  const written = await listAll(parts.call, notes['notes.list'], { alone: true, limit: 200 }, parts.signal)
  const documents = await fetchDocuments(parts, standaloneKey, written)
  await parts.held.putAlone({ notes: written, documents }).catch((error: unknown) => {
    if (!isFull(error)) throw error
  })
}

/** Fraction of the cache to keep after a quota error. */
const retainedFraction = 0.75

/** Only lists say whether a conversation is `minor`. */
async function differs(held: OfflineCache, { minor: _, ...summary }: Summary): Promise<boolean> {
  const head = await held.part(summary.id, 'head')
  if (!head) return true
  const shown = Object.fromEntries(Object.keys(summary).map((name) => [name, Reflect.get(head, name)]))
  return JSON.stringify(shown) !== JSON.stringify(summary)
}

type FetchDeps = Pick<RefreshDeps, 'call' | 'listen' | 'held' | 'signal'>

type CopyItem = Output<(typeof copies)['conversations.copies']>['items'][number]

/** Fetches the rest of a long path, and the notes' documents. Undefined if the conversation was deleted or is too long. */
async function completed(parts: FetchDeps, copy: ConversationCopy): Promise<CachedConversation | undefined> {
  const { head, outline, notes: written, tags } = copy
  try {
    const path = await restOfPath(parts, copy)
    return path && { head, path, outline, notes: written, documents: await fetchDocuments(parts, head.id, written), tags }
  } catch (error) {
    if (isVivimError(error, 'not-found')) return undefined
    throw error
  }
}

/** Number of most recently changed notes per cache entry that can be edited offline. */
const maxDocuments = 50

async function fetchDocuments(
  { listen, held, signal }: FetchDeps,
  of: CacheKey,
  written: readonly Note[],
): Promise<CachedConversation['documents']> {
  if (written.length === 0) return {}
  const [before, documents] = await Promise.all([held.part(of, 'notes'), held.part(of, 'documents')])
  const known = new Map((before ?? []).map((note) => [note.id, note.revision]))
  const found: Record<string, string> = {}
  for (const note of written.slice(0, maxDocuments)) {
    const kept = known.get(note.id) === note.revision ? documents?.[note.id] : undefined
    found[note.id] = kept ?? (await fetchDocument(listen, note, signal))
  }
  return found
}

/** Fetches a note's Yjs state. */
async function fetchDocument(listen: Client['listen'], { id }: Note, signal: AbortSignal): Promise<string> {
  const enough = new AbortController()
  const updates: Uint8Array[] = []
  await withTimeout(requestTimeoutMs, signal, async (limited) => {
    try {
      for await (const letter of listen(liveNotes['notes.follow'], { note: id }, AbortSignal.any([limited, enough.signal]))) {
        if (letter.event === 'opened') break
        if (letter.event === 'changed') updates.push(fromBase64url(letter.data.update))
      }
    } finally {
      enough.abort()
    }
  })
  return toBase64url(mergeNoteUpdates(updates))
}

async function restOfPath(
  { call, signal }: FetchDeps,
  { head, leaf, total, units: first }: ConversationCopy,
): Promise<Path | undefined> {
  if (total > maxUnits) return undefined
  const units: Unit[] = [...first]
  while (units.length < total) {
    const input = { conversation: head.id, leaf: leaf ?? undefined, at: units.length, limit: 200 }
    const { items } = await call(conversations['conversations.units'], input, signal)
    if (items.length === 0) break
    units.push(...items)
  }
  return { leaf, units }
}
