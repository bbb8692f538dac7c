/** A conversation as the user sees it: with their own version in place of each passage that they edited. */
import type { Message, Part } from '../../contract/content.ts'
import type { MessageId } from '../../contract/ids.ts'
import { isEditablePart, versionOf, withTrailingSpaceOf } from '../../contract/library/unit-version.ts'
import { scopedId } from '../../crypto/scoped-id.ts'
import {
  idOfEntry,
  isFromPrompt,
  type Library,
  TITLE_WITHIN,
  titleFromAnswers,
  titleFromPrompts,
  unitsOf,
  type VisibleConversation,
} from '../conversations/index.ts'
import { type NoteRow, noteView } from './views.ts'

type Note = Pick<ReturnType<typeof noteView>, 'text' | 'updated'> & {
  target: string | null
  edits?: { original: string } | undefined
}

export interface Edits {
  /** Changes whenever an edit is added, changed or removed. */
  stamp: string
  has(message: MessageId): boolean
  /** Returns the same object if the message has no edit. */
  apply<One extends { parts: readonly Part[] }>(id: MessageId, message: One): One
}

/** Keeps the place of a part, because readers pair the edited parts with the stored ones. */
const takenOut: Part = { type: 'text', text: '', author: 'program' }

/** Undefined if none of a conversation's notes is an edit. */
export function editsAmong(notes: readonly Note[]): Edits | undefined {
  const edits = notes.filter((note) => note.edits)
  if (edits.length === 0) return undefined
  const byUnit = Map.groupBy(edits, ({ target }) => target ?? '')
  const messages = new Set(byUnit.keys().map((unit) => unit.slice(0, unit.lastIndexOf('-'))))
  return {
    stamp: scopedId('edits', ...edits.map(({ target, text }) => `${target} ${text}`)),
    has: (message) => messages.has(message),
    apply(id, message) {
      if (!messages.has(id)) return message
      const byPart = Map.groupBy(unitsOf({ parts: [...message.parts] }), ({ part }) => part)
      const parts = message.parts.map((part, at): Part => {
        const isTakenOut = () =>
          byPart.get(at)?.some(({ index, text }) => versionOf(text, byUnit.get(`${id}-${index}`) ?? [])?.text === '')
        if (!isEditablePart(part)) return isTakenOut() ? takenOut : part
        if (part.type === 'reasoning' && isTakenOut()) return takenOut
        const texts = (byPart.get(at) ?? []).map(({ index, text }) => {
          const version = versionOf(text, byUnit.get(`${id}-${index}`) ?? [])
          return version ? withTrailingSpaceOf(text, version.text) : text
        })
        const text = texts.join('')
        if (text === part.text) return part
        // The reasoning's summary is dropped, because it repeats the text before the edit.
        if (part.type === 'reasoning') return { type: 'reasoning', text, ...(part.author && { author: part.author }) }
        if (part.type !== 'text') return { ...part, text }
        // Citations name places in the original, and can quote it.
        const { citations: _, ...rest } = part
        return { ...rest, text }
      })
      return { ...message, parts }
    },
  }
}

export async function editsIn({ reader, keysOf }: Library, { account, row }: VisibleConversation): Promise<Edits | undefined> {
  const rows = await reader.all<NoteRow>(
    'SELECT name, created, updated, sealed FROM note WHERE account = ? AND conversation = ? AND deleted = 0 ORDER BY name',
    [account.id, row.id],
  )
  return editsAmong(rows.map((one) => noteView(account.id, keysOf(account.id), one)))
}

/** `library` for one conversation, whose `messagesAt` gives the messages as edited. */
export const editedLibrary = (library: Library, { id }: VisibleConversation, edits: Edits): Library => ({
  ...library,
  messagesAt: async (tree, entries) =>
    (await library.messagesAt(tree, entries)).map(
      (message, at) => message && edits.apply(idOfEntry(id, entries[at]?.id ?? ''), message),
    ),
})

type Said = Pick<Message, 'role' | 'parts' | 'folded' | 'hidden'>

/** A title that quotes a passage which was edited since is made again from the edited messages. */
export function titleAsEdited(title: string, stored: readonly Said[], edited: readonly Said[]): string {
  const isFrom = (messages: readonly Said[]): boolean =>
    isFromPrompt(title, messages.slice(0, TITLE_WITHIN)) || title === titleFromAnswers(messages)
  return isFrom(stored) && !isFrom(edited) ? (titleFromPrompts(edited) ?? '') : title
}
