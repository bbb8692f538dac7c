/**
 * Finds secrets that have no label, by what they answer: a command's whole output, or the reply to a question for a password.
 * The other rules read plain text, which does not say what a line answers, so they are given these finds.
 */

import { attempt } from '../../contract/attempt.ts'
import type { Message, Part } from '../../contract/content.ts'
import { withoutInjected } from '../../text/injected.ts'
import { stepsIn, type ToolUnit, toolUnitOf } from '../../text/tools/steps.ts'
import { passwordWords } from './detect/labelled.ts'
import { asksForSecret, commandOf, printsNoSecret } from './detect/printed.ts'
import { anyOf } from './detect/spans.ts'
import { isDescription } from './detect/spoken-secrets.ts'
import { usedAsNames } from './detect/used-as-name.ts'
import { isCode, isLocation, isPasswordLike, isPlaceholder, isRandom } from './detect/values.ts'

type Said = ToolUnit & { readonly role?: string | undefined }
export type Messages = readonly (Pick<Message, 'role'> & { parts: readonly Part[] })[]

const MAX_OUTPUT = 4000
const MAX_REPLY = 200
const MAX_QUESTION = 600

/** The text that agent programs and shells write around a command's output. */
const framing = new RegExp(
  String.raw`<system-reminder>[^]*?</system-reminder>|<command>[^]*?</command>|</?[a-z_-]{3,30}>|^\`{3}\w*$|^(?:Output|Stdout|Content):|^ *\d{1,6}(?:[\t→]|[:|] )|^${anyOf(
    String.raw`Exit\s[Cc]ode Wall\stime Duration Chunk\sID Process\s(?:exited|Group) Original\stoken Total\soutput Command(?:\soutput)?: Directory:
    (?:Error|Stderr|Signal|Background\sPIDs):\s\( Shell\scwd \(End\sof\sfile [=#*-]{3}(?!-*BEGIN)`,
  )}.*`,
  'gm',
)
const isOutput = ({ kind, role }: Said): boolean => kind === 'tool-result' || role === 'tool'
const unquoted = (text: string): string => text.trim().replace(/^(\*\*|["'`])(.+)\1$/, '$2')
const isValue = (word: string): boolean => /^[!-~]{6,}$/.test(word) && !isPlaceholder(word) && !isLocation(word)
/** Settings, JSON, rows, calls, versions, times and file names. */
const isStructured = (word: string): boolean =>
  /^[A-Za-z_]\w{1,40}=[^=]|":|^\d+[|,]|^[[{].*[\]}]$|\d\.\d+\.\d|\d:\d\d:\d|^[\w@./-]+\.[a-z]{1,5}(?::\d+)*$|^[\w.-]{2,}(?:\/[a-z][a-z._-]+){2}/.test(
    word,
  ) ||
  (/[([]/.test(word) && isCode(word))
/** Both cases, a digit and a symbol, as password rules demand. */
const isMixed = (word: string): boolean => [/[a-z]/, /[A-Z]/, /\d/, /[!@#$%^&*]/].every((kind) => kind.test(word))

/** The lines of an output that holds nothing but secrets. `isAsked`: something that only looks like a password counts too. */
function inOutput(output: string, isAsked: boolean): string[] {
  if (output.length > MAX_OUTPUT) return []
  const lines = output.replaceAll(framing, '').split('\n').map(unquoted).filter(Boolean)
  const isSecret = (line: string): boolean =>
    isRandom(line) || isMixed(line) || (isAsked && isPasswordLike(line) && /\D/.test(line))
  return lines.every((line) => isValue(line) && !isStructured(line) && isSecret(line)) ? lines : []
}

const outputField = /"(?:\w*output|stdout|text|content|result|value|data|body)": ?("(?:[^"\\\n]|\\.){6,4000}")/gi
const loneWord = /(?<=^[ \t]{0,8})[\w+/=!@#$%^&*.~"'-]{10,200}(?=[ \t\r]{0,8}$)/gm

/** The strictest rule. What the tool writes around its output is not known, so each line and each JSON field for output counts alone. */
function inUnknownOutput(output: string): string[] {
  const fields = Array.from(output.matchAll(outputField), ([, json = '']) => String(attempt(() => JSON.parse(json)) ?? ''))
  const lines = [output, ...fields].flatMap((text) => text.match(loneWord) ?? []).filter((line) => /\d/.test(line))
  return [
    ...inOutput(output, true).filter((word) => !/^[A-Z][a-z]+!$/.test(word)),
    ...[...fields, ...lines].flatMap((piece) => inOutput(piece, false)),
  ]
}

function inSteps(units: readonly Said[]): string[] {
  const steps = stepsIn(units)
  const [sure, weak]: [string[][], string[][]] = [[], []]
  for (const taken of steps) {
    const command = commandOf(taken)
    const isAsked = asksForSecret(command)
    const found = taken.step.kind === 'other' ? inUnknownOutput(taken.output) : inOutput(taken.output, isAsked)
    if (found.length > 0 && !printsNoSecret(command)) (isAsked ? sure : weak).push(found)
  }
  const answered = new Set(steps.map(({ result }) => result))
  for (const unit of units) if (isOutput(unit) && !answered.has(unit)) weak.push(inUnknownOutput(unit.text))
  const unsure = weak.flat()
  const texts = unsure.length > 0 ? [...units.map(({ text }) => text), ...steps.map(commandOf)] : []
  const names = usedAsNames(texts.join('\0'), unsure)
  return [...sure.flat(), ...unsure.filter((one) => !names.has(one))]
}

const credential = String.raw`(?:${passwordWords}|\b(?:pin|secret|token|credentials?|(?:api|access|secret|private|license|master|encryption)[ _-]?key)\b|_(?:key|token|secret)\b)`
const mentionsCredential = new RegExp(credential, 'i')
/** The credential itself is asked for, and not a decision about it. */
const requestsCredential = new RegExp(
  String.raw`\b(?:what(?:['’]s| is| was| are)|provide|paste|enter|type|give me|send|share|tell me|(?<!(?:n['’]?t|not|no|longer) )need|wie lautet|quel est|cuál es)(?: [\w'’\`*.@-]+){0,5}? [\w\`*]{0,30}${credential}[\`*]*(?: ?[?:.,(]|$| (?:for|of|to|on|so|and|here|you|please|de|für)\b)|^\W*(?:\w+ )?${passwordWords} ?[?:]\W*$`,
  'i',
)
const replyLead = /^(?:(?:sure|ok(?:ay)?|yes)[,.]? )?(?:it['’]?s|it is|that['’]s|use|try|here(?: it is| you go)?)[:,]? /i
/** Words of a reply that declines, or says where the password is. */
const ordinary = new RegExp(
  `^${anyOf(String.raw`i it its the a an is are in on of to no not do don\S*t use you my we for and or that this what why which ask see check
    just try go ok(?:ay)? yes yeah sure nope skip done stop wait later cancel continue proceed retry again thanks please sorry help
    never(?:mind)? dunno idk forgot unsure nothing neither both env`)}$`,
  'i',
)

function inReply(reply: string, question: string): string[] {
  const first = /^\s*(?:```\w*\s+)?(.*)/.exec(reply)?.[1] ?? ''
  if (!first || first.length > MAX_REPLY || !mentionsCredential.test(question)) return []
  const sentences = question.split(/(?<=[.?!？])\s+|\n+/).filter((one) => mentionsCredential.test(one))
  const isRequested = sentences.some((one) => requestsCredential.test(one))
  if (!isRequested && !sentences.some((one) => /[?？]\W*$/.test(one))) return []
  const whole = unquoted(first.replace(replyLead, '').replace(/\.\s*$/, ''))
  const words = whole.split(' ').map((word) => unquoted(word.replace(/[.,;]$/, '')))
  const likely = words.filter((word) => isValue(word) && isPasswordLike(word) && !isStructured(word))
  if (likely.length > 0) return isRequested || words.length === 1 ? likely : []
  const isPhrase = words.length <= 8 && words.every((word) => /^[\p{L}\d][\p{L}\d_.-]*$/u.test(word) && !ordinary.test(word))
  return isRequested && isPhrase && whole.length >= 4 && !isPlaceholder(whole) && !isDescription(whole) ? [whole] : []
}

/** Claude Code's question tool returns each question with its answer. */
const answeredQuestion = /"([^"\n]{1,600})"="([^"\n]{1,200})"/g
const notProse = /^(?:tool-call|reasoning|unknown|attachment|artifact)$/

/** `units` are in the order of the conversation. Output whose call is not among them is taken for that of an unknown step. */
export function bareSecrets(units: readonly Said[]): string[] {
  const found = inSteps(units)
  let turn = { role: '', end: '' }
  for (const unit of units) {
    const { kind, role = 'user', text } = unit
    if (isOutput(unit)) {
      for (const [, question = '', answer = ''] of text.length > MAX_OUTPUT ? [] : text.matchAll(answeredQuestion))
        found.push(...inReply(answer, question))
    } else if (role !== 'system' && !notProse.test(kind)) {
      const said = role === 'user' ? withoutInjected(text) : text
      if (!said.trim()) continue
      const { end } = turn
      if (role !== turn.role) found.push(...inReply(said, end))
      turn = { role, end: `${role === turn.role ? end : ''}\n${said.slice(-MAX_QUESTION)}`.slice(-MAX_QUESTION) }
    }
  }
  return [...new Set(found)]
}

const unitOf = (role: string, part: Part): Said => ({ ...toolUnitOf(part), role })

export const bareSecretsIn = (messages: Messages): string[] =>
  bareSecrets(messages.flatMap(({ role, parts }) => parts.map((part) => unitOf(role, part))))

/** Whether the messages before this one can change what `bareSecretsIn` finds in it. Most are spared loading those. */
export const dependsOnEarlier = ({ role, parts }: Messages[number]): boolean =>
  bareSecrets([{ role: 'anyone', kind: 'text', text: 'What is the password?' }, ...parts.map((part) => unitOf(role, part))])
    .length > 0
