/**
 * Brings each site's replies into the shape of its account export, and gives them to that export's importer. So a capture and
 * a later export have the same ids, and merge.
 */
import { type Capture, listAt, parseOrUndefined, shareKey, textAt, valueAt } from '../../../../contract/capture.ts'
import type { Conversation } from '../../../../contract/content.ts'
import { memoryFile } from '../../reading/export-file.ts'
import { chatgpt } from '../chatgpt/chatgpt.ts'
import { claude } from '../claude/claude.ts'
import { deepseek } from '../deepseek/deepseek.ts'
import type { Format, FormatContext } from '../format.ts'
import { grok } from '../grok/grok.ts'
import { codexShareIn } from './codex-share.ts'
import { chatgptShareIn } from './turbo-stream.ts'

export interface Parsed {
  conversation: Conversation
  /** True if messages may be missing. */
  incomplete: boolean
  /** The text that it was read from. */
  sourceText?: string
}
/** Returns undefined if the replies have an unknown shape. */
export type Reader = (capture: Capture, context: FormatContext) => Promise<Parsed | undefined>

const objectOf = (value: unknown): object => (typeof value === 'object' && value !== null ? value : {})

/** Reads the first conversation of a file. A message whose parent is absent shows that the reply was partial. */
async function importFile(format: Format, name: string, text: string, context: FormatContext): Promise<Parsed | undefined> {
  for await (const item of format.read({ name, files: [memoryFile(name, Buffer.from(text))] }, context))
    if (item.type === 'conversation') return { conversation: item.conversation, incomplete: Boolean(item.repaired?.length) }
  return undefined
}

/** `leaf` is the site's current message, which a partial reply may lack. */
async function importEntry(format: Format, entry: object, leaf: unknown, context: FormatContext): Promise<Parsed | undefined> {
  const parsed = await (format === grok
    ? importFile(format, 'prod-grok-backend.json', JSON.stringify({ conversations: [entry] }), context)
    : importFile(format, 'conversations.json', JSON.stringify([entry]), context))
  return parsed && { ...parsed, incomplete: parsed.incomplete || (Boolean(leaf) && !parsed.conversation.current) }
}

export const readChatgpt: Reader = async ({ replies, id, shared }, context) => {
  const pages = shared
    ? [codexShareIn(parseOrUndefined(replies[0])) ?? chatgptShareIn(replies[0] ?? '')]
    : replies.map(parseOrUndefined)
  const [newest] = pages
  const key = shared ? shareKey(id ?? textAt(newest, 'conversation_id')) : (textAt(newest, 'conversation_id') ?? id)
  const entry = { ...objectOf(newest), conversation_id: key, linear_conversation: undefined }
  if (valueAt(newest, 'mapping')) return await importEntry(chatgpt, entry, valueAt(newest, 'current_node'), context)
  if (!pages.every((page) => Array.isArray(valueAt(page, 'messages')))) return undefined
  // The paged route lists the active branch, newest page first. Pages may overlap.
  const messages = new Map(pages.toReversed().flatMap((page) => listAt(page, 'messages').map((one) => [textAt(one, 'id'), one])))
  if (messages.has(undefined)) return undefined
  const ids = [...messages.keys()]
  const mapping = Object.fromEntries(ids.map((one, at) => [one, { parent: ids[at - 1] ?? null, message: messages.get(one) }]))
  const tree = { ...entry, messages: undefined, page_info: undefined, mapping, current_node: ids.at(-1) }
  const parsed = await importEntry(chatgpt, tree, undefined, context)
  return parsed && { ...parsed, incomplete: !shared && valueAt(pages.at(-1), 'page_info', 'has_previous_page') !== false }
}

export const readClaude: Reader = ({ replies, id, shared }, context) => {
  const reply = objectOf(parseOrUndefined(replies[0]))
  const entry = shared ? { ...reply, uuid: shareKey(id), name: textAt(reply, 'snapshot_name') } : reply
  return importEntry(claude, entry, valueAt(reply, 'current_leaf_message_uuid'), context)
}

export const readDeepseek: Reader = ({ replies, id, shared }, context) => {
  const data = valueAt(parseOrUndefined(replies[0]), 'data', 'biz_data')
  const entry = shared
    ? { chat_session: { id: shareKey(id), title: textAt(data, 'title') }, chat_messages: valueAt(data, 'messages') }
    : objectOf(data)
  return importEntry(deepseek, entry, valueAt(entry, 'chat_session', 'current_message_id'), context)
}

/** The page's fields are the export's, in camel case. */
const snakeCased = (value: unknown): object =>
  Object.fromEntries(
    Object.entries(objectOf(value)).map(([name, field]) => [
      name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
      field,
    ]),
  )

/** The page has an answer's reasoning as steps. Those that start with an element describe a tool call. */
const thinkingOf = (response: unknown): string =>
  listAt(response, 'steps')
    .flatMap((step) => listAt(step, 'text'))
    .filter((line) => typeof line === 'string' && line.trim() !== '' && !line.startsWith('<xai:'))
    .join('\n\n')

/** A share is one reply. The page gets the title and the messages separately. */
export const readGrok: Reader = async ({ replies, id, shared }, context) => {
  const [first, last] = [parseOrUndefined(replies[0]), parseOrUndefined(replies.at(-1))]
  const head = valueAt(first, 'conversation') ?? first
  const listed = listAt(last, 'responses')
  const ids = new Set(listed.map((one) => textAt(one, 'responseId')))
  const responses = listed.map((one, at) => {
    // A parent may be unlisted. An answer then belongs to the prompt before it.
    const follows =
      !ids.has(textAt(one, 'parentResponseId')) &&
      textAt(one, 'sender') !== 'human' &&
      textAt(listed, at - 1, 'sender') === 'human'
    const parent = follows ? { parentResponseId: textAt(listed, at - 1, 'responseId') } : {}
    const described = listAt(one, 'fileAttachmentsMetadata').map(snakeCased)
    const files = described.length > 0 ? { fileAttachments: described, fileAttachmentsMetadata: undefined } : {}
    return { response: snakeCased({ thinkingTrace: thinkingOf(one), ...objectOf(one), ...parent, ...files }) }
  })
  const conversation = { ...snakeCased(head), id: shared ? shareKey(id) : (textAt(head, 'conversationId') ?? id) }
  const parsed = await importEntry(grok, { conversation, responses }, undefined, context)
  // The first prompt's parent is never listed, so only other roots are signs of a gap.
  const roots = parsed?.conversation.messages.filter(({ parent }) => parent === null) ?? []
  const rootParents = new Set(
    roots.map(({ id }) =>
      textAt(
        listed.find((one) => textAt(one, 'responseId') === id),
        'parentResponseId',
      ),
    ),
  )
  const hasGap = rootParents.size > 1 || roots.some(({ role }) => role !== 'user')
  return parsed && { ...parsed, incomplete: hasGap || Boolean(valueAt(last, 'nextPageToken')) }
}
