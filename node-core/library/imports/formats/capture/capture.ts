/** Imports one captured conversation, pasted text, and chat pages that were saved from a browser. */
import { z } from 'zod'
import { type Capture, captureLimits, chatSites, parseOrUndefined } from '../../../../contract/capture.ts'
import type { Conversation } from '../../../../contract/content.ts'
import { importReason } from '../../../../contract/library/import-reasons.ts'
import { speakerAnswer } from '../../../../contract/library/speakers.ts'
import { htmlToMarkdown } from '../../../../text/html-to-markdown.ts'
import { isPage, Labels } from '../../../../text/speaker-labels.ts'
import { importError } from '../../reading/errors.ts'
import { memoryFile } from '../../reading/export-file.ts'
import { decode } from '../../reading/text.ts'
import { aider } from '../aider/aider.ts'
import { idOfPointer } from '../chatgpt/assets.ts'
import { isExportPage } from '../chatgpt/page.ts'
import { claudeCodeText } from '../claude-code/text-export.ts'
import { codexAppCopy } from '../codex/app-copy.ts'
import { headText } from '../detect.ts'
import { damaged } from '../documents.ts'
import type { ExportFile, Format, FormatContext, ImportItem } from '../format.ts'
import { candidates } from '../heads.ts'
import { kindOf, unknownMime } from '../mime.ts'
import { perplexity } from '../perplexity/markdown.ts'
import { readSaved } from '../saved.ts'
import { markdownText } from '../shared/markdown-lines.ts'
import { plainMessages } from '../transcript/messages.ts'
import { bookmarkIn } from './bookmark.ts'
import { readGemini } from './gemini.ts'
import { pageOf, readPage } from './page.ts'
import { type Parsed, type Reader, readChatgpt, readClaude, readDeepseek, readGrok } from './sites.ts'

const INCOMPLETE_TAG = 'possibly incomplete'

const captureSchema = z.object({
  site: z.enum([...chatSites, 'page', 'text']),
  replies: z.array(z.string()).min(1),
  id: z.string().max(200).optional(),
  shared: z.boolean().optional(),
  url: z.string().max(2048).optional(),
  title: z.string().max(1000).optional(),
  ...speakerAnswer.shape,
  files: z
    .array(z.object({ pointer: z.string(), mime: z.string().max(200), base64: z.string() }))
    .max(captureLimits.files)
    .optional(),
})

const readers: Readonly<Record<Exclude<Capture['site'], 'text'>, Reader>> = {
  chatgpt: readChatgpt,
  claude: readClaude,
  gemini: readGemini,
  deepseek: readDeepseek,
  grok: readGrok,
  page: readPage,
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
      const { site, replies, me, assistant, document } = data.vivimCapture
      const items =
        site === 'text'
          ? readPasted(file.path, replies[0] ?? '', { ...context, answer: { me, assistant, document } })
          : itemsOf(file.path, { ...data.vivimCapture, site }, context, data.automatic)
      for await (const item of items) {
        // Text has no date, and would be listed last in the library.
        if (item.type === 'conversation' && (site === 'text' || site === 'page')) item.conversation.updated ??= data.time
        yield item
      }
    }
  },
}

/** A page names its own address in a comment, a canonical link or a `meta` tag. */
const shareAddress =
  /<(?:!-- saved from|link|meta)\b[^<>]{0,300}https:\/\/(?:chatgpt\.com|chat\.openai\.com|claude\.ai|gemini\.google\.com|chat\.deepseek\.com|grok\.com)\/(?:share|s)\//i

/** Its turns may come after megabytes of styles, so the whole page is read. ChatGPT's `chat.html` only repeats its export. */
async function chatPageIn(file: ExportFile): Promise<string | undefined> {
  const head = await headText(file)
  if (!/^\s*</.test(head) || file.size > captureLimits.bytes || isExportPage(head)) return undefined
  if (!isPage(head) && !/\.html?$/i.test(file.path)) return undefined
  const html = decode(await file.bytes(captureLimits.bytes))
  return shareAddress.test(head) || pageOf(html).turns.length > 1 || Labels.of(htmlToMarkdown(html)).certain() ? html : undefined
}

export const savedPage: Format = {
  source: 'transcript',
  name: 'share-page',
  titleFromPrompt: true,
  async detect(source) {
    for (const file of candidates(source, '.html', '.htm')) if (await chatPageIn(file)) return 1
    return 0
  },
  async *read(source, context) {
    for (const file of candidates(source, '.html', '.htm'))
      try {
        const html = await chatPageIn(file)
        if (html) yield* itemsOf(file.path, { site: 'page', shared: true, replies: [html] }, context)
      } catch (error) {
        yield damaged(source.files.length === 1, error)
      }
  },
}

/** The formats that a paste may have. An export with ids or edits is not among them, because an add-only token can paste. */
const pastedFormats = [savedPage, perplexity, claudeCodeText, codexAppCopy, aider, plainMessages]

async function* readPasted(ref: string, text: string, context: FormatContext): AsyncIterable<ImportItem> {
  const bookmark = !context.answer?.me && bookmarkIn(text)
  if (bookmark) return yield { type: 'conversation', ref, conversation: bookmark }
  const source = { name: ref, files: [memoryFile(ref, Buffer.from(text))] }
  for (const format of context.answer?.me || context.answer?.document ? [] : pastedFormats)
    if (await format.detect(source)) return yield* format.read(source, context)
  yield* readSaved(ref, text, context, true)
}

/** Reads a file as if it was pasted. It is never detected. */
export const pastedText: Format = {
  source: 'transcript',
  name: 'text',
  titleFromPrompt: true,
  detect: async () => 0,
  async *read({ files }, context) {
    for (const file of files) yield* readPasted(file.path, await markdownText(file, context.signal), context)
  },
}

/** Throws `site-changed` instead of saving a conversation without content. */
async function* itemsOf(
  ref: string,
  captured: Capture & { site: keyof typeof readers },
  context: FormatContext,
  automatic = false,
): AsyncIterable<ImportItem> {
  const parsed: Parsed | undefined = await readers[captured.site](captured, context)
  if (!parsed || !hasContent(parsed.conversation)) throw importError('site-changed', ref, importReason('capture-changed'))
  const { conversation, incomplete, sourceText } = parsed
  if (automatic && (await context.keepDeleted?.(conversation.source, conversation.key)))
    return yield { type: 'warning', ref, reason: importReason('capture-deleted') }
  await attachFiles(conversation, captured, context)
  if (incomplete) {
    conversation.tags = [...(conversation.tags ?? []), INCOMPLETE_TAG]
    yield { type: 'warning', ref, reason: importReason('capture-incomplete') }
  }
  yield { type: 'conversation', ref, conversation, ...(sourceText !== undefined && { sourceText }) }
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
