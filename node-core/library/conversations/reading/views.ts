/** Builds API responses for conversations, messages and units. Pure. */

import type { z } from 'zod'
import type { conversationSummary, conversations, unit } from '../../../contract/api/library/conversations.ts'
import type { Author, Json, Message, Part } from '../../../contract/content.ts'
import { type ConversationId, type MessageId, messageIdOf, unitIdOf } from '../../../contract/ids.ts'
import { authorsOf } from '../../../contract/library/authors.ts'
import { textsSetAside } from '../../../contract/library/set-aside.ts'
import type { Output } from '../../../contract/method.ts'
import type { Membership } from '../facets/grouping.ts'
import { distinctTags } from '../facets/taggings.ts'
import type { TreeEntry } from '../store/tree-block.ts'
import type { Unit } from '../text/units.ts'
import { type Citation, citationsOf } from './citations.ts'
import type { IndexedConversation, VisibleConversation } from './read.ts'

export type Summary = z.output<typeof conversationSummary>
export type UnitView = z.output<typeof unit>
export type MessageView = Output<(typeof conversations)['messages.get']>

export const idOfEntry = (conversation: ConversationId, hex: string): MessageId =>
  messageIdOf(conversation, Buffer.from(hex, 'hex'))

/** A conversation's list summary, without what `Grouping.of` adds. `tags` are the user's own tags. */
export function summaryOf(
  { row, head, id, source }: VisibleConversation,
  tags: readonly string[],
): Omit<Summary, keyof Membership> {
  const project = head.registers.project?.[0]
  const updated = head.registers.updated?.[0] ?? row.updated
  return {
    id,
    source,
    title: head.title,
    created: row.created === 0 ? null : row.created,
    updated: updated === 0 ? null : updated,
    ...(row.updated !== updated && { lastMessage: row.updated }),
    models: head.models,
    ...(head.made && { made: head.made }),
    project: project ? (project.name ?? project.id) : null,
    // The user's spelling overrides the imported one.
    tags: distinctTags([...(head.registers.tags?.[0] ?? []), ...tags]).sort(),
    messages: row.messages,
    branches: row.branches,
    length: head.length ?? Math.max(0, row.messages - row.branches - row.hidden),
    starred: row.starred === 1,
    archived: row.archived === 1,
    inferred: row.inferred === 1,
  }
}

export function messageView(conversation: ConversationId, entry: TreeEntry, message: Message): MessageView {
  const { id: key, parts, extra, author, updated } = message
  return {
    id: idOfEntry(conversation, entry.id),
    key,
    conversation,
    parent: entry.parent === null ? null : idOfEntry(conversation, entry.parent),
    role: entry.role,
    time: entry.time ?? null,
    ...(author !== undefined ? { author } : {}),
    ...(updated !== undefined ? { updated } : {}),
    ...(entry.model !== undefined ? { model: entry.model } : {}),
    ...(entry.hidden ? { hidden: true } : {}),
    ...(entry.folded ? { folded: true } : {}),
    parts: parts.map((part) => ({ ...part })),
    ...(extra ? { extra: { ...extra } } : {}),
  }
}

/** A message's units are built one by one, and each asks for its author. */
const knownAuthors = new WeakMap<Message, Author[]>()

function authorFields(message: Message, part: number): Pick<UnitView, 'writtenBy' | 'typed'> {
  const authors = knownAuthors.get(message) ?? authorsOf(message)
  if (authors.length > 1) knownAuthors.set(message, authors)
  return { writtenBy: authors[part], ...(message.parts[part]?.author === 'person' && { typed: true }) }
}

/** Message-level fields appear only on a message's first unit. */
export function unitView(
  conversation: ConversationId,
  entry: TreeEntry,
  message: Message,
  one: Unit,
  siblings: UnitView['siblings'],
): UnitView {
  const id = idOfEntry(conversation, entry.id)
  const steps = one.start === 0 && message.parts[one.part]?.steps
  return {
    id: unitIdOf(id, one.index),
    message: id,
    role: entry.role,
    kind: one.kind,
    text: one.text,
    ...(one.code !== undefined ? { code: one.code } : {}),
    ...(one.language !== undefined ? { language: one.language } : {}),
    part: one.part,
    ...authorFields(message, one.part),
    ...(one.recalled && { recalled: true }),
    ...(steps && { steps }),
    ...partFields(message.parts[one.part]),
    ...citationsIn(message.parts[one.part], one),
    ...(one.index === 0 ? firstFields(entry, message, siblings) : {}),
  }
}

const firstFields = (entry: TreeEntry, message: Message, siblings: UnitView['siblings']): Partial<UnitView> => ({
  first: true,
  ...(entry.time !== undefined ? { time: entry.time } : {}),
  ...(entry.model !== undefined ? { model: entry.model } : {}),
  ...(message.author !== undefined ? { author: message.author } : {}),
  ...(entry.hidden ? { hidden: true } : {}),
  ...(entry.folded ? { folded: true } : {}),
  ...(textsSetAside(message.extra).length > 0 ? { setAside: true } : {}),
  ...(siblings ? { siblings } : {}),
})

function partFields(part: Part | undefined): Partial<UnitView> {
  switch (part?.type) {
    case 'tool-call':
      return { name: part.name, data: part.input, ...(part.id ? { call: part.id } : {}) }
    case 'tool-result':
      return {
        ...(part.name ? { name: part.name } : {}),
        ...(part.raw !== undefined ? { data: part.raw } : {}),
        ...(part.id ? { call: part.id } : {}),
        ...(part.error ? { error: true } : {}),
      }
    case 'artifact':
      return {
        name: part.id,
        ...(part.title !== undefined ? { title: part.title } : {}),
        ...(part.doubt && { doubt: part.doubt }),
        data: { kind: part.kind, ...changeOf(part.raw) },
      }
    case 'quote':
      return { ...(part.title !== undefined ? { title: part.title } : {}), ...(part.url !== undefined ? { url: part.url } : {}) }
    case 'reasoning':
      return part.summary === undefined ? {} : { title: part.summary }
    case 'unknown':
      return { name: part.kind, data: part.raw }
    case 'attachment': {
      const { kind, mime, size, width, height, blob, origin } = part
      return {
        name: part.name,
        file: {
          kind,
          mime,
          ...(origin && { origin }),
          ...(size !== undefined ? { size } : {}),
          ...(width !== undefined ? { width } : {}),
          ...(height !== undefined ? { height } : {}),
          ...(blob !== undefined ? { blob: blob as NonNullable<NonNullable<UnitView['file']>['blob']> } : {}),
        },
      }
    }
    default:
      return {}
  }
}

const knownCitations = new WeakMap<Part, Citation[]>()

/** The citations of a text that fall into one of its units. */
function citationsIn(part: Part | undefined, { start, end }: Unit): Pick<UnitView, 'citations'> {
  if ((part?.type !== 'text' && part?.type !== 'artifact') || !part.citations?.length) return {}
  const all = knownCitations.getOrInsertComputed(part, () => citationsOf(part.text, part.citations))
  const last = end === part.text.length
  const citations = all.flatMap((one) => {
    if (one.start === undefined || one.end === undefined) return last ? [one] : []
    if (one.end <= start || one.end > end) return []
    return [{ ...one, start: Math.max(one.start, start) - start, end: one.end - start }]
  })
  return citations.length > 0 ? { citations } : {}
}

/** The artifact operation, if the provider gives one: `create`, `update` or `rewrite`. */
function changeOf(raw: Json | undefined): { change?: string } {
  const command = typeof raw === 'object' && raw !== null && 'command' in raw ? raw.command : undefined
  return typeof command === 'string' ? { change: command } : {}
}

/** A message's position among its siblings. Undefined if it has none. */
export function siblingsOf({ id, index: tree }: IndexedConversation, entry: TreeEntry): UnitView['siblings'] {
  const node = tree.find(entry.id)
  const all = tree.siblings(node)
  if (all.length < 2) return undefined
  const index = all.indexOf(node)
  const [previous, next] = [all[index - 1], all[index + 1]].map((one) =>
    one === undefined ? undefined : idOfEntry(id, tree.records.entry(one).id),
  )
  return { index, count: all.length, ...(previous ? { previous } : {}), ...(next ? { next } : {}) }
}
