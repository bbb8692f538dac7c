/**
 * Imports the tasks of Cline and of its fork Roo Code: `tasks/<id>/api_conversation_history.json`, a list of messages as sent
 * to the model. Tool results and the editor's state are sent in the user's role.
 */
import type { Conversation, Message, Part } from '../../../../contract/content.ts'
import { baseName, dirName, headText } from '../detect.ts'
import { time } from '../fields.ts'
import type { ExportFile, Format } from '../format.ts'
import { shapeOf } from '../heads.ts'
import { put } from '../message-builders.ts'
import { allRecords, fileFormat } from '../shared/file-format.ts'
import { separateInjected } from '../shared/injected.ts'
import { linearConversation } from '../shared/linear.ts'
import { speakerOf } from '../speakers.ts'
import { readMessage } from '../transcript/messages.ts'

const isTask = (head: string): boolean =>
  /^\s*(?:<task>|<user_message>)/.test(shapeOf(head).get('[].content[].text') ?? '') && shapeOf(head).get('[].role') === 'user'

export const cline: Format = fileFormat({
  source: 'cline',
  endings: ['.json'],
  matches: isTask,
  async *read(file, context, { files }) {
    const messages: Message[] = []
    for (const raw of yield* allRecords(file, context.signal)) {
      const message = await readMessage(raw, context, speakerOf(raw['role']))
      put(message, 'time', time(raw['ts']))
      messages.push(message)
    }
    const conversation = linearConversation('cline', messages)
    if (!conversation) return
    // Earlier versions stored tasks as plain message lists. Those are repaired in place, keeping their notes and tags.
    if (await context.find?.('transcript', conversation.key)) conversation.source = 'transcript'
    put(conversation, 'created', conversation.created ?? (await startOf(file, files)))
    for (const message of messages) if (message.role === 'user') sortPrompt(message)
    yield separateInjected(conversation)
  },
})

/** The time of the first message in the task's panel, or else the folder's name, which is a time in Cline. */
async function startOf(file: ExportFile, files: readonly ExportFile[]): Promise<number | undefined> {
  const folder = dirName(file.path)
  const panel = files.find(({ path }) => path === `${folder}ui_messages.json`)
  return time(panel && shapeOf(await headText(panel)).get('[].ts')) ?? time(/^\d{13}$/.exec(baseName(folder.slice(0, -1)))?.[0])
}

const ownWords = /<(task|feedback|answer|user_message)>([\s\S]*)<\/\1>/
/** Such as `[read_file for 'a.ts'] Result:`. */
const resultHeading = /^\s*\[\w+(?: for [\s\S]*?)?\]\sResult:/i
/** The heading of a result that the person wrote. */
const replyHeading = /^\s*\[(?:ask_followup_question|attempt_completion|plan_mode_respond)(?: for [\s\S]*?)?\]\sResult:\s*/
/** Such as `[ERROR]` or `[TASK RESUMPTION]`. */
const notice = /^\s*(?:\[[A-Z ]+\]|# (?:task_progress|TODO LIST))/i

/** The person's words are always in a tag. Other text after a result's heading is that result. */
function sortPrompt(message: Message): void {
  const parts: Part[] = []
  const injected: string[] = []
  let inResult = false
  // An image is the person's, unless it comes with a tool's result, as a browser screenshot does.
  const hasOwnFile =
    message.parts.some(({ type }) => type === 'attachment') &&
    !message.parts.some((part) => part.type === 'tool-result' || (part.type === 'text' && resultHeading.test(part.text)))
  for (const part of message.parts) {
    const text = part.type === 'text' || part.type === 'tool-result' ? part.text : ''
    const body = text.replace(replyHeading, '')
    const start = /<(?:task|feedback|answer|user_message)>/.exec(body.slice(0, 1000))?.index
    // Tags in a file that a tool read are not the person's.
    const isReply =
      start !== undefined &&
      /^(?:\s*|\[TASK RESUMPTION\][\s\S]*|(?:The user|New instructions|New message to respond to)[\s\S]*)$/.test(
        body.slice(0, start),
      )
    const own = isReply ? ownWords.exec(body.slice(start)) : null
    inResult ||= resultHeading.test(text) || notice.test(text)
    if (own) {
      parts.push({ type: 'text', text: own[2]?.trim() ?? '' })
      injected.push(text.replace(own[0], '').trim())
    } else if (part.type !== 'text') parts.push(part)
    else if (text.trimStart().startsWith('<environment_details>') || (inResult && (hasOwnFile || parts[0]?.type === 'text')))
      injected.push(text)
    else parts.push(inResult ? { type: 'tool-result', text } : part)
  }
  message.parts = parts
  if (injected.some(Boolean)) message.extra = { ...message.extra, injected: injected.filter(Boolean) }
  if (hasOwnFile || parts.some(({ type }) => type === 'text')) return
  message.role = 'tool'
  message.folded = true
}

/** Releases up to 0.9.0 stored a prompt that resumed a task in Plan mode as a tool's result. Changes the conversation in place. */
export function restoreResumedPrompts({ messages }: Conversation): void {
  for (const message of messages.filter(({ role }) => role === 'tool'))
    for (const [at, part] of message.parts.entries()) {
      const isResumed = part.type === 'tool-result' && /^New message to respond to with plan_mode/.test(part.text)
      const text = isResumed && ownWords.exec(part.text)?.[2]?.trim()
      if (!text) continue
      message.parts[at] = { type: 'text', text }
      message.role = 'user'
      delete message.folded
    }
}
