/** Fills the cache with starred, recently read and newest conversations, within its size limit. */
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { liveNotes } from '../../node-core/contract/api/library/live-notes.ts'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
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

/** Number of recent conversations to prefetch. */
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
  readonly signal: AbortSignal
}

/** Fetches missing and stale entries and returns whether anything changed. Throws the node's errors. */
export async function refreshCache(parts: RefreshDeps): Promise<boolean> {
  const { call, listen, held, budget, kept, read, signal } = parts
  if (parts.notes) await refreshStandaloneNotes(parts)
  const list = (input: { starred?: true; limit: number }) => call(conversations['conversations.list'], input, signal)
  const [starred, recent] = [await list({ starred: true, limit: maxPinned }), await list({ limit: newest })]
  const rows = new Map((await held.rows()).map((row) => [row.id, row]))
  const wanted = new Map<ConversationId, Summary | undefined>()
  for (const summary of [...starred.items, ...recent.items]) wanted.set(summary.id, summary)
  for (const id of [...read.keys(), ...rows.keys()]) if (!wanted.has(id)) wanted.set(id, undefined)
  let changed = false
  let size = [...rows.values()].reduce((sum, row) => sum + row.size, 0)
  for (const [id, summary] of wanted) {
    signal.throwIfAborted()
    const row = rows.get(id)
    if (row?.stale === 0 && !(summary && (await differs(held, summary)))) continue
    // Prefetch only while there is room. Starred and read conversations may evict others.
    if (!row && size >= budget && !summary?.starred && !read.has(id)) continue
    const whole = await fetchConversation({ call, listen, held, signal }, id)
    if (whole) {
      try {
        await held.put(whole, Math.max(whole.head.updated ?? 0, read.get(id) ?? 0), row?.stale)
      } catch (error) {
        if (!isFull(error)) throw error
        // The real quota is below the estimate. Free some space, including for offline writes.
        return (await held.makeRoom(size * retainedFraction, kept)).length > 0 || changed
      }
      size += row ? 0 : ((await held.rows()).find((one) => one.id === id)?.size ?? 0)
    } else if (row) await held.drop([id])
    changed = true
  }
  return (await held.makeRoom(budget, kept)).length > 0 || changed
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

async function differs(held: OfflineCache, summary: Summary): Promise<boolean> {
  const head = await held.part(summary.id, 'head')
  if (!head) return true
  const shown = Object.fromEntries(Object.keys(summary).map((name) => [name, Reflect.get(head, name)]))
  return JSON.stringify(shown) !== JSON.stringify(summary)
}

type FetchDeps = Pick<RefreshDeps, 'call' | 'listen' | 'held' | 'signal'>

/** Fetches a conversation's active branch. Undefined if deleted or too long. */
async function fetchConversation(parts: FetchDeps, id: ConversationId): Promise<CachedConversation | undefined> {
  const { call, signal } = parts
  try {
    const head = await call(conversations['conversations.get'], { conversation: id }, signal)
    const path = await fetchPath(call, id, signal)
    if (!path) return undefined
    const { items: outline } = await call(conversations['conversations.outline'], { conversation: id }, signal)
    const tags = await listAll(call, notes['tags.list'], { target: id, within: true, limit: 200 }, signal)
    const written = await listAll(call, notes['notes.list'], { target: id, limit: 200 }, signal)
    return { head, path, outline, notes: written, documents: await fetchDocuments(parts, id, written), tags }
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

async function fetchPath(call: Call, conversation: ConversationId, signal: AbortSignal): Promise<Path | undefined> {
  const units: Unit[] = []
  for (;;) {
    const input = { conversation, at: units.length, limit: 200 }
    const page = await call(conversations['conversations.units'], input, signal)
    if (page.total > maxUnits) return undefined
    units.push(...page.items)
    if (page.next === null || page.items.length === 0) return { leaf: page.leaf, units }
  }
}
