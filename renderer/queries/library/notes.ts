import { queryOptions, useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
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

/**
 * Creates or updates a note. Updates send the base revision so concurrent edits merge. `conversation` selects the cached
 * list to update. A note without a target is standalone.
 */
export function useWriteNote(conversation?: ConversationId) {
  const { call } = useClient()
  const queries = useQueryClient()
  const random = useRandom()
  /** A create request with no response. It may have succeeded, so retries reuse it. */
  const sent = useRef<Input<(typeof notes)['notes.create']>>(undefined)
  const change = ({ id, revision }: Note, text: string) => call(notes['notes.update'], { note: id, text, revision })
  const create = async (target: Target | undefined, text: string): Promise<Note> => {
    const same = sent.current?.target === target ? sent.current : undefined
    const first = same ?? { id: toBase32(random(16)) as NoteId, text, ...(target ? { target } : {}) }
    sent.current = first
    try {
      const note = await call(notes['notes.create'], first)
      const written = first.text === text ? note : await change(note, text)
      sent.current = undefined
      return written
    } catch (error) {
      if (!isVivimError(error, 'unavailable')) sent.current = undefined
      throw error
    }
  }
  return useMutation({
    mutationFn: ({ target, note, text }: { target?: Target; note?: Note; text: string }) =>
      note ? change(note, text) : create(target, text),
    onSuccess: (written) => {
      if (conversation)
        queries.setQueryData<Note[]>(keyOf(conversation), (all) => all && [written, ...all.filter(({ id }) => id !== written.id)])
      void queries.invalidateQueries({ queryKey: ['notes'] })
    },
  })
}

/** Gets or creates the note that holds the user's edit of a unit. */
export function useBeginEdit(conversation: ConversationId) {
  const { call } = useClient()
  const queries = useQueryClient()
  return async (unit: UnitId): Promise<Note> => {
    const note = await call(notes['units.edit'], { unit })
    queries.setQueryData<Note[]>(keyOf(conversation), (all) => all && [note, ...all.filter(({ id }) => id !== note.id)])
    return note
  }
}

/** Refetches a note after a live edit. */
export function useNoteSaved(conversation?: ConversationId) {
  const { call } = useClient()
  const queries = useQueryClient()
  return async ({ id: note }: Note): Promise<void> => {
    const written = await call(notes['notes.get'], { note })
    if (conversation)
      queries.setQueryData<Note[]>(keyOf(conversation), (all) => all?.map((one) => (one.id === note ? written : one)))
    await queries.invalidateQueries({ queryKey: ['notes'] })
  }
}

/** Deletes a note permanently. */
export function useDeleteNote(conversation?: ConversationId) {
  const { call } = useClient()
  const queries = useQueryClient()
  return useMutation({
    mutationFn: (note: Note) => call(notes['notes.delete'], { note: note.id }),
    onSuccess: (_done, { id }) => {
      if (conversation) queries.setQueryData<Note[]>(keyOf(conversation), (all) => all?.filter((note) => note.id !== id))
      void queries.invalidateQueries({ queryKey: ['notes'] })
    },
  })
}
