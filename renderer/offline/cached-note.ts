/** Cached notes as editable documents. */
import { type liveNotes, OFFLINE_PEER } from '../../node-core/contract/api/library/live-notes.ts'
import type { NoteId } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { splitTextUpdate } from '../../node-core/text/split.ts'
import { fromBase64url, toBase64url } from '../base64url.ts'
import { type CacheKey, type Note, type OfflineCache, standaloneKey } from './cache.ts'
import { notCached } from './reads.ts'

export interface CachedNote {
  readonly note: Note
  readonly holder: CacheKey
  /** Yjs state, or undefined if only the text is cached. */
  readonly state: Uint8Array | undefined
}

/** Error: `unavailable` if the note is not cached. */
export async function findNote(held: OfflineCache, id: NoteId): Promise<CachedNote> {
  for (const holder of [standaloneKey, ...(await held.rows()).map((row) => row.id)] as const) {
    const note = (await held.part(holder, 'notes'))?.find((one) => one.id === id)
    if (!note) continue
    const state = (await held.part(holder, 'documents'))?.[id]
    return { note, holder, state: state === undefined ? undefined : fromBase64url(state) }
  }
  throw notCached()
}

/** Emulates the opening events of `notes.follow`. Error: `unavailable`. */
export async function* streamCachedNote(
  held: OfflineCache,
  id: NoteId,
): AsyncGenerator<Output<(typeof liveNotes)['notes.follow']>> {
  const { state } = await findNote(held, id)
  if (!state) throw notCached()
  for (const update of splitTextUpdate(state)) yield { event: 'changed', data: { update: toBase64url(update) } }
  yield { event: 'opened', data: { peer: OFFLINE_PEER, vector: '', others: [] } }
}
