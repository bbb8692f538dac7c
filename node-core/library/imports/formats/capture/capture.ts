/** Imports one captured conversation, and share pages that were saved from a browser. */
import { z } from 'zod'
import { type Capture, captureLimits, chatSites, parseOrUndefined } from '../../../../contract/capture.ts'
import type { Conversation } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { importError } from '../../reading/errors.ts'
import { memoryFile } from '../../reading/export-file.ts'
import { decode } from '../../reading/text.ts'
import { idOfPointer } from '../chatgpt/assets.ts'
import { headText } from '../detect.ts'
import type { ExportFile, Format, FormatContext, ImportItem } from '../format.ts'
import { kindOf, unknownMime } from '../mime.ts'
import { fileFormat } from '../shared/file-format.ts'
import { readGemini } from './gemini.ts'
import { readPage, readText } from './page.ts'
import { type Parsed, type Reader, readChatgpt, readClaude, readDeepseek, readGrok } from './sites.ts'

const INCOMPLETE_TAG = 'possibly incomplete'

const captureSchema = z.object({
  site: z.enum([...chatSites, 'page', 'text']),
  replies: z.array(z.string()).min(1),
  id: z.string().max(200).optional(),
  shared: z.boolean().optional(),
  url: z.string().max(2048).optional(),
  title: z.string().max(1000).optional(),
  me: z.string().max(200).optional(),
  files: z
    .array(z.object({ pointer: z.string(), mime: z.string().max(200), base64: z.string() }))
    .max(captureLimits.files)
    .optional(),
})

const readers: Readonly<Record<Capture['site'], Reader>> = {
  chatgpt: readChatgpt,
  claude: readClaude,
  gemini: readGemini,
  deepseek: readDeepseek,
  grok: readGrok,
  page: readPage,
  text: readText,
}

/** The node wraps each capture in this object, so that no other format can claim it. */
const isCapture = async (file: ExportFile): Promise<boolean> => (await headText(file)).startsWith('{"vivimCapture":')

export const capture: Format = {
  source: 'transcript',
  name: 'capture',
  titleFromPrompt: true,
  detect: async ({ files: [file, other] }) => (file && !other && (await isCapture(file)) ? 1 : 0),
  async *read({ files }, context) {
    for (const file of files) {
      if (!(await isCapture(file))) continue
      const json = decode(await file.bytes(captureLimits.bytes + 1024, context.signal))
      const { data } = z
        .object({ vivimCapture: captureSchema, time: z.int(), automatic: z.boolean().default(false) })
        .safeParse(parseOrUndefined(json))
      if (!data) throw importError('import-damaged', file.path, importReason('not-of-export', { place: 'vivimCapture' }))
      yield* itemsOf(file.path, data.vivimCapture, context, data)
    }
  },
}

/** A page names its own address in a comment, a canonical link or a `meta` tag. */
const shareAddress =
  /<(?:!-- saved from|link|meta)\b[^<>]{0,300}https:\/\/(?:chatgpt\.com|chat\.openai\.com|claude\.ai|gemini\.google\.com|chat\.deepseek\.com|grok\.com)\/(?:share|s)\//i

export const sharePage: Format = fileFormat({
  source: 'transcript',
  name: 'share-page',
  endings: ['.html', '.htm'],
  matches: (head) => /^\s*</.test(head) && shareAddress.test(head),
  async *read(file, context) {
    const html = decode(await file.bytes(captureLimits.bytes, context.signal))
    yield* itemsOf(file.path, { site: 'page', shared: true, replies: [html] }, context)
  },
})

/** Throws `site-changed` instead of saving a conversation without content. */
async function* itemsOf(
  ref: string,
  captured: Capture,
  context: FormatContext,
  { time, automatic }: { time?: number; automatic?: boolean } = {},
): AsyncIterable<ImportItem> {
  const parsed: Parsed | undefined = await readers[captured.site](captured, context)
  if (!parsed || !hasContent(parsed.conversation)) throw importError('site-changed', ref, importReason('capture-changed'))
  const { conversation, incomplete } = parsed
  if (automatic && (await context.keepDeleted?.(conversation.source, conversation.key)))
    return yield { type: 'warning', ref, reason: importReason('capture-deleted') }
  await attachFiles(conversation, captured, context)
  // Text has no date, and would be listed last in the library.
  if (time && conversation.source === 'transcript') conversation.updated ??= time
  if (parsed.warning) yield { type: 'warning', ref, reason: parsed.warning }
  if (incomplete) {
    conversation.tags = [...(conversation.tags ?? []), INCOMPLETE_TAG]
    yield { type: 'warning', ref, reason: importReason('capture-incomplete') }
  }
  yield { type: 'conversation', ref, conversation }
}

/** A renamed field leaves all prompts or all answers empty. */
function hasContent({ messages }: Conversation): boolean {
  const sides = (['user', 'assistant'] as const)
    .map((side) => messages.filter(({ role }) => role === side))
    .filter((side) => side.length > 0)
  return sides.length > 0 && sides.every((side) => side.some(({ parts }) => parts.some(({ type }) => type !== 'unknown')))
}

async function attachFiles({ messages }: Conversation, { files = [] }: Capture, context: FormatContext): Promise<void> {
  const byPointer = new Map(files.map((file) => [file.pointer, file]))
  for (const part of messages.flatMap(({ parts }) => parts)) {
    if (part.type !== 'attachment') continue
    const file = byPointer.get(part.pointer) ?? byPointer.get(idOfPointer(part.pointer))
    if (!file) continue
    const bytes = Buffer.from(file.base64, 'base64')
    part.blob = await context.attach(memoryFile(part.name, bytes))
    part.size ??= bytes.length
    if (part.mime !== unknownMime || !file.mime) continue
    part.mime = file.mime
    if (part.kind === 'file') part.kind = kindOf(file.mime)
  }
}
