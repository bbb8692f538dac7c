/**
 * Open WebUI: an array of chats (or one chat), each with a tree of messages in `chat.history`. Parallel models are
 * siblings, several roots are legal, and broken links are repaired. Qwen Chat's export has the same tree, with answers in phases.
 */

import type { Conversation, JsonObject } from '../../../../contract/content.ts'
import { type ImportReason, importReason } from '../../../../contract/library/import-reasons.ts'
import type { FilesByName } from '../embedded.ts'
import { arr, bool, ident, obj, objects, refOf, text, time, unmappedFields } from '../fields.ts'
import type { Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { chain, put, uniqueIds } from '../message-builders.ts'
import { jsonFormat } from '../shared/json-format.ts'
import { nameService } from '../transcript/stored-ids.ts'
import { orderTree, repaired, type TreeNode } from '../tree.ts'
import { readMessage } from './message.ts'

const isChats = (head: string) => {
  const shape = shapeOf(head)
  return (
    ['[].chat.history', 'chat.history', 'history.messages', '[].history.messages'].some((path) => shape.has(path)) ||
    ((shape.has('[].chat') || shape.has('chat')) && (shape.has('[].user_id') || shape.has('user_id')))
  )
}

/** Qwen's own export wraps its chats in `data`. */
const isQwen = (head: string): boolean =>
  shapeOf(head).has('data[].chat.history') ||
  shapeOf(head).has('data.chat.history') ||
  (isChats(head) && /"content_list"\s*:\s*\[|"chat_type"\s*:\s*"t2/.test(head))

const chatsFormat = (source: 'openwebui' | 'qwen', matches: (head: string) => boolean): Format =>
  jsonFormat(source, matches, async function* ({ raw: outer, file, index, files, isAlone }, context) {
    const wrapped = source === 'qwen' && !outer?.['chat'] ? outer?.['data'] : undefined
    for (const [at, raw] of (wrapped ? objects(arr(wrapped) ?? [wrapped]) : [outer]).entries()) {
      const chat = obj(raw?.['chat']) ?? raw
      const ref = refOf(file.path, index + at, text(raw?.['title']) ?? text(chat?.['title']))
      if (!raw || !chat || !(obj(obj(chat['history'])?.['messages']) ?? arr(chat['messages']))) {
        if (raw?.['chat'] !== undefined || isAlone)
          yield { type: 'unreadable', ref, reason: importReason('no-messages', { field: 'messages' }) }
        continue
      }
      const conversation = await readChat(raw, chat, files, context)
      if ('reason' in conversation) yield { type: 'unreadable', ref, reason: conversation.reason }
      else {
        if (source === 'qwen') await nameService(conversation, source, context)
        yield { type: 'conversation', ref, conversation, ...repaired(conversation) }
      }
    }
  })

export const qwen = chatsFormat('qwen', isQwen)
export const openwebui = chatsFormat('openwebui', isChats)

const recordFields = new Set([
  'id',
  'title',
  'chat',
  'created_at',
  'updated_at',
  'archived',
  'pinned',
  'meta',
  'folder_id',
  'folder',
  'user_id',
])
const chatFields = new Set(['id', 'title', 'history', 'messages', 'tags', 'timestamp'])

async function readChat(
  raw: JsonObject,
  chat: JsonObject,
  files: FilesByName,
  context: FormatContext,
): Promise<Conversation | { reason: ImportReason }> {
  const { nodes, linked } = await nodesOf(chat, files, context)
  if (!linked) {
    chain(nodes.flatMap(({ message }) => message ?? []))
    for (const node of nodes) node.parent = node.message?.parent ?? null
  }
  const tree = orderTree(nodes, ident(obj(chat['history'])?.['currentId']))
  if ('reason' in tree) return tree
  const [first] = tree.messages
  const key = ident(raw['id']) ?? ident(chat['id']) ?? (first && `first:${first.id}`)
  if (!key) return { reason: importReason('no-id-no-messages') }

  const conversation: Conversation = { source: 'openwebui', key, messages: tree.messages }
  put(conversation, 'title', text(raw['title']) ?? text(chat['title']))
  put(conversation, 'created', time(raw['created_at']) ?? time(chat['timestamp']) ?? first?.time)
  put(conversation, 'updated', time(raw['updated_at']) ?? tree.messages.at(-1)?.time)
  put(conversation, 'current', tree.current)
  put(conversation, 'model', tree.messages.findLast(({ model }) => model)?.model ?? text(arr(chat['models'])?.[0]))
  if (bool(raw['archived'])) conversation.archived = true
  if (bool(raw['pinned'])) conversation.starred = true
  const tags = tagsOf(raw, chat)
  if (tags.length > 0) conversation.tags = tags
  const folder = ident(raw['folder_id'])
  const folderName = text(obj(raw['folder'])?.['name'])
  if (folder) conversation.project = folderName ? { id: folder, name: folderName } : { id: folder }
  const meta = obj(raw['meta'])
  // The outer title is the displayed one. `chat.title` may be stale.
  const inner = text(chat['title'])
  const leftMeta = meta && unmappedFields(meta, new Set(['tags']))
  const extra = {
    ...unmappedFields(raw === chat ? {} : raw, recordFields),
    ...unmappedFields(chat, chatFields),
    ...(leftMeta ? { meta: leftMeta } : {}),
    ...(inner !== undefined && inner !== conversation.title ? { chat: { title: inner } } : {}),
  }
  if (Object.keys(extra).length > 0) conversation.extra = extra
  return conversation
}

/** Tags are strings, or objects with a `name`; the record's own come first. */
function tagsOf(raw: JsonObject, chat: JsonObject): string[] {
  const written = [...(arr(obj(raw['meta'])?.['tags']) ?? []), ...(arr(chat['tags']) ?? [])]
  return [...new Set(written.map((tag) => text(tag) ?? text(obj(tag)?.['name'])).filter((tag) => tag !== undefined))]
}

interface Nodes {
  nodes: TreeNode[]
  /** Whether any node has parent or child links. */
  linked: boolean
}

async function nodesOf(chat: JsonObject, files: FilesByName, context: FormatContext): Promise<Nodes> {
  const unique = uniqueIds()
  const history = obj(obj(chat['history'])?.['messages'])
  const entries: [string, JsonObject][] = history
    ? Object.entries(history).map(([id, value]) => [id, obj(value) ?? {}])
    : objects(chat['messages']).map((value, index) => [ident(value['id']) ?? `message-${index}`, value])
  const nodes: TreeNode[] = []
  let linked = false
  for (const [id, raw] of entries) {
    const parent = ident(raw['parentId']) ?? null
    const children = (arr(raw['childrenIds']) ?? []).map((child) => ident(child)).filter((child) => child !== undefined)
    linked ||= parent !== null || children.length > 0
    const own = unique(id)
    // An interrupted write can leave an empty node. Keep only its links.
    const message = raw['role'] === undefined && raw['content'] === undefined ? null : await readMessage(raw, own, files, context)
    nodes.push({ id: own, parent: parent === own ? null : parent, message, children })
  }
  return { nodes, linked }
}
