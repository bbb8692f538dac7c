/**
 * Imports the localized “Gemini Apps” (formerly Bard) activity log from Google Takeout, as JSON or HTML. The log lists
 * individual turns, newest first. `threads.ts` groups them into conversations. Those without a chat id are `inferred`.
 */

import type { Attachment, Conversation, JsonObject, Message } from '../../../../contract/content.ts'
import { titleFromText } from '../../../../contract/library/title.ts'
import { htmlToMarkdown } from '../../../../text/html-to-markdown.ts'
import { baseName, dirName, headText } from '../detect.ts'
import type { ExportFile, ExportSource, Format, FormatContext } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { put } from '../message-builders.ts'
import { kindOf, mimeOf } from '../mime.ts'
import { type Activity, activitiesOf, isGemini } from './activities.ts'
import { fitInto, joinThreads, messageIds } from './joins.ts'
import { surveyLogs } from './survey.ts'
import { withoutEnding } from './titles.ts'

/** Takeout's HTML begins with its whole style sheet. */
const htmlHead = 256 * 1024

export const gemini: Format = {
  source: 'gemini',
  name: 'gemini',

  async detect(source) {
    for (const file of candidateLogs(source).slice(0, 24)) if (await holdsActivities(file)) return 1
    return 0
  },

  /**
   * The first pass groups records into threads (a few hundred bytes of memory per record). The second yields each thread once
   * complete. Sorted input keeps few threads open; unsorted input only uses more memory.
   */
  async *read(source, context) {
    const files: ExportFile[] = []
    for (const file of candidateLogs(source)) if (await holdsActivities(file)) files.push(file)
    const { threads, records } = yield* surveyLogs(files, context)
    const beside = siblingLookup(source)
    const open = new Map<number, { activity: Activity; file: ExportFile; place: number }[]>()
    let place = -1
    for (const file of files) {
      for await (const activity of activitiesOf(file, context.signal)) {
        if ('error' in activity) {
          yield { type: 'unreadable', ref: `${file.path} #${activity.index + 1}`, reason: activity.error }
          continue
        }
        place++
        const thread = threads.threadOf(place)
        if (thread === undefined) continue
        activity.id = records[place]?.id ?? activity.id
        if (activity.unknownVerb)
          activity.prompt = withoutEnding(activity.prompt.slice(records[place]?.verb?.length), records[place]?.ending)
        const members = open.get(thread) ?? []
        members.push({ activity, file, place })
        if (members.length < threads.sizeOf(thread)) {
          open.set(thread, members)
          continue
        }
        open.delete(thread)
        members.sort((a, b) => threads.rankOf(a.place) - threads.rankOf(b.place))
        const corrected = members.some((member) => records[member.place]?.former)
        for await (const conversation of conversationsOf(members, corrected, beside, context))
          yield { type: 'conversation', ref: refOf(file, conversation), conversation }
      }
    }
  },
}

/** Fits a thread's turns into the stored threads. `corrected` says that an earlier version misread some of them. */
async function* conversationsOf(
  members: readonly Member[],
  corrected: boolean,
  beside: ReturnType<typeof siblingLookup>,
  context: FormatContext,
): AsyncIterable<Conversation> {
  const ids = members.flatMap(({ activity }) => Object.values(messageIds(activity)))
  const stored = (await context.holding?.([keyOf(members), ...ids])) ?? []
  for (const joined of joinThreads(members, stored)) {
    const conversation = await readThread(joined.members, beside, context)
    const kept = joined.kept ?? stored.find(({ key }) => key === conversation.key)
    if (kept) fitInto(conversation, kept)
    // A corrected time can be earlier than the stored one, and must still win the merge.
    if (kept && corrected) conversation.asOf = kept.messages.reduce((end, { time }) => Math.max(end, time ?? 0), 0)
    if (conversation.key.startsWith('thread:')) conversation.inferred = true
    yield conversation
  }
}

const keyOf = ([first]: readonly Member[]): string =>
  first?.activity.chat ? `chat:${first.activity.chat}` : `thread:${first?.activity.id ?? ''}`

const refOf = (file: ExportFile, { title }: Conversation) => `${file.path}${title ? ` “${title}”` : ''}`

/** Returns candidate log files, most likely first. */
function candidateLogs(source: ExportSource): readonly ExportFile[] {
  const logs = source.files.filter(({ path, foreign }) => !foreign && /\.(?:json|html?)$/i.test(path))
  if (source.files.length === 1) return source.files
  // Paths are localized, except for the product name.
  const weight = ({ path }: ExportFile) => (/gemini|bard/i.test(path) ? 2 : /activ|activit|actividad|aktivit/i.test(path) ? 1 : 0)
  return logs.sort((a, b) => weight(b) - weight(a))
}

const hasRecordKeys = (shape: ReadonlyMap<string, string>): boolean =>
  [
    ['safeHtmlItem', 'titleUrl', 'title'],
    ['header', 'products'],
  ].every((keys) => keys.some((key) => shape.has(key) || shape.has(`[].${key}`)))

async function holdsActivities(file: ExportFile): Promise<boolean> {
  if (!/\.html?$/i.test(file.path)) {
    const head = await headText(file)
    if (/^\s*(?:﻿)?\s*\[?\s*\{/.test(head) && hasRecordKeys(shapeOf(head))) return isGemini(head)
    if (!/^\s*</.test(head)) return false
  }
  const head = await headText(file, htmlHead)
  return head.includes('outer-cell') && head.includes('content-cell') && isGemini(head)
}

/** Returns a lookup for files in the same folder as a log. */
function siblingLookup(source: ExportSource): (log: ExportFile, name: string) => ExportFile | undefined {
  const byPath = new Map(source.files.map((file) => [file.path, file]))
  return (log, name) => byPath.get(dirName(log.path) + name)
}

interface Member {
  activity: Activity
  file: ExportFile
}

async function readThread(
  members: readonly Member[],
  beside: (log: ExportFile, name: string) => ExportFile | undefined,
  context: FormatContext,
): Promise<Conversation> {
  const messages: Message[] = []
  const append = (id: string, role: 'user' | 'assistant', { time }: Activity): Message => {
    const message: Message = { id, parent: messages.at(-1)?.id ?? null, role, parts: [] }
    put(message, 'time', time)
    messages.push(message)
    return message
  }
  const attach = async (message: Message, names: readonly string[], file: ExportFile) => {
    for (const name of names) message.parts.push(await readAttachment(name, beside(file, name), context))
  }
  for (const { activity, file } of members) {
    if (activity.prompt !== '' || activity.attached.length > 0) {
      const question = append(messageIds(activity).question, 'user', activity)
      await attach(question, activity.attached, file)
      if (activity.prompt !== '') question.parts.push({ type: 'text', text: activity.prompt })
      if (activity.answers.length === 0) put(question, 'extra', activity.extra)
    }
    if (activity.answers.length === 0 && activity.pictures.length === 0 && !activity.canvas) continue
    const answer = append(messageIds(activity).answer, 'assistant', activity)
    for (const [index, html] of activity.answers.entries()) {
      const text = htmlToMarkdown(html)
      if (text === '') continue
      const citations: readonly JsonObject[] = index === 0 ? activity.sources : []
      answer.parts.push(citations.length > 0 ? { type: 'text', text, citations } : { type: 'text', text })
    }
    if (activity.canvas) answer.parts.push({ type: 'artifact', id: activity.id, kind: 'document', ...activity.canvas })
    await attach(answer, activity.pictures, file)
    put(answer, 'extra', activity.extra)
  }
  const first = members[0]?.activity
  const conversation: Conversation = { source: 'gemini', key: keyOf(members), messages }
  put(conversation, 'title', titleOf(members))
  put(conversation, 'created', first?.time)
  put(conversation, 'updated', members.at(-1)?.activity.time)
  return conversation
}

/** The first line of the first question: the log has no titles. */
function titleOf(members: readonly Member[]): string | undefined {
  return members.map(({ activity }) => titleFromText(activity.canvas?.title ?? activity.prompt)).find(Boolean)
}

async function readAttachment(name: string, file: ExportFile | undefined, context: FormatContext): Promise<Attachment> {
  const mime = mimeOf(undefined, name)
  const part: Attachment = { type: 'attachment', kind: kindOf(mime), name: baseName(name), mime, pointer: name }
  if (file === undefined) return part
  part.size = file.size
  part.blob = await context.attach(file)
  return part
}
