/** Cached notes as editable documents. */
import { type liveNotes, nobody } from '../../node-core/contract/api/live-notes.ts'
import type { NoteId } from '../../node-core/contract/ids.ts'
import type { Output } from '../../node-core/contract/method.ts'
import { cutUpdate } from '../../node-core/text/split.ts'
import { fromBase64url, toBase64url } from '../base64url.ts'
import { notHeld } from './answers.ts'
import { alone, type Held, type Holder, type Note } from './held.ts'

export interface HeldNote {
  readonly note: Note
  readonly holder: Holder
  /** Yjs state, or undefined if only the text is cached. */
  readonly state: Uint8Array | undefined
}

/** Error: `unavailable` if the note is not cached. */
export async function findNote(held: Held, id: NoteId): Promise<HeldNote> {
  for (const holder of [alone, ...(await held.rows()).map((row) => row.id)] as const) {
    const note = (await held.part(holder, 'notes'))?.find((one) => one.id === id)
    if (!note) continue
    const state = (await held.part(holder, 'documents'))?.[id]
    return { note, holder, state: state === undefined ? undefined : fromBase64url(state) }
  }
  throw notHeld()
}

/** Emulates the opening events of `notes.follow`. Error: `unavailable`. */
export async function* followed(held: Held, id: NoteId): AsyncGenerator<Output<(typeof liveNotes)['notes.follow']>> {
  const { state } = await findNote(held, id)
  if (!state) throw notHeld()
  for (const update of cutUpdate(state)) yield { event: 'changed', data: { update: toBase64url(update) } }
  yield { event: 'opened', data: { peer: nobody, vector: '', others: [] } }
}
