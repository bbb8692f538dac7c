/** Builds a conversation outline from user questions and answer headings. */
import { setImmediate } from 'node:timers/promises'
import type { conversations } from '../../../contract/api/library/conversations.ts'
import type { Message, Part } from '../../../contract/content.ts'
import { unitIdOf } from '../../../contract/ids.ts'
import type { Output } from '../../../contract/method.ts'
import { headingOf, oneLine } from '../../../text/outline-text.ts'
import { unitsOf } from '../text/units.ts'
import { cursorAt, type PathPosition, unitsBefore } from './paths.ts'
import type { IndexedConversation, Library } from './read.ts'
import type { NodeList } from './tree-index.ts'
import { idOfEntry } from './views.ts'

type Outline = Output<(typeof conversations)['conversations.outline']>
type OutlineEntry = Outline['items'][number]

/** Messages to decrypt before yielding to the event loop. */
const PER_TURN = 50

/** Returns up to `limit` entries starting at `from`. Skips hidden and collapsed messages. */
export async function outlineOf(
  library: Library,
  tree: IndexedConversation,
  path: NodeList,
  from: PathPosition,
  limit: number,
): Promise<Outline> {
  const items: OutlineEntry[] = []
  let index = unitsBefore(path, { at: from.at, unit: 0 })
  for (let at = from.at; at < path.length; at += PER_TURN) {
    if (at > from.at) await setImmediate()
    const some = path.slice(at, at + PER_TURN)
    const read = some.filter((entry) => !entry.hidden && !entry.folded)
    const messages = await library.messagesAt(tree, read)
    for (const entry of some) {
      const message = messages[read.indexOf(entry)]
      const id = idOfEntry(tree.id, entry.id)
      for (const { unit, ...found } of message ? entriesOf(message) : []) {
        if (at === from.at && entry === some[0] && unit < from.unit) continue
        if (items.length === limit) return { items, next: cursorAt(entry, unit) }
        items.push({ unit: unitIdOf(id, unit), message: id, index: index + unit, ...found })
      }
      index += entry.units
    }
  }
  return { items, next: null }
}

/** A message's outline entries. `unit` is the index within the message. */
export function entriesOf(message: Message): (Pick<OutlineEntry, 'kind' | 'level' | 'text'> & { unit: number })[] {
  if (message.role === 'user') {
    return message.parts.length === 0 ? [] : [{ unit: 0, kind: 'question', level: 0, text: questionOf(message.parts) }]
  }
  // Fast path: this check is much cheaper than splitting the text into blocks.
  if (!message.parts.some((part) => part.type === 'text' && mayHaveHeading.test(part.text))) return []
  return unitsOf(message)
    .filter((unit) => unit.kind === 'heading')
    .map(({ index, text }) => ({ unit: index, kind: 'heading', ...headingOf(text) }))
}

const mayHaveHeading = /^ {0,3}(?:#{1,6}(?:\s|$)|(?:=+|-+)[ \t]*$)/m

/** The start of the question, or the attachment names if it has no text. */
function questionOf(parts: readonly Part[]): string {
  for (const part of parts) {
    const text = part.type === 'text' ? oneLine(part.text) : ''
    if (text) return text
  }
  return oneLine(parts.flatMap((part) => (part.type === 'attachment' ? [part.name] : [])).join(', '))
}
