/** Reads the turns of a conversation that are new or have changed, and adds up what all of them show. */
import { createHash } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import type { Outcome } from '../../contract/api/library/sessions.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { ConversationId } from '../../contract/ids.ts'
import type { ChangedFile } from '../../text/tools/changes.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { idOfEntry, isSubagent, type Library, type TreeEntry, type VisibleConversation } from '../conversations/index.ts'
import { segmentsOf } from './segments.ts'
import { filesOf, limits, type Summary, summarize } from './summary.ts'
import { type Origin, readTurn, type TurnMessage, type TurnRecord } from './turn.ts'
import { createUsageReader, rootThreadOf, type Usage, type UsageState, valueAt } from './usage.ts'

/** The totals that lists and a project's page need. Files, commits and usage count all branches. */
export interface SessionFacts extends Outcome {
  /** The working folder, as the transcript gives it. */
  folder: string | undefined
  duration: number
  files: (ChangedFile & Origin)[]
  commits: ({ hash: string; subject: string } & Origin)[]
  usage: Usage
  prompts: number
  answers: number
  calls: number
  isSubagent: boolean
  /** Its words may be other people's: it continues another conversation, or its agent read their posts. */
  mayQuoteOthers: boolean
}

interface StoredTurn extends TurnRecord {
  /** Differs whenever the turn's messages do. */
  stamp: string
  isActive: boolean
  usage: Usage
  /** As they were after this turn. */
  threads: UsageState['threads']
}
export interface SessionTurns {
  turns: StoredTurn[]
  requests: UsageState['requests']
}

const LONGEST_PAUSE = 30 * MINUTE
const MESSAGES_PER_STEP = 100
const MAX_BRANCH = 200
const FEW_CALLS = 3

/** Nothing was answered, or it is one exchange in which the agent did next to nothing. */
export const isTrivial = ({ prompts, answers, calls, files, commits }: SessionFacts): boolean =>
  prompts === 0 || answers === 0 || (prompts === 1 && calls < FEW_CALLS && files.length + commits.length === 0)

export const summaryFrom = ({ turns }: SessionTurns, folder: string | undefined): Summary =>
  summarize(
    turns.filter(({ isActive }) => isActive),
    folder,
  )

/** A large message may not have arrived from another device yet. */
export const isComplete = (messages: readonly Pick<TurnMessage, 'parts'>[]): boolean =>
  !messages.some(({ parts }) => parts.some((part) => part.type === 'unknown' && part.kind === 'awaited'))

function durationOf(times: number[]): number {
  times.sort((a, b) => a - b)
  const gaps = times.map((time, at) => time - (times[at - 1] ?? time))
  return Math.round(gaps.reduce((sum, gap) => (gap > LONGEST_PAUSE ? sum : sum + gap), 0))
}

function stampOf(conversation: ConversationId, entries: readonly TreeEntry[], isActive: boolean): string {
  const hash = createHash('sha256').update(`${conversation} ${isActive}`)
  return hash
    .update(entries.map(({ id, hash }) => id + hash).join(''))
    .digest('base64url')
    .slice(0, 16)
}

/** `known` is the result for an earlier version of the conversation. Only the turns that differ from it are loaded. */
export async function readFacts(
  library: Library,
  shown: VisibleConversation,
  known: SessionTurns | undefined,
): Promise<{ facts: SessionFacts; turns: SessionTurns }> {
  const [tree, extra] = await Promise.all([library.indexed(shown), library.extra(shown)])
  const [all, active] = [tree.index.preorder(), tree.index.path()]
  const entries = all.slice(0, all.length)
  const path = new Set(active.slice(0, active.length).map(({ id }) => id))
  const byStamp = new Map(known?.turns.map((turn) => [turn.stamp, turn]))
  const requests = known?.requests ?? new Map()
  const turns: StoredTurn[] = []

  const load = (some: readonly TreeEntry[]): Promise<(TurnMessage & { key: string })[]> =>
    mapInSteps(some, MESSAGES_PER_STEP, async (step) => {
      const messages = await library.messagesAt(tree, step)
      return step.flatMap(({ id }, at) => {
        const message = messages[at]
        return message ? { ...message, key: message.id, id: idOfEntry(shown.id, id), isAside: !path.has(id) } : []
      })
    })

  for (const { entries: own, isActive } of segmentsOf(entries, path)) {
    const stamp = stampOf(shown.id, own, isActive)
    const kept = byStamp.get(stamp)
    if (kept) {
      turns.push(kept)
      continue
    }
    await setImmediate()
    // The tree has a subagent's steps before or after the rest of the turn.
    const inOrder = own.every(({ time }) => time !== undefined) && own.some(({ id }) => !path.has(id))
    const messages = await load(inOrder ? own.toSorted((a, b) => (a.time ?? 0) - (b.time ?? 0)) : own)
    if (messages.length === 0) continue
    const threads = structuredClone(turns.at(-1)?.threads ?? new Map())
    const reader = createUsageReader(shown.source, rootThreadOf(shown.head.key, extra), { threads, requests })
    for (const message of messages) reader.add({ ...message, id: message.key, parent: null })
    const asking = tree.index.entry(tree.index.find(own[0]?.parent ?? ''))
    const record = await readTurn(messages, await load(asking ? [asking] : []))
    turns.push({ ...record, stamp: isComplete(messages) ? stamp : '', isActive, usage: reader.usage, threads })
  }

  const folder = shown.head.registers.project?.[0]?.id
  const { outcome, unfinished, failing } = summaryFrom({ turns, requests }, folder)
  const events = turns.flatMap((turn) => turn.events)
  const total = (field: 'prompts' | 'answers' | 'calls'): number => turns.reduce((sum, turn) => sum + turn[field], 0)
  const usage: Usage = new Map()
  for (const [model, rows] of Map.groupBy(
    turns.flatMap((turn) => [...turn.usage]),
    ([model]) => model,
  ))
    usage.set(
      model,
      rows.flatMap(([, counts]) => counts),
    )
  const branch =
    turns.findLast((turn) => turn.branch !== undefined)?.branch ?? valueAt(extra, 'gitBranch') ?? valueAt(extra, 'git', 'branch')
  const facts: SessionFacts = {
    conversation: shown.id,
    outcome,
    unfinished,
    failing: failing?.command ?? null,
    // Claude Code writes HEAD outside a repository.
    branch: typeof branch === 'string' && branch !== '' && branch !== 'HEAD' ? branch.slice(0, MAX_BRANCH) : null,
    folder,
    duration: durationOf(entries.flatMap(({ time }) => time ?? [])),
    files: filesOf(events.filter((event) => event.kind === 'edit')),
    commits: events
      .filter((event) => event.kind === 'commit')
      .slice(-limits.commits)
      .map(({ hash, subject, unit, time }) => ({ hash, subject, unit, time })),
    usage,
    prompts: total('prompts'),
    answers: total('answers'),
    calls: total('calls'),
    isSubagent: isSubagent(shown.head.key, extra),
    mayQuoteOthers: Boolean(extra?.['continuedFrom'] ?? extra?.['savedFrom']) || turns.some(({ readOthers }) => readOthers),
  }
  return { facts, turns: { turns, requests } }
}
