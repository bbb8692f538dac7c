/**
 * Imports LM Studio chats, one `*.conversation.json` each. A message's versions become siblings under the previous message's
 * selected version. Positions serve as ids, which is stable because messages and versions are append-only.
 */

import type { Conversation, Json, JsonObject, Message } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import type { FilesByName } from '../embedded.ts'
import { arr, bool, num, obj, objects, refOf, text, time, unmappedFields } from '../fields.ts'
import type { ExportFile, FormatContext } from '../format.ts'
import { fileStem, shapeOf } from '../heads.ts'
import { keepLeftover } from '../leftover.ts'
import { emptyMessage, put } from '../message-builders.ts'
import { jsonFormat } from '../shared/json-format.ts'
import { speakerOf } from '../speakers.ts'
import { versionParts } from './parts.ts'

const isChat = (head: string) => {
  const shape = shapeOf(head)
  return shape.has('messages[].versions') || (shape.has('messages') && shape.has('createdAt') && shape.has('tokenCount'))
}
const named = /\.conversation\.json$/i

export const lmstudio = jsonFormat('lmstudio', isChat, async function* ({ raw, file, index, files, isAlone }, context) {
  const ref = refOf(file.path, index, text(raw?.['name']))
  if (raw && arr(raw['messages'])?.every((message) => arr(obj(message)?.['versions']) !== undefined)) {
    yield { type: 'conversation', ref, conversation: await readChat(raw, file, files, context) }
  } else if (named.test(file.path) || isAlone) {
    yield { type: 'unreadable', ref, reason: importReason('no-messages', { field: 'messages.versions' }) }
  }
})

const chatFields = new Set([
  'name',
  'createdAt',
  'pinned',
  'messages',
  'userLastMessagedAt',
  'assistantLastMessagedAt',
  'lastUsedModel',
  'tokenCount',
  'clientInput',
  'clientInputFiles',
  'userFilesSizeBytes',
])

async function readChat(raw: JsonObject, file: ExportFile, files: FilesByName, context: FormatContext): Promise<Conversation> {
  const created = time(raw['createdAt'])
  // Prefer the timestamp in the file name: a duplicated chat gets a new name but may keep `createdAt`.
  const stem = fileStem(file.path).replace(/\.conversation$/i, '')
  const key = /^\d{10,}$/.test(stem) ? stem : created !== undefined ? String(created) : stem
  const conversation: Conversation = { source: 'lmstudio', key, messages: [] }
  put(conversation, 'title', text(raw['name']))
  put(conversation, 'created', created)
  const last = Math.max(time(raw['userLastMessagedAt']) ?? 0, time(raw['assistantLastMessagedAt']) ?? 0)
  put(conversation, 'updated', last > 0 ? last : undefined)
  if (bool(raw['pinned'])) conversation.starred = true
  const model = obj(raw['lastUsedModel'])
  put(conversation, 'model', text(model?.['identifier']) ?? text(model?.['indexedModelIdentifier']))
  put(conversation, 'extra', unmappedFields(raw, chatFields))

  let parent: string | null = null
  for (const [place, entry] of objects(raw['messages']).entries()) {
    const versions = arr(entry['versions']) ?? []
    const selected = Math.min(Math.max(num(entry['currentlySelected']) ?? versions.length - 1, 0), versions.length - 1)
    for (const [number, version] of versions.entries()) {
      const message = await readVersion(version, `${place}.${number}`, parent, files, context)
      if (number === selected) conversation.current = message.id
      conversation.messages.push(message)
    }
    parent = conversation.current ?? parent
  }
  return conversation
}

const handledFields = new Set(['type', 'role'])
const versionFields = new Set(['type', 'role', 'content', 'steps', 'senderInfo'])

async function readVersion(
  version: Json,
  id: string,
  parent: string | null,
  files: FilesByName,
  context: FormatContext,
): Promise<Message> {
  const raw = obj(version)
  const message = emptyMessage(id, parent, speakerOf(raw?.['role']))
  if (!raw) {
    message.parts.push({ type: 'unknown', kind: 'version', raw: version })
    return message
  }
  const model = await versionParts(raw, message, files, context)
  const sender = text(obj(raw['senderInfo'])?.['senderName'])
  if (message.role === 'assistant') put(message, 'model', model ?? sender)
  if (sender !== message.model) put(message, 'author', sender)
  const left = unmappedFields(raw, versionFields)
  if (left) message.extra = { ...message.extra, ...left }
  keepLeftover(message, raw, handledFields)
  return message
}
