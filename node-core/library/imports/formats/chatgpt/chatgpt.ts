/**
 * Imports ChatGPT exports: `conversations.json` or its shards, plus assets, group chats and documents. Accepts a bare file,
 * a folder, a ZIP, or the privacy portal's nested ZIPs.
 */
import type { Conversation, Json } from '../../../../contract/content.ts'
import { jsonElements } from '../../reading/json.ts'
import { createDuplicateFilter } from '../deduplicate.ts'
import { baseName } from '../detect.ts'
import { unpackEmbedded } from '../embedded.ts'
import { obj, refOf, str } from '../fields.ts'
import type { ExportSource, Format, FormatContext, ImportItem } from '../format.ts'
import { type ElementKeys, filesOf, someFile } from '../lists.ts'
import { repaired } from '../tree.ts'
import { assetsOf } from './assets.ts'
import { readConversation } from './conversation.ts'
import { readGroupChat } from './group.ts'
import { addLibraryFiles, libraryFileOf } from './library.ts'
import { missingParts } from './manifest.ts'
import { addShown } from './shown.ts'
import { readDocument, sidecarRecords } from './sidecars.ts'

const named = /^conversations(?:[-_]\d+)?\.json$/i
const isMapping = (has: ElementKeys) => has('mapping') && !has('inserted_at')
const sideFiles = /^(?:message_feedback|shared_conversations|conversation_asset_file_names|export_manifest|group_chats)\.json$/i

export const chatgpt: Format = {
  source: 'chatgpt',
  name: 'chatgpt',

  async detect(source) {
    if (await someFile(source, isMapping)) return 1
    const names = source.files.map((file) => baseName(file.path))
    return names.some((name) => named.test(name)) && names.some((name) => sideFiles.test(name)) ? 0.6 : 0
  },

  async *read(source, context) {
    const assets = await assetsOf(source, context)
    const isFirst = createDuplicateFilter()
    const feedback = await sidecarRecords(source, 'message_feedback.json', context.signal)
    const shared = await sidecarRecords(source, 'shared_conversations.json', context.signal)

    const library = Map.groupBy(
      assets.library.flatMap((record) => libraryFileOf(record) ?? []),
      ({ chat }) => chat,
    )

    const settle = async (conversation: Conversation): Promise<Conversation> => {
      addShown(conversation.messages)
      const files = library.get(conversation.key)
      if (files) addLibraryFiles(conversation, files)
      await unpackEmbedded(conversation.messages, context)
      for (const { parts } of conversation.messages)
        for (const part of parts) if (part.type === 'attachment') await assets.resolve(part)
      const beside: Record<string, Json> = {}
      if (feedback.has(conversation.key)) beside['feedback'] = feedback.get(conversation.key) ?? []
      if (shared.has(conversation.key)) beside['shared'] = shared.get(conversation.key) ?? []
      return Object.keys(beside).length === 0 ? conversation : { ...conversation, extra: { ...conversation.extra, ...beside } }
    }

    yield* missingParts(source, context.signal)
    for (const file of await filesOf(source, named, isMapping)) {
      for await (const element of jsonElements(file, { signal: context.signal })) {
        const ref = refOf(file.path, element.index, 'value' in element ? str(obj(element.value)?.['title']) : undefined)
        if ('error' in element) {
          yield { type: 'unreadable', ref, reason: element.error }
          continue
        }
        const read = readConversation(element.value)
        if ('reason' in read) yield { type: 'unreadable', ref, reason: read.reason }
        else if (isFirst(read)) yield { type: 'conversation', ref, conversation: await settle(read), ...repaired(read) }
      }
    }
    yield* groupChats(source, context, settle, isFirst)
    yield* documents(source, context)
  },
}

async function* groupChats(
  source: ExportSource,
  { signal }: FormatContext,
  settle: (conversation: Conversation) => Promise<Conversation>,
  isFirst: (conversation: Conversation) => boolean,
): AsyncIterable<ImportItem> {
  for (const file of source.files) {
    if (!/^group_chats\.json$/i.test(baseName(file.path))) continue
    for await (const element of jsonElements(file, { signal })) {
      const ref = refOf(file.path, element.index)
      const read = 'error' in element ? { reason: element.error } : readGroupChat(element.value)
      if (read === undefined) continue
      if ('reason' in read) yield { type: 'unreadable', ref, reason: read.reason }
      else if (isFirst(read)) yield { type: 'conversation', ref, conversation: await settle(read), ...repaired(read) }
    }
  }
}

async function* documents(source: ExportSource, { signal }: FormatContext): AsyncIterable<ImportItem> {
  for (const file of source.files) {
    if (!/(?:^|\/)textdocs\/[^/]+\.json$/i.test(file.path)) continue
    for await (const element of jsonElements(file, { signal })) {
      const ref = refOf(file.path, element.index)
      if ('error' in element) yield { type: 'unreadable', ref, reason: element.error }
      else yield { type: 'conversation', ref, conversation: readDocument(element.value, baseName(file.path), element.index) }
    }
  }
}
