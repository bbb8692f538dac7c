/** Reads the messages on one path of a conversation, for features that need more than a page of the API. */

import { setImmediate } from 'node:timers/promises'
import type { Message } from '../../../contract/content.ts'
import { type MessageId, splitMessageId } from '../../../contract/ids.ts'
import { atMessage, leafOf } from './pages.ts'
import { pathOf } from './paths.ts'
import type { Library, VisibleConversation } from './read.ts'
import { idOfEntry } from './views.ts'

export interface PathMessage extends Pick<Message, 'role' | 'parts'> {
  id: MessageId
  ordinal: number
  hidden: boolean
  folded: boolean
}

export interface OpenPath {
  /** Differs for each account, path and version of the conversation. */
  readonly key: string
  readonly leaf: MessageId | null
  readonly length: number
  /** Skips erased messages. */
  messages(from?: number, to?: number): Promise<PathMessage[]>
  /** The last words of the assistant in the turn that holds `message`, or on the whole path. */
  lastAnswer(message?: MessageId): Promise<string | undefined>
}

/** Other requests run between two batches. */
const BATCH = 100
/** How many of a turn's last messages are searched for an answer. */
const ANSWER_WITHIN = 12

/** The path through `through`, or the active one. Error: `not-found`. */
export async function pathIn(library: Library, shown: VisibleConversation, through?: MessageId): Promise<OpenPath> {
  const { account, id: conversation } = shown
  const tree = await library.indexed(shown)
  const path = pathOf(tree, through && splitMessageId(through).message.toHex())
  const leaf = leafOf(conversation, path)

  async function messages(from = 0, to = path.length): Promise<PathMessage[]> {
    const all: PathMessage[] = []
    for (let at = from; at < Math.min(to, path.length); at += BATCH) {
      if (at > from) await setImmediate()
      const entries = path.slice(at, Math.min(at + BATCH, to))
      const loaded = await library.messagesAt(tree, entries)
      for (const [n, { id, ordinal, role, hidden, folded }] of entries.entries()) {
        const parts = loaded[n]?.parts
        if (parts) all.push({ id: idOfEntry(conversation, id), ordinal, role, hidden, folded, parts })
      }
    }
    return all
  }

  function endOfTurn(start: number): number {
    for (let at = start + 1; ; at++) {
      const entry = path.entry(at)
      if (!entry || (entry.role === 'user' && !entry.folded && !entry.hidden)) return at
    }
  }

  async function lastAnswer(message?: MessageId): Promise<string | undefined> {
    const start = message ? atMessage(path, message).at : 0
    const end = message ? endOfTurn(start) : path.length
    for (let at = end - 1; at >= Math.max(start, end - ANSWER_WITHIN); at--) {
      const entry = path.entry(at)
      if (entry?.role !== 'assistant' || entry.hidden || entry.folded) continue
      const [one] = await messages(at, at + 1)
      const words = one?.parts.findLast((part) => part.type === 'text' && part.text.trim())
      if (words?.type === 'text') return words.text
    }
    return undefined
  }

  return { key: `${account.id}/${leaf}/${tree.row.version}`, leaf, length: path.length, messages, lastAnswer }
}
