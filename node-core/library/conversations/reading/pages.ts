/** Paginates units along a path and messages in a tree. */
import { setImmediate } from 'node:timers/promises'
import { VivimError } from '../../../contract/errors.ts'
import { type ConversationId, type MessageId, splitMessageId } from '../../../contract/ids.ts'
import { unitsOf } from '../text/units.ts'
import { move, type PathPosition } from './paths.ts'
import type { IndexedConversation, Library } from './read.ts'
import { placeholderParts } from './read.ts'
import type { NodeList } from './tree-index.ts'
import { idOfEntry, siblingsOf, type UnitView, unitView } from './views.ts'

/** The units between two positions on a path. */
export async function unitsBetween(
  library: Library,
  tree: IndexedConversation,
  path: NodeList,
  from: PathPosition,
  to: PathPosition,
): Promise<UnitView[]> {
  const entries = path.slice(from.at, to.unit > 0 ? to.at + 1 : to.at)
  const messages = await library.messagesAt(tree, entries)
  return entries.flatMap((entry, n) => {
    const message = messages[n] ?? { id: entry.id, parent: entry.parent, role: entry.role, parts: placeholderParts(entry.units) }
    const first = n === 0 ? from.unit : 0
    const last = from.at + n === to.at ? to.unit : Number.POSITIVE_INFINITY
    return unitsOf(message)
      .filter((unit) => unit.index >= first && unit.index < last)
      .map((unit) => unitView(tree.id, entry, message, unit, unit.index === 0 ? siblingsOf(tree, entry) : undefined))
  })
}

/** Units to read before yielding to the event loop. */
const UNITS_PER_TURN = 200

/** Up to `limit` versions of the artifact `name`, and the position after the last unit that was looked at. */
export async function versionsFrom(
  library: Library,
  tree: IndexedConversation,
  path: NodeList,
  from: PathPosition,
  name: string,
  limit: number,
): Promise<{ items: UnitView[]; to: PathPosition }> {
  const items: UnitView[] = []
  let at = from
  while (at.at < path.length) {
    const to = move(path, at, UNITS_PER_TURN)
    for (const [n, unit] of (await unitsBetween(library, tree, path, at, to)).entries())
      if (unit.kind === 'artifact' && unit.name === name && items.push(unit) === limit)
        return { items, to: move(path, at, n + 1) }
    at = to
    await setImmediate()
  }
  return { items, to: at }
}

/** Position of a message on a path. Error: `not-found`. */
export function atMessage(path: NodeList, id: MessageId): PathPosition {
  const at = path.indexOf(splitMessageId(id).message.toHex())
  if (at === -1) throw new VivimError('not-found', 'start is not on this path.')
  return { at, unit: 0 }
}
/** Position of a unit on a path. Error: `not-found`. */
export function atUnit(path: NodeList, id: string): PathPosition {
  const [conversation, message, unit] = id.split('-')
  return { ...atMessage(path, `${conversation}-${message}` as MessageId), unit: Number(unit ?? 0) }
}

/** Id of a path's last message. */
export const leafOf = (conversation: ConversationId, path: NodeList): MessageId | null => {
  const last = path.entry(path.length - 1)
  return last ? idOfEntry(conversation, last.id) : null
}
