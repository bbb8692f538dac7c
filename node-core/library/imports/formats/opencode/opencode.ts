/** Imports the output of `opencode export`: `{info, messages}`. A message is `{info, parts}`, or `{type, …}` from opencode 2. */
import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { attachmentAt } from '../embedded.ts'
import { obj, objects, str, text, time } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { parsedJson, projectAt } from '../message-builders.ts'
import { contentParts } from '../shared/content-parts.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { buildMessage, endAt, linearConversation } from '../shared/linear.ts'
import { addUnknown, noteUnknown, unknownMessage } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'
import { readTypedMessage, toolRun } from './typed-messages.ts'

export const opencode: Format = fileFormat({
  source: 'opencode',
  endings: ['.json'],
  matches: (head) => shapeOf(head).has('messages[].info.role') || (shapeOf(head).get('info.id') ?? '').startsWith('ses_'),
  async *read(file, context) {
    for (const session of yield* allRecords(file, context.signal)) yield await readSession(session, context)
  },
})

/**
 * Reads an export, or a session of the database with the further fields that `sessionReader` adds. `tablesReported`: the caller
 * describes the unknown tables, so their rows are only counted here.
 */
export async function readSession(
  session: JsonObject,
  context: FormatContext,
  tablesReported = false,
): Promise<Conversation | undefined> {
  const conversation = await readMessages(obj(session['info']) ?? {}, objects(session['messages']), context)
  if (!conversation) return undefined
  // Turns that only the other version's tables have become a branch.
  const other = await readMessages({}, objects(session['otherMessages']), context)
  const ids = new Set(conversation.messages.map(({ id }) => id))
  for (const message of other?.messages ?? []) if (!ids.has(message.id)) conversation.messages.push(message)
  const unknownRows = objects(session['unknownRows'])
  if (unknownRows.length > 0) conversation.extra = { ...conversation.extra, unknownRows }
  if (tablesReported) addUnknown(conversation, { records: unknownRows.length })
  else noteUnknown(conversation, unknownRows)
  addUnknown(conversation, { newerTables: session['newerTables'] === true })
  return conversation
}

/** An undo may start at a part of a message. That part and the later ones then become a message of their own. */
function splitAtUndo(
  raws: readonly JsonObject[],
  { messageID, partID }: JsonObject,
): { raws: JsonObject[]; undone: string | undefined } {
  let undone = text(messageID)
  const split = raws.flatMap((raw): JsonObject[] => {
    const [info, parts] = [obj(raw['info']), objects(raw['parts'])]
    const at = partID && info?.['id'] === messageID ? parts.findIndex(({ id }) => id === partID) : -1
    if (at <= 0) return [raw]
    undone = `${messageID}-undone`
    return [
      { ...raw, parts: parts.slice(0, at) },
      { info: { ...info, id: undone }, parts: parts.slice(at) },
    ]
  })
  return { raws: split, undone }
}

/** Undefined until the session is named, which follows its first prompt. */
export const titleOf = ({ title }: JsonObject): string | undefined =>
  /^(?:New|Child) session - /.test(text(title) ?? '') ? undefined : text(title)

async function readMessages(
  info: JsonObject,
  all: readonly JsonObject[],
  context: FormatContext,
): Promise<Conversation | undefined> {
  const { raws, undone } = splitAtUndo(all, obj(parsedJson(info['revert'])) ?? {})
  const messages: Message[] = []
  /** The number of messages before the undo. opencode deletes the others only with the next prompt. */
  let kept: number | undefined
  for (const raw of raws) {
    if (undone && (obj(raw['info']) ?? raw)['id'] === undone) kept = messages.length
    const message = raw['info'] || raw['parts'] ? await readMessage(raw, context) : await readTypedMessage(raw, context)
    if (message) messages.push(message)
  }
  const conversation = linearConversation('opencode', messages, {
    key: text(info['id']),
    title: titleOf(info),
    created: time(obj(info['time'])?.['created']),
    updated: time(obj(info['time'])?.['updated']),
    project: projectAt(info['directory'] ?? obj(info['location'])?.['directory']),
    extra: info,
  })
  if (conversation && kept !== undefined) endAt(conversation, messages[kept - 1]?.id)
  return conversation
}

/** Parts without content. Their values are kept in `extra`. */
const bookkeeping = /^(?:step-start|step-finish|snapshot|patch|agent|retry|compaction)$/

async function readMessage(raw: JsonObject, context: FormatContext): Promise<Message> {
  const info = obj(raw['info']) ?? {}
  const parts: Part[] = []
  const isUser = info['role'] === 'user'
  const typed =
    isUser && objects(raw['parts']).some((part) => part['synthetic'] !== true && /^(?:text|file)$/.test(str(part['type']) ?? ''))
  for (const part of objects(raw['parts'])) {
    if (part['type'] === 'tool') parts.push(...toolRun(part['tool'], obj(part['state']) ?? {}))
    else if (part['type'] === 'file')
      parts.push(
        await attachmentAt(
          str(part['url']) ?? '',
          { name: text(part['filename']), mime: text(part['mime']) },
          new Map(),
          context,
        ),
      )
    else if (part['type'] === 'subtask') parts.push(...toolRun('task', { input: part }))
    // opencode adds file contents and reminders to a prompt as synthetic text, which is kept in `extra`.
    else if (part['synthetic'] === true && typed) continue
    else if (part['text'] !== '' && !bookkeeping.test(str(part['type']) ?? '')) parts.push(...(await contentParts(part, context)))
  }
  const speaker = speakerOf(info['role'])
  return buildMessage(
    (isUser && !typed) || info['summary'] === true ? 'system' : speaker,
    speaker === 'unknown' ? unknownMessage(raw) : parts,
    { id: text(info['id']), time: time(obj(info['time'])?.['created']), model: text(info['modelID']) },
    raw,
  )
}
