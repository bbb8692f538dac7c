/** Builds a conversation's search documents: one per message with text, and one for the title. */

import { type Message, roles } from '../../../contract/content.ts'
import { authorsOf, categoryOf } from '../../../contract/library/authors.ts'
import { type Documents, documentRoles, type SearchDocument } from '../../../ports/documents.ts'
import type { ConversationState } from '../rules.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import { type View, viewOf } from '../store/view.ts'
import { searchTextOf } from '../text/units.ts'

/** One document per message with searchable text. */
export function documentsOf<Entry extends Pick<TreeEntry, 'id' | 'ordinal' | 'time' | 'role' | 'model'>>(
  local: number,
  entries: readonly Entry[],
  messages: { get(id: string, entry: Entry): Message | undefined },
): SearchDocument[] {
  const documents: SearchDocument[] = []
  for (const entry of entries) {
    const message = messages.get(entry.id, entry)
    const text = message ? searchTextOf(message) : ''
    if (!message || text.length === 0) continue
    const { ordinal, model } = entry
    const time = Math.floor((entry.time ?? 0) / 1000)
    documents.push({ conversation: local, ordinal, time, role: documentRole(message, text), model, text })
  }
  return documents
}

/** Coding agents put tool output inside their answers. Such messages get roles of their own, which rank lower. */
function documentRole(message: Message, text: string): number {
  const { role, parts } = message
  if (role !== 'assistant') return roles.indexOf(role)
  const categories = authorsOf(message).map((author, at) => categoryOf(author, parts[at]?.type ?? 'unknown'))
  if (categories.every((category) => category === 'said' || category === 'reasoning')) return roles.indexOf(role)
  const prose = parts.reduce(
    (sum, part, at) => sum + (categories[at] === 'said' && 'text' in part ? (part.text?.length ?? 0) : 0),
    0,
  )
  return prose === 0 ? documentRoles.toolUse : prose * 2 < text.length ? documentRoles.mostlyToolUse : roles.indexOf(role)
}

/** Ordinals of all of a conversation's search documents. */
export const ordinalsOf = (state: ConversationState): number[] => [
  ...state.entries.map((entry) => entry.ordinal),
  ...(state.titleOrdinal > 0 ? [state.titleOrdinal] : []),
]

/** Creates a document for a changed title and adds the old ordinal to `dead`. */
export function retitle(
  state: ConversationState,
  before: string | null,
  dead: number[],
  local: number,
  view: View = viewOf(state),
): SearchDocument[] {
  if (view.title === before && (state.titleOrdinal > 0 || view.title === null)) return []
  if (state.titleOrdinal > 0) dead.push(state.titleOrdinal)
  state.titleOrdinal = view.title === null ? 0 : state.nextOrdinal++
  return titleDocuments(state, local, view)
}

/** The title's document, if there is a title. */
export function titleDocuments(state: ConversationState, local: number, view: View = viewOf(state)): SearchDocument[] {
  if (view.title === null) return []
  return [
    {
      conversation: local,
      ordinal: state.titleOrdinal,
      time: Math.floor((view.updated ?? 0) / 1000),
      role: documentRoles.title,
      text: view.title,
    },
  ]
}

/**
 * Buffers documents until `flush`, so that a multi-part event creates one segment. Documents removed before then are never
 * indexed.
 */
export function bufferedDocuments(documents: Documents): Documents & { flush(): Promise<void> } {
  let waiting: SearchDocument[] = []
  let flush = async (): Promise<void> => {}
  return {
    ...documents,
    async put(tx, account, more) {
      waiting.push(...more)
      flush = async () => {
        const all = waiting
        waiting = []
        await documents.put(tx, account, all)
      }
    },
    async remove(tx, account, conversation, ordinals) {
      waiting = waiting.filter(
        (one) => one.conversation !== conversation || (ordinals !== 'all' && !ordinals.includes(one.ordinal)),
      )
      await documents.remove(tx, account, conversation, ordinals)
    },
    flush: () => flush(),
  }
}
