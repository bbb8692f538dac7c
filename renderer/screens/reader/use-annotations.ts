import { useMemo } from 'react'
import type { ConversationId } from '../../../node-core/contract/ids.ts'
import { type Note, type Target, useNotes } from '../../queries/library/notes.ts'
import { useTags } from '../../queries/library/tags.ts'

export interface Annotations {
  notesOn(target: Target): readonly Note[]
  /** The user's edits of a unit. */
  editsOf(unit: Target): readonly Note[]
  tagsOn(target: Target): readonly string[]
  /** Whether it has a note, an edit or a tag. */
  has(target: Target): boolean
  /** Whether notes are still loading. */
  readonly pending: boolean
  /** Total number of notes in the conversation. */
  readonly notes: number
}
const nothing: readonly never[] = []

/** A conversation's notes, edits and tags, indexed by target. */
export function useAnnotations(conversation: ConversationId): Annotations {
  const { data: notes, isPending: pending } = useNotes(conversation)
  const { data: tags } = useTags(conversation)
  return useMemo(() => {
    const notesOn = new Map<Target | null, Note[]>()
    const editsOf = new Map<Target | null, Note[]>()
    // Oldest first.
    for (const note of [...(notes ?? [])].sort((a, b) => a.created - b.created)) {
      const where = note.edits ? editsOf : notesOn
      where.set(note.target, [...(where.get(note.target) ?? []), note])
    }
    const tagsOn = new Map<Target, string[]>()
    for (const { target, tag } of tags ?? []) tagsOn.set(target, [...(tagsOn.get(target) ?? []), tag].sort())
    return {
      notesOn: (target) => notesOn.get(target) ?? nothing,
      editsOf: (unit) => editsOf.get(unit) ?? nothing,
      has: (target) => notesOn.has(target) || editsOf.has(target) || tagsOn.has(target),
      pending,
      tagsOn: (target) => tagsOn.get(target) ?? nothing,
      notes: notes?.filter(({ edits }) => !edits).length ?? 0,
    }
  }, [notes, tags, pending])
}
