/**
 * Shows what the person said through a tool as their own message: answers to the agent's questions, and the reason for a refusal.
 * Invariant: a tool's output is never taken for their words. An answer needs a question tool, and a refusal needs a failed call.
 */

import type { Conversation, Json, Message, Part, Role } from '../../../../contract/content.ts'
import { withoutInjected } from '../../../../text/injected.ts'
import { arr, obj, objects, str } from '../fields.ts'
import { emptyMessage, parsedJson, put } from '../message-builders.ts'
import { choicesOf, isQuestionTool, wordingOf } from './carried.ts'
import { markInjected } from './injected.ts'

type Call = Extract<Part, { type: 'tool-call' }>
type Result = Extract<Part, { type: 'tool-result' }>
interface Reply {
  question?: string | undefined
  /** A question with choices is shown even if it was not answered. */
  hasChoices?: boolean
  answer: string
}

/** The words of Claude Code, opencode and Copilot CLI before the person's. */
const refusal =
  /^(?:Error: )?(?:(?:The user doesn't want to proceed with this tool use|Permission for this tool use was denied)\.[^\n]{0,300} [Tt]he user said:|The user rejected [^\n]{0,80}?feedback:)\s/
export const isRefusal = (result: string): boolean => refusal.test(result)
/** Claude Code may add a note for the model after the person's words. */
const refusalNote = /\n\nNote: The user's next message[\s\S]*$/
/** Gemini CLI's result when the person asks for changes to a plan. */
const planFeedback = /^Plan rejected\. User feedback: ([\s\S]*?)(?:\n\nThe plan is stored at[\s\S]*)?$/
const MAX_QUESTIONS = 50

/** Copilot answers the agent's question itself when nobody attends. */
export const isUnattended = ({ id, parts: [part] }: Message): boolean =>
  /-reply-\d+$/.test(id) && part?.type === 'text' && part.text.startsWith('The user is not available to respond')

/** An answer is a string, a list, or an object with the chosen options and free text. */
function wordsIn(answer: Json | undefined, depth = 0): string[] {
  if (typeof answer === 'string') return [answer.replace(/^user_note: /, '')]
  if (!answer || depth > 3) return []
  const { answers, selectedValue, selectedValues, freeformValue, notes } = obj(answer) ?? {}
  return (arr(answer) ?? [answers, selectedValue, selectedValues, freeformValue, notes]).flatMap((one) => wordsIn(one, depth + 1))
}

/** Reads an answer from a sentence such as `…: "Which?"="This", "Why?"="Because". You can now continue.` */
function answerInSentence(sentence: string, question: string, later: readonly string[]): string | undefined {
  const at = sentence.indexOf(`"${question}"="`)
  if (at < 0) return undefined
  const rest = sentence.slice(at + question.length + 4)
  const ends = later.map((next) => rest.indexOf(`", "${next}"="`)).filter((end) => end >= 0)
  const answer = rest.slice(0, ends.length > 0 ? Math.min(...ends) : Math.max(0, rest.lastIndexOf('". ')))
  return answer === 'Unanswered' ? undefined : answer
}

function answersTo({ name, input }: Call, result: Result): Reply[] {
  const questions = objects(obj(input)?.['questions'] ?? [input]).slice(0, MAX_QUESTIONS)
  const data = obj(obj(result.raw)?.['toolUseResult']) ?? obj(parsedJson(result.text))
  const [answers, annotations] = [obj(data?.['answers']), obj(data?.['annotations'])]
  return questions.flatMap((one, at) => {
    // Codex can ask for a password.
    if (one['isSecret'] || one['is_secret']) return []
    const question = wordingOf(one)
    const given = answers
      ? (answers[str(one['id']) ?? question] ?? answers[question] ?? answers[at])
      : (answerInSentence(result.text, question, questions.slice(at + 1).map(wordingOf)) ??
        /(?:^User (?:selected|responded):|\n\*\*Answer:\*\*) ([\s\S]*)/.exec(result.text)?.[1] ??
        result.text.split(`\n**${str(one['header'])}**: `)[1]?.split('\n**')[0] ??
        // Cline's result is the answer itself.
        (name === 'ask_question' && !data ? result.text : undefined))
    return {
      question: `${question}\n\n${choicesOf(one)}`.trim(),
      hasChoices: choicesOf(one) !== '',
      answer: [...wordsIn(given), ...wordsIn(annotations?.[question])].filter(Boolean).join('\n\n'),
    }
  })
}

function repliesIn(result: Result, call: Call | undefined): Reply[] {
  const refused = result.error ? refusal.exec(result.text) : null
  if (refused) return [{ answer: withoutInjected(result.text.slice(refused[0].length)).replace(refusalNote, '') }]
  if (call?.name === 'exit_plan_mode') return [{ answer: planFeedback.exec(result.text)?.[1] ?? '' }]
  return call && isQuestionTool(call.name) && !result.error ? answersTo(call, result) : []
}

/** The messages that follow `message`: each question, each answer, and the rest of the agent's turn if it has text. */
function followersOf(message: Message, replies: readonly Reply[], end: number): Message[] {
  const added: Message[] = []
  function add(suffix: string, role: Role, parts: Part[]): void {
    const next = { ...emptyMessage(`${message.id}-${suffix}`, (added.at(-1) ?? message).id, role), parts }
    put(next, 'time', message.time)
    if (role === 'assistant') put(next, 'model', message.model)
    if (message.folded && message.role === 'assistant') next.folded = true
    if (isUnattended(next)) markInjected(next)
    added.push(next)
  }
  for (const [at, { question, answer }] of replies.entries()) {
    if (question) add(`question-${at}`, 'assistant', [{ type: 'text', text: question }])
    if (answer.trim()) add(`reply-${at}`, 'user', [{ type: 'text', text: answer.trim() }])
  }
  if (message.parts.slice(end).some(({ type }) => type === 'text')) add('rest', message.role, message.parts.splice(end))
  return added
}

/** Changes the conversation in place. The tool calls and their results stay. Returns the calls that have a result. */
export function showReplies(conversation: Conversation): ReadonlySet<Part> {
  const ended = new Set<Part>()
  const calls = new Map<string | undefined, Call>()
  /** The last added message, by the message that it follows. */
  const ends = new Map<string | null | undefined, string>()
  const messages: Message[] = []
  const added = new Set<Message>()
  /** Some formats have no call ids. A result is then matched only if one call awaits it. */
  let waiting: Call[] = []
  let results = 0
  function callOf({ id }: Result): Call | undefined {
    const call = (id && calls.get(id)) || (waiting.length === 1 ? waiting[0] : undefined)
    if (call) ended.add(call)
    if (++results >= waiting.length) [waiting, results] = [[], 0]
    return call
  }
  function visit(message: Message): Message | undefined {
    const replies: Reply[] = []
    let end = 0
    for (const [at, part] of message.parts.entries()) {
      if (part.type === 'text' && replies.length > 0) break
      if (part.type === 'tool-call') {
        calls.set(part.id, part)
        waiting.push(part)
      } else if (part.type === 'tool-result') {
        const found = repliesIn(part, callOf(part)).filter(({ answer, hasChoices }) => hasChoices || answer.trim() !== '')
        replies.push(...found)
        if (found.length > 0) end = at + 1
      }
    }
    if (replies.length === 0) return undefined
    const followers = followersOf(message, replies, end)
    messages.push(...followers)
    for (const follower of followers) added.add(follower)
    return followers.at(-1)
  }
  for (const message of conversation.messages) {
    messages.push(message)
    if (message.role === 'user' && !message.folded) [waiting, results] = [[], 0]
    for (let last = message.hidden ? undefined : visit(message); last; last = visit(last)) ends.set(message.id, last.id)
  }
  if (ends.size === 0) return ended
  // A subagent's branch stays under the call that started it.
  for (const message of messages)
    if (!added.has(message) && !(message.folded && message.role === 'user'))
      message.parent = ends.get(message.parent) ?? message.parent
  put(conversation, 'current', ends.get(conversation.current))
  conversation.messages = messages
  return ended
}
