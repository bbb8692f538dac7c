/**
 * Reads the messages of one turn into a short record. A record depends on no other turn, so a session that grows keeps the
 * records that it has.
 * Invariant: every quoted text loses its credentials while it is whole, and is cut afterwards.
 */
import { stripVTControlCharacters } from 'node:util'
import type { Message, Part } from '../../contract/content.ts'
import { type MessageId, type UnitId, unitIdOf } from '../../contract/ids.ts'
import { withoutRecalled } from '../../text/recalled.ts'
import { type ChangedFile, type FileChange, totalChanges } from '../../text/tools/changes.ts'
import type { Step } from '../../text/tools/step-types.ts'
import { isTool, stepOf, stepsIn, type TakenStep, type ToolUnit, toolUnitOf } from '../../text/tools/steps.ts'
import { unitsOf } from '../conversations/index.ts'
import { bareSecretsIn, removeCredentials } from '../redaction/index.ts'
import { errorIn, type GitStep, gitStepsIn, opensPullRequest, pullRequestIn } from './commands.ts'
import { gistOf, oneLine, remarkOf, requestOf } from './gist.ts'
import { failedPart, resultOf, type Signature, signatureOf } from './runs.ts'
import { valueAt } from './usage.ts'
import { filterOf } from './word-pairs.ts'

export interface TurnMessage extends Pick<Message, 'role' | 'parts' | 'time' | 'hidden' | 'folded' | 'extra'> {
  id: MessageId
  /** The id that its reader gave it. */
  key?: string | undefined
  /** It is beside the conversation's path, as a subagent's messages are. */
  isAside?: boolean
}
export interface Origin {
  unit: UnitId
  time: number | null
}
export interface Edit extends Origin {
  kind: 'edit'
  files: ChangedFile[]
  /** What the agent said last before it. */
  why: string
  /** Its first changed lines, if it may be a fix. */
  change: string
  pairs: Uint8Array
}
export interface Run extends Origin {
  kind: 'run'
  signature: Signature
  /** Set if it failed, or may be a fix. */
  command: string
  /** Set if it failed. `said` is the agent's next remark. */
  failure?: { error: string; said: string; result: UnitId; isAside: boolean }
}
export type Event = Edit | Run | (GitStep & Origin)

export interface TurnRecord extends Origin {
  asked: string
  /** The gist of the closing answer. */
  ended: string
  /** The closing answer, or else the last words. */
  answer: UnitId | undefined
  /** False if the last thing in it is a prompt, a tool call or the announcement of one. */
  isClosed: boolean
  endsInQuestion: boolean
  /** The agent's own recap of the session, or else the finished items of its plan. */
  recap: string
  done: string
  events: Event[]
  calls: number
  prompts: number
  answers: number
  answerLength: number
  branch: string | undefined
  pullRequest: string | undefined
  /** The agent was given other people's posts, which it may quote from then on. */
  readOthers: boolean
}

type Item = ToolUnit & Origin & { part: Part; message: TurnMessage; isRecalled: boolean }

/** So many steps after a failure, and at the start of a turn, keep their text. */
const STEPS_OF_FIX = 4
const CHANGED_LINES = 8
const MAX_PATH = 1000

function itemsOf(message: TurnMessage): Item[] {
  const firstUnits = new Map(
    unitsOf(message)
      .reverse()
      .map((unit) => [unit.part, unit]),
  )
  return message.parts.flatMap((part, at): Item[] => {
    const { index = 0, recalled = false } = firstUnits.get(at) ?? {}
    const place = { unit: unitIdOf(message.id, index), time: message.time ?? null }
    const item = { ...toolUnitOf(part), ...place, part, message, isRecalled: recalled }
    const report = part.steps?.find((step) => step.kind === 'report')
    if (report) return [{ ...item, kind: 'text', text: report.text, steps: undefined }]
    // A call that is written as XML ends the agent's remark.
    if (part.type === 'text' && part.steps) return [{ ...item, text: item.text.split(/<\w+_\w+>/, 1)[0] ?? '' }]
    if (part.type === 'text') return [{ ...item, text: withoutRecalled([part])[0]?.text ?? '' }]
    return isTool(item) ? [item] : []
  })
}

const isWords = ({ kind, text, part, message }: Item, role: Message['role']): boolean =>
  kind === 'text' &&
  message.role === role &&
  !message.hidden &&
  text.trim() !== '' &&
  part.author !== 'program' &&
  part.author !== 'tool'
const isSaid = (item: Item, role: Message['role']): boolean => isWords(item, role) && !item.message.folded

const addedText = ({ lines }: FileChange): string => lines.flatMap((line) => (line[0] === '+' ? line.slice(1) : [])).join('\n')
/** The added lines say more, so removed ones get at most half of the room unless nothing is added. */
function changedLines(diff: string): string {
  const lines = diff.split('\n').filter((line) => /^[-+].*[\p{L}\p{N}]/u.test(line))
  const added = lines.filter((line) => line[0] === '+').length
  let room = Math.max(CHANGED_LINES / 2, CHANGED_LINES - added)
  return lines
    .filter((line) => line[0] === '+' || room-- > 0)
    .slice(0, CHANGED_LINES)
    .map((line) => `${line[0]} ${oneLine(line.slice(1), 120)}`)
    .join('\n')
}

/** Collects whole texts, and hands them back without credentials. They are checked together. */
function createQuotes() {
  const wanted: { texts: string[]; use(...texts: string[]): void }[] = []
  return {
    add: (texts: string[], use: (...texts: string[]) => void): void => void wanted.push({ texts, use }),
    async fill(bare: readonly string[]): Promise<void> {
      const all = [...new Set(wanted.flatMap(({ texts }) => texts))]
      const checked = await removeCredentials(all, bare)
      const byText = new Map(all.map((text, at) => [text, checked[at] ?? '']))
      for (const { texts, use } of wanted) use(...texts.map((text) => byText.get(text) ?? ''))
    },
  }
}
type Quotes = ReturnType<typeof createQuotes>

function readSteps(items: readonly Item[], record: TurnRecord, quotes: Quotes): void {
  const stepsAt = Map.groupBy(stepsIn(items), ({ call }) => call)
  let [remark, sinceFailure, plan] = ['', 0, '']
  let unexplained: { failure: NonNullable<Run['failure']>; isBeforeEdits: boolean }[] = []
  let hasEdited = false

  function addEdit({ unit, time }: Item, changes: readonly FileChange[]): void {
    const files = totalChanges(changes).filter(({ path }) => path.length <= MAX_PATH)
    const edit: Edit = {
      kind: 'edit',
      unit,
      time,
      files,
      why: '',
      change: '',
      pairs: filterOf(changes.map(addedText).join('\n')),
    }
    const diff = sinceFailure++ < STEPS_OF_FIX && changes.every(({ written }) => written === undefined)
    quotes.add([remark, diff ? changes.flatMap(({ lines }) => lines).join('\n') : ''], (said = '', lines = '') => {
      Object.assign(edit, { why: remarkOf(said), change: changedLines(lines) })
    })
    // Words after the fix tell of the turn's whole task. They explain a failure only if the turn began with it.
    unexplained = unexplained.filter(({ isBeforeEdits }) => isBeforeEdits)
    record.events.push(edit)
    hasEdited = true
  }

  function addGitSteps({ step, state, output, call: { unit, time } }: TakenStep<Item>, command: string): void {
    const steps = gitStepsIn({ step, state, output }).map((one) => ({ ...one, unit, time }))
    record.events.push(...steps)
    const commits = steps.filter((one) => one.kind === 'commit')
    if (commits.length === 0) return
    quotes.add([command, output], (typed = '', printed = '') => {
      const own: Step = step.kind === 'commit' ? { ...step, subject: typed } : { kind: 'shell', command: typed }
      const checked = gitStepsIn({ step: own, state, output: printed }).filter((one) => one.kind === 'commit')
      for (const [at, commit] of commits.entries()) commit.subject = checked[at]?.subject ?? ''
    })
  }

  function addRun(taken: TakenStep<Item>, { command, folder }: Extract<Step, { kind: 'shell' }>): void {
    const { call, result, output } = taken
    const { unit, time, message } = call
    if (opensPullRequest(command)) record.pullRequest = pullRequestIn(output) ?? record.pullRequest
    addGitSteps(taken, command)
    const signature = signatureOf(command, folder)
    const state = resultOf(signature, { ...taken, output: stripVTControlCharacters(output) })
    if (!state || signature.steps.length === 0) return
    const run: Run = { kind: 'run', unit, time, signature, command: '' }
    record.events.push(run)
    if (state === 'failed') {
      const failure = { error: '', said: '', result: (result ?? call).unit, isAside: message.isAside === true }
      Object.assign(run, { failure, signature: failedPart(signature, output) })
      quotes.add([output], (checked = '') => void Object.assign(failure, { error: errorIn(checked) }))
      unexplained.push({ failure, isBeforeEdits: !hasEdited })
      ;[remark, sinceFailure] = ['', 0]
    }
    if (sinceFailure < STEPS_OF_FIX)
      quotes.add([command], (typed = '') => void Object.assign(run, { command: oneLine(typed, 120) }))
  }

  for (const item of items) {
    if (isWords(item, 'assistant')) {
      remark = item.text
      for (const { failure } of unexplained)
        quotes.add([remark], (said = '') => void Object.assign(failure, { said: remarkOf(said) }))
      unexplained = []
    }
    for (const taken of stepsAt.get(item) ?? []) {
      const { step, state } = taken
      record.calls++
      if (step.kind === 'edit' && (state === 'done' || state === 'unknown')) addEdit(item, step.changes)
      else if (step.kind === 'shell' && !item.isRecalled) addRun(taken, step)
      else if (step.kind === 'commit') addGitSteps(taken, step.subject)
      else if (step.kind === 'plan' && step.items.length > 0 && !item.message.isAside)
        plan = step.items.flatMap((one) => (one.state === 'done' ? `- ${one.text}` : [])).join('\n')
    }
  }
  quotes.add([plan], (text = '') => void Object.assign(record, { done: gistOf(text) }))
}

/** An import shows a question that was asked through a tool, with its choices, as a message. It reports nothing. */
const isQuestion = ({ message }: Item): boolean => /-question-\d+$/.test(message.key ?? '')

/** The answer's texts after its last tool call. */
function closingOf(items: readonly Item[]): Item[] {
  const own = items.filter(({ message }) => !message.isAside)
  // Agents tick off their plan after they have answered.
  const lastCall = own.findLastIndex(
    (item) => (item.kind === 'tool-call' || (item.steps && item.message.role === 'assistant')) && stepOf(item).kind !== 'plan',
  )
  const closing = own.slice(lastCall + 1).filter((item) => isSaid(item, 'assistant') && !isQuestion(item))
  return closing.slice(0, closing.findLastIndex(({ text }) => !/[:：]\s*$/.test(text)) + 1)
}

/** `messages` are not empty. `before` is the message that the prompt answers, which may ask for a password. */
export async function readTurn(messages: readonly TurnMessage[], before: readonly TurnMessage[] = []): Promise<TurnRecord> {
  const items = messages.flatMap(itemsOf)
  const [prompts, answers] = [items.filter((item) => isSaid(item, 'user')), items.filter((item) => isSaid(item, 'assistant'))]
  const closing = closingOf(items)
  const answer = closing.reduce((best, item) => (item.text.length > best.text.length ? item : best), closing[0] as Item) as
    | Item
    | undefined
  const first = messages[0] as TurnMessage
  const lines = messages.flatMap(({ extra }) => (Array.isArray(extra?.['lines']) ? extra['lines'] : []))
  const branch = messages.findLast(({ folded, extra }) => !folded && extra?.['gitBranch'] !== undefined)?.extra?.['gitBranch']
  const record: TurnRecord = {
    unit: unitIdOf(first.id, 0),
    time: first.time ?? null,
    asked: '',
    ended: '',
    answer: (answer ?? answers.at(-1))?.unit,
    isClosed: answer !== undefined,
    endsInQuestion: answers.slice(-1).some(isQuestion),
    recap: '',
    done: '',
    events: [],
    calls: 0,
    prompts: new Set(prompts.map(({ message }) => message)).size,
    answers: new Set(answers.map(({ message }) => message)).size,
    answerLength: answer?.text.length ?? 0,
    branch: typeof branch === 'string' ? branch : undefined,
    pullRequest: pullRequestIn(
      String(
        valueAt(
          lines.findLast((line) => valueAt(line, 'type') === 'pr-link'),
          'prUrl',
        ),
      ),
    ),
    readOthers: items.some(
      ({ kind, text, isRecalled }) => kind === 'tool-result' && isRecalled && text.includes('fromSomeoneElse'),
    ),
  }
  const quotes = createQuotes()
  const recap = items.findLast(({ kind, message }) => kind === 'text' && message.extra?.['subtype'] === 'away_summary')
  quotes.add(
    [prompts.map(({ text }) => text).join('\n'), answer?.text ?? '', recap?.text ?? ''],
    (asked = '', said = '', own = '') => {
      Object.assign(record, {
        asked: requestOf(asked),
        ended: gistOf(said),
        recap: gistOf(own.replace(/\(disable recaps.*/, '')),
      })
    },
  )
  readSteps(items, record, quotes)
  await quotes.fill(bareSecretsIn([...before, ...messages]))
  return record
}
