/** The rules for replies, reactions, edits and deletions. */
import type { z } from 'zod'
import type { RecordReader } from '../../base/records/index.ts'
import { messageRecords, orderOf, type StoredMessage } from './collections.ts'
import { content, placeOf } from './wire.ts'

type Content = z.output<typeof content>

const EXCERPT_LENGTH = 80

export function excerptOf({ text, shared, files }: StoredMessage): string {
  const line = (text || shared?.title || files[0]?.name || '').replaceAll(/\s+/g, ' ').trim()
  return line.length > EXCERPT_LENGTH ? `${line.slice(0, EXCERPT_LENGTH).replace(/\p{Cs}$/u, '')}…` : line
}

export function withoutContent(message: StoredMessage): StoredMessage {
  const { id, chat, from, key, time, queued, withheld, event, hidden } = message
  return { ...placeOf(message), id, chat, from, key, time, queued, withheld, event, hidden, text: '', files: [], deleted: true }
}

/** Returns `target` itself if the change is not permitted, or a later one was applied already. */
export function applyChange(target: StoredMessage, message: StoredMessage): StoredMessage {
  const { change, chat, from, time, text, order } = message
  if (change?.target !== target.id || target.chat !== chat || target.event || target.change || target.deleted) return target
  if (change.kind === 'react') {
    const { reactions = [] } = target
    if (reactions.some((one) => one.from === from && orderOf(one) >= orderOf(message))) return target
    return { ...target, reactions: [...reactions.filter((one) => one.from !== from), { from, emoji: change.emoji, time, order }] }
  }
  if (target.from !== from) return target
  if (change.kind === 'delete') return withoutContent(target)
  return text && orderOf(message) > (target.editOrder ?? target.edited ?? 0)
    ? { ...target, text, edited: time, editOrder: order }
    : target
}

/** The form that is sent to the members. An edit's text travels in `body`. */
export async function toContent(records: RecordReader, message: StoredMessage): Promise<Content> {
  // Parsing drops the local fields.
  const plain = content.parse(message)
  if (message.change?.kind !== 'edit') return plain
  return { ...plain, text: '', body: message.text || (await records.get(messageRecords, message.change.target))?.text || '' }
}

/** The reverse of `toContent`. A change carries no files or library content, and neither does a deleted message. */
export function fromContent({ body, change, ...rest }: Content): Omit<Content, 'body'> {
  const { key, time, text } = rest
  const place = placeOf(rest)
  if (change) return { ...place, key, time, change, files: [], text: change.kind === 'edit' ? (body ?? '') : '' }
  if (rest.deleted) return { ...place, key, time, files: [], text: '', deleted: true }
  return { ...rest, text: change === null ? text : (body ?? text) }
}
