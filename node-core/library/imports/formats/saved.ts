/**
 * The one path for what a person saved by hand and no format recognizes: a text, a page or a JSON list, as a file or a paste.
 * It asks who speaks, and reads the text once that is answered.
 */
import { isUtf8 } from 'node:buffer'
import { attempt } from '../../../contract/attempt.ts'
import type { Conversation, Json, JsonObject } from '../../../contract/content.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { type ImportReason, importReason } from '../../../contract/library/import-reasons.ts'
import { titleFromText } from '../../../contract/library/title.ts'
import { htmlToMarkdown } from '../../../text/html-to-markdown.ts'
import { isPage, Labels, type SpeakerChoice } from '../../../text/speaker-labels.ts'
import { elementLimit } from '../reading/limits.ts'
import { arr, objects } from './fields.ts'
import type { ExportFile, Format, FormatContext, ImportItem } from './format.ts'
import { put } from './message-builders.ts'
import { markdownText } from './shared/markdown-lines.ts'
import { addUnknown } from './shared/unknown.ts'
import { listChoices, readLists } from './transcript/inferred-list.ts'
import { readTranscript } from './transcript/markdown.ts'
import { wholeText } from './transcript/stored-ids.ts'

/** Whether the file is text that a person may have saved. */
export async function isSavedText(file: ExportFile): Promise<boolean> {
  if (file.size > elementLimit || /\.(?!(?:md|markdown|txt|text|log|html?|jsonl?)$)[a-z]\w{0,7}$/i.test(file.path)) return false
  const head = await file.head(4096)
  return !head.includes(0) && [0, 1, 2, 3].some((cut) => isUtf8(head.subarray(0, head.length - cut)))
}

/** The records of JSON or JSON Lines. Undefined for other text. */
function recordsIn(text: string): JsonObject[] | undefined {
  if (!/^\s*[[{]/.test(text)) return undefined
  const value = attempt((): Json => JSON.parse(text)) ?? attempt((): Json => JSON.parse(`[${text.trim().replace(/\n+/g, ',')}]`))
  return value === undefined ? undefined : objects(arr(value) ?? [value])
}

const emphasis = /(?<![\w`*])([*`])([^\s`*](?:[^\n`*]{0,200}[^\s`*])?)\1(?![\w`*])/g

const wordsOf = (text: string): string => (isPage(text) ? htmlToMarkdown(text) : text)

/** The speakers to offer. Undefined for JSON that holds no list of turns, which is data and not a document. */
export function choicesIn(text: string): SpeakerChoice[] | undefined {
  const records = recordsIn(text)
  const choices = records ? listChoices(records) : Labels.of(wordsOf(text)).choices()
  return records && choices.length === 0 ? undefined : choices
}

/** Why a file was not imported without an answer. */
export function unclearReason(choices: readonly SpeakerChoice[]): ImportReason {
  const [first, second] = choices[0]?.speakers ?? []
  return first && second
    ? importReason('speakers-unclear', { first: first.label, second: second.label })
    : importReason('speakers-none')
}

/** One answer, as the Copy button of an AI app gives it. The role changes after the ids are made, so that a stored copy is repaired in place. */
function markAsAnswer(conversation: Conversation, text: string): void {
  for (const message of conversation.messages) message.role = 'assistant'
  const plain = text.trimStart().slice(0, 2000).replace(emphasis, '$2')
  put(conversation, 'title', titleFromText(plain.replaceAll('**', '').replace(/^(?:[-*>] |-{3,}$)/gm, '')))
}

/**
 * Splits the text if its speakers are certain or answered, and otherwise keeps it whole: a paste as an answer, and a file as the
 * user's. Error: `bad-request` for an answer that does not fit.
 */
export async function* readSaved(ref: string, text: string, context: FormatContext, isPasted = false): AsyncIterable<ImportItem> {
  const { me, document } = context.answer ?? {}
  const sourceText = wordsOf(text)
  const records = document ? undefined : recordsIn(text)
  let isRead = false
  for await (const conversation of records ? readLists(records, context) : []) {
    isRead = true
    yield { type: 'conversation', ref, conversation }
  }
  if (isRead) return
  const split = document || records ? undefined : await readTranscript(sourceText, context)
  if (split && isPage(text)) addUnknown(split, { guessedLayout: split.messages.length })
  if (split) return yield { type: 'conversation', ref, conversation: split, sourceText }
  const choices = document ? [] : (choicesIn(text) ?? [])
  const [first, second] = choices[0]?.speakers ?? []
  if (me !== undefined)
    throw new VivimError(
      'bad-request',
      first && second ? `me: must be “${first.label}” or “${second.label}”.` : 'me: no two labels take turns in the text.',
    )
  const conversation = wholeText(sourceText)
  if (!conversation) throw new VivimError('import-empty')
  if (isPasted) markAsAnswer(conversation, sourceText)
  const reason =
    first && second ? importReason('labels-unknown', { first: first.label, second: second.label }) : importReason('kept-whole')
  yield { type: 'warning', ref, reason }
  yield { type: 'conversation', ref, conversation }
}

/** Reads the files that the person answered for. It is never detected. */
export const answeredText: Format = {
  source: 'transcript',
  name: 'text',
  titleFromPrompt: true,
  detect: async () => 0,
  async *read({ files }, context) {
    for (const file of files.filter(({ foreign }) => !foreign))
      try {
        yield* readSaved(file.path, await markdownText(file, context.signal), context)
      } catch (error) {
        if (files.length === 1 || !isVivimError(error, 'bad-request', 'import-empty')) throw error
        yield { type: 'warning', ref: file.path, reason: importReason('file-unused') }
      }
  },
}
