/** Reads a conversation once, and keeps what its header, its project's page and the offers need. */
import type { Message } from '../../contract/content.ts'
import { MINUTE } from '../../contract/durations.ts'
import { type ConversationId, type UnitId, unitIdOf } from '../../contract/ids.ts'
import { type ChangedFile, totalChanges } from '../../text/tools/changes.ts'
import { pairResults, stepOf, type ToolUnit } from '../../text/tools/steps.ts'
import { commitsIn } from '../../text/tools/work.ts'
import { mapInSteps } from '../../util/in-steps.ts'
import { idOfEntry, isSubagent, type Library, unitsOf, type VisibleConversation } from '../conversations/index.ts'
import { createUsageReader, rootThreadOf, type Usage, valueAt } from './usage.ts'

/** The tool call that did something. */
interface Origin {
  unit: UnitId
  time: number | null
}
export interface SessionFacts {
  conversation: ConversationId
  /** The working folder, as the transcript gives it. */
  folder: string | undefined
  duration: number
  branch: string | null
  files: (ChangedFile & Origin)[]
  commits: ({ hash: string; subject: string } & Origin)[]
  usage: Usage
  prompts: number
  answers: number
  calls: number
  isSubagent: boolean
}

const LONGEST_PAUSE = 30 * MINUTE
const MESSAGES_PER_STEP = 100
/** These bound a session's facts, whatever its transcript holds. */
const limits = { files: 1000, commits: 500, path: 1000, branch: 200 } as const

function toolsIn(message: Message, id: Parameters<typeof unitIdOf>[0]): (ToolUnit & Origin)[] {
  if (!message.parts.some(({ type }) => type === 'tool-call' || type === 'tool-result')) return []
  return unitsOf(message).flatMap(({ index, part: at, kind, text }) => {
    const part = message.parts[at]
    if (part?.type !== 'tool-call' && part?.type !== 'tool-result') return []
    const origin = { unit: unitIdOf(id, index), time: message.time ?? null }
    const own = part.type === 'tool-call' ? { data: part.input } : { error: part.error }
    const tool = { kind, text, name: part.name, call: part.id, ...own, ...origin }
    // `stepOf` remembers its diffs, so they are computed here, between the pauses for other requests.
    if (kind === 'tool-call') stepOf(tool)
    return tool
  })
}

function workIn(tools: readonly (ToolUnit & Origin)[]): Pick<SessionFacts, 'files' | 'commits' | 'calls'> {
  const results = pairResults(tools)
  const calls = tools.filter(({ kind }) => kind === 'tool-call')
  const origins = new Map<string, Origin>()
  const commits: SessionFacts['commits'] = []
  const changes = calls.flatMap((call) => {
    const [step, result, origin] = [stepOf(call), results.get(call), { unit: call.unit, time: call.time }]
    if (step.kind === 'shell')
      commits.push(...commitsIn(step.command, result?.text ?? '').map((made) => ({ ...made, ...origin })))
    if (step.kind !== 'edit' || result?.error) return []
    for (const { path } of step.changes) if (!origins.has(path)) origins.set(path, origin)
    return step.changes
  })
  const files = totalChanges(changes).flatMap((file) => {
    const origin = origins.get(file.path)
    return origin && file.path.length <= limits.path ? { ...file, ...origin } : []
  })
  return {
    files: files.slice(0, limits.files),
    commits: commits.slice(-limits.commits).map(({ hash, subject, unit, time }) => ({ hash, subject, unit, time })),
    calls: calls.length,
  }
}

function durationOf(times: number[]): number {
  times.sort((a, b) => a - b)
  const gaps = times.map((time, at) => time - (times[at - 1] ?? time))
  return Math.round(gaps.reduce((sum, gap) => (gap > LONGEST_PAUSE ? sum : sum + gap), 0))
}

export async function readFacts(library: Library, shown: VisibleConversation): Promise<SessionFacts> {
  const [tree, extra] = await Promise.all([library.tree(shown), library.extra(shown)])
  const reader = createUsageReader(shown.source, rootThreadOf(shown.head.key, extra))
  let branch = valueAt(extra, 'gitBranch') ?? valueAt(extra, 'git', 'branch')
  let [prompts, answers] = [0, 0]
  const tools = await mapInSteps(tree.entries, MESSAGES_PER_STEP, async (entries) => {
    const messages = await library.messagesAt(tree, entries)
    return entries.flatMap((entry, at) => {
      const message = messages[at]
      if (!message) return []
      reader.add(message)
      if (!message.folded) branch = message.extra?.['gitBranch'] ?? branch
      const isSaid = !message.folded && !message.hidden && message.parts.some(({ type }) => type === 'text')
      if (isSaid && message.role === 'user') prompts++
      if (isSaid && message.role === 'assistant') answers++
      return toolsIn(message, idOfEntry(shown.id, entry.id))
    })
  })
  return {
    conversation: shown.id,
    folder: shown.head.registers.project?.[0]?.id,
    duration: durationOf(tree.entries.flatMap(({ time }) => time ?? [])),
    // Claude Code writes HEAD outside a repository.
    branch: typeof branch === 'string' && branch !== '' && branch !== 'HEAD' ? branch.slice(0, limits.branch) : null,
    ...workIn(tools),
    usage: reader.usage,
    prompts,
    answers,
    isSubagent: isSubagent(shown.head.key, extra),
  }
}
