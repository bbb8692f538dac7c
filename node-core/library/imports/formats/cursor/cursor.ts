/** Imports Cursor's agent transcripts: JSON Lines of `{role, message}`, named by session id. Subagents are in `<id>/subagents/`. */

import type { Conversation, JsonObject, Message, Part } from '../../../../contract/content.ts'
import { MINUTE } from '../../../../contract/durations.ts'
import { placeOf, textBeside } from '../../reading/beside.ts'
import { parseWrittenTime } from '../../reading/dates.ts'
import { filesByHead } from '../detect.ts'
import { damaged } from '../documents.ts'
import { nonEmptyObject, obj, time } from '../fields.ts'
import type { ExportFile, ExportSource, Format, FormatContext, ImportItem } from '../format.ts'
import { anyHead, candidates, fileStem, shapeOf } from '../heads.ts'
import { parsedJson, projectAt } from '../message-builders.ts'
import { contentParts } from '../shared/content-parts.ts'
import { allRecords } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { buildMessage, linearConversation } from '../shared/linear.ts'
import { withSubagents } from '../shared/subagents.ts'
import { addUnknown, noteUnknown } from '../shared/unknown.ts'
import { speakerOf } from '../speakers.ts'
import { separateReasoning } from './reasoning.ts'

const isTranscript = (head: string): boolean => shapeOf(head).has('role') && shapeOf(head).has('message.content')

export const cursor: Format = {
  source: 'cursor',
  name: 'cursor',
  titleFromPrompt: true,
  detect: async (source) => ((await anyHead(candidates(source, '.jsonl'), isTranscript)) ? 1 : 0),
  async *read(source, context) {
    const sessions = (await filesByHead(candidates(source, '.jsonl'), isTranscript)).map((file) => {
      const folder = /^(.*?)subagents\/[^/]+$/.exec(file.path)?.[1]
      // The session file is in the folder that it names, or beside it.
      const id = file.path.replace(/\.jsonl$/i, '/').replace(/(^|\/)([^/]+\/)\2$/, '$1$2')
      return { id, parent: folder, ref: file.path, file }
    })
    // If the session's own folder was selected, its name is not in the paths.
    const top = sessions.filter(({ ref }) => !ref.includes('/'))
    for (const session of sessions) if (session.parent === '' && top.length === 1) session.parent = top[0]?.id
    yield* withSubagents(
      sessions,
      async function* ({ file }) {
        try {
          return yield* readTranscript(file, context, source)
        } catch (error) {
          return void (yield damaged(source.files.length === 1, error))
        }
      },
      context,
    )
  },
}

async function* readTranscript(
  file: ExportFile,
  context: FormatContext,
  from: ExportSource,
): AsyncGenerator<ImportItem, Conversation | undefined> {
  const messages: Message[] = []
  const lines: JsonObject[] = []
  const written = new Map<Message, Part[]>()
  for (const line of yield* allRecords(file, context.signal)) {
    const content = obj(line['message'])?.['content']
    const role = speakerOf(line['role'])
    if (content === undefined || role === 'unknown') {
      lines.push(line)
      continue
    }
    const parts = await contentParts(content, context)
    const message = buildMessage(role, parts.map(unwrapped), { time: time(line['timestamp']) ?? timeIn(parts) }, line)
    messages.push(message)
    written.set(message, parts)
  }
  const below = /(?:^|\/)(agent-transcripts\/(?:[^/]+\/){0,2})[^/]+$/.exec(placeOf(file))?.[1]
  const trusted = below && (await textBeside(file, `${below.replace(/[^/]+/g, '..')}.workspace-trusted`, from))
  // A window without a folder is named by a number, and one with several folders by its workspace file.
  const workspace =
    /(?:^|\/)projects\/(?!\d+\/|empty-window\/)([^/]+)(?<!code-workspace|workspace-json)\/agent-transcripts\//.exec(
      placeOf(file),
    )?.[1]
  const conversation = linearConversation('cursor', messages, {
    key: /^[\da-f-]{36}$/i.exec(fileStem(file.path))?.[0],
    project: projectAt(obj(parsedJson(trusted))?.['workspacePath']),
    extra: nonEmptyObject({ ...(lines.length > 0 && { lines }), ...(workspace && { workspace }) }),
  })
  noteUnknown(
    conversation,
    lines.filter(({ type }) => type !== 'turn_ended'),
  )
  // Ids are hashes of the parts, so any further cleaning comes after they are assigned.
  for (const [message, parts] of written) message.parts = parts
  const unclear = messages.filter(({ role }) => role === 'assistant').filter(separateReasoning)
  if (conversation) addUnknown(conversation, { unclearReasoning: unclear.length })
  return separateInjected(conversation, { wrapper: 'user_query' })
}

/** Ids are made from the parts in this form. */
const unwrapped = (part: Part): Part =>
  part.type === 'text'
    ? { ...part, text: /^<user_query>(.*)<\/user_query>$/s.exec(part.text.trim())?.[1]?.trim() ?? part.text }
    : part

/** Reads a prompt's `<timestamp>Tuesday, Sep 8, 2026, 1:11 PM (UTC+3)</timestamp>`. */
function timeIn(parts: readonly Part[]): number | undefined {
  const stamp = /^<timestamp>(?:\p{L}+, )?([^<(]{1,60})(?:\(UTC(?:([+-])(\d\d?)(?::?(\d\d))?)?\))?<\/timestamp>/mu
  for (const part of parts) {
    const [, written, sign, hours = 0, minutes = 0] = (part.type === 'text' && stamp.exec(part.text)) || []
    const local = written ? parseWrittenTime(written.trim())?.time : undefined
    if (local !== undefined) return local - (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * MINUTE
  }
  return undefined
}
