import { queryOptions, useQuery, useQueryClient } from '@tanstack/react-query'
import { useRef } from 'react'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import { type ConversationId, type MessageId, type NoteId, toBase32, type UnitId } from '../../../node-core/contract/ids.ts'
import type { Input, Output } from '../../../node-core/contract/method.ts'
import { listAll } from '../../all-items.ts'
import { useClient } from '../../app/client-context.tsx'
import { useRandom } from '../../app/random-context.tsx'
import type { Client } from '../../client.ts'
import { usePages, useRead } from '../api.ts'
import type { Work } from '../write.ts'

export type Note = Output<(typeof notes)['notes.get']>
/** Anything that can have notes and tags. */
export type Target = ConversationId | MessageId | UnitId

const keyOf = (conversation: ConversationId) => ['notes', conversation] as const

export const notesOptions = ({ call }: Client, conversation: ConversationId) =>
  queryOptions({
    queryKey: keyOf(conversation),
    meta: { shows: ['library'] },
    queryFn: ({ signal }) => listAll(call, notes['notes.list'], { target: conversation, limit: 200 }, signal),
  })

/** Notes on a conversation and its contents, most recently changed first. */
export const useNotes = (conversation: ConversationId) => useQuery(notesOptions(useClient(), conversation))

/** All notes, paginated, most recently changed first. */
export const useAllNotes = () => usePages(notes['notes.list'], {})

/** One note. Undefined while it loads, and once it is deleted. */
export function useNote(id: NoteId | undefined): Note | undefined {
  const { data, error } = useRead(notes['notes.get'], { note: id as NoteId }, { enabled: id !== undefined })
  return isVivimError(error, 'not-found') ? undefined : data
}

/** Creates or updates a note. Updates send the base revision so concurrent edits merge. A note without a target is standalone. */
export function useWriteNote(): Work<{ target?: Target | undefined; note?: Note | undefined; text: string }, Note> {
  const random = useRandom()
  /** A create request with no response. It may have succeeded, so retries reuse it. */
  const sent = useRef<Input<(typeof notes)['notes.create']>>(undefined)
  return async (call, { target, note, text }) => {
    const change = ({ id, revision }: Note) => call(notes['notes.update'], { note: id, text, revision })
    if (note) return await change(note)
    const same = sent.current?.target === target ? sent.current : undefined
    const first = same ?? { id: toBase32(random(16)) as NoteId, text, ...(target ? { target } : {}) }
    sent.current = first
    try {
      const created = await call(notes['notes.create'], first)
      const written = first.text === text ? created : await change(created)
      sent.current = undefined
      return written
    } catch (error) {
      if (!isVivimError(error, 'unavailable')) sent.current = undefined
      throw error
    }
  }
}

/** Returns a function that shows a written note in its conversation, before the notes are reloaded. */
export function useShowNote(conversation: ConversationId | undefined): (note: Note) => void {
  const queries = useQueryClient()
  return (note) =>
    conversation &&
    queries.setQueryData<Note[]>(keyOf(conversation), (all) => all && [note, ...all.filter(({ id }) => id !== note.id)])
}
