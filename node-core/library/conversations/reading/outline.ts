/** Builds a conversation outline from user questions and answer headings. */
import { setImmediate } from 'node:timers/promises'
import type { conversations } from '../../../contract/api/library/conversations.ts'
import type { Message, Part } from '../../../contract/content.ts'
import { unitIdOf } from '../../../contract/ids.ts'
import type { Output } from '../../../contract/method.ts'
import { unitsOf } from '../text/units.ts'
import { cursorAt, type PathPosition, unitsBefore } from './paths.ts'
import type { IndexedConversation, Library } from './read.ts'
import type { NodeList } from './tree-index.ts'
import { idOfEntry } from './views.ts'

type Outline = Output<(typeof conversations)['conversations.outline']>
type OutlineEntry = Outline['items'][number]

/** Maximum entry length, in UTF-16 code units. */
const MAX_ENTRY_LENGTH = 120
/** Characters scanned to build an entry. */
const SCAN_LENGTH = 1000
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

/** Parses an ATX or setext heading. */
export function headingOf(unit: string): { level: number; text: string } {
  const lines = unit.trim().split(/\r\n|\r|\n/)
  const hashes = /^#{1,6}(?=\s|$)/.exec(lines[0] ?? '')?.[0]
  if (hashes) return { level: hashes.length, text: plainLine((lines[0] ?? '').slice(hashes.length).replace(/\s#+\s*$/, '')) }
  return { level: lines.at(-1)?.trim().startsWith('=') ? 1 : 2, text: plainLine(lines.slice(0, -1).join(' ')) }
}

/** Strips inline Markdown. */
const plainLine = (text: string): string =>
  oneLine(
    text
      .slice(0, SCAN_LENGTH)
      .replace(/!?\[([^\][]*)\]\([^()]*\)/g, '$1')
      .replace(/(\*\*|~~|`|\*)(?=\S)([^*~`]+)\1/g, '$2')
      .replace(/(?<!\w)(__|_)(?=\S)([^_]+)\1(?!\w)/g, '$2')
      .replace(/\\(?=[!-/:-@[-`{-~])/g, ''),
  )

function oneLine(text: string): string {
  const line = text.slice(0, SCAN_LENGTH).replace(/\s+/g, ' ').trim()
  return line.length <= MAX_ENTRY_LENGTH ? line : `${line.slice(0, MAX_ENTRY_LENGTH - 1).replace(/[\ud800-\udbff]$/, '')}…`
}
