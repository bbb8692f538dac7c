/** The first pass over Gemini logs: matches records with stored turns, infers the verb and plans the threads. */
import { type ImportReason, importReason } from '../../../../contract/library/import-reasons.ts'
import { text } from '../fields.ts'
import type { ExportFile, FormatContext, ImportItem } from '../format.ts'
import { type Activity, activitiesOf } from './activities.ts'
import { messageIds } from './joins.ts'
import { planThreads, type Threads } from './threads.ts'
import { hasKnownEnding, inferEnding, inferVerb } from './titles.ts'

interface Surveyed extends Pick<Activity, 'id' | 'time' | 'chat'> {
  /** Key of the stored thread that has this turn. */
  stored?: string
  /** Whether `id` is one of the activity's former ids. */
  former?: boolean
  /** The start of a title whose verb is not listed. */
  opening: string | undefined
  /** The end of such a title. */
  closing: string | undefined
  /** The inferred verb, to remove from the start or the end of the prompt. */
  verb?: string
  ending?: string
  answered: boolean
  follows: boolean
  skip?: boolean
}

/** Yields warnings, and returns the threads and one record per activity. */
export async function* surveyLogs(
  files: readonly ExportFile[],
  context: FormatContext,
): AsyncGenerator<ImportItem, { threads: Threads; records: readonly Surveyed[] }> {
  const findStored = storedTurns(context)
  const logs: Surveyed[][] = []
  for (const file of files) {
    const log: Surveyed[] = []
    let zone: string | undefined
    for await (const activity of activitiesOf(file, context.signal)) {
      if ('error' in activity) continue
      const { id, time, chat, prompt, answers, canvas, unknownVerb } = activity
      zone ??= text(activity.extra?.['zone'])
      const unlisted = unknownVerb && !hasKnownEnding(prompt)
      const [opening, closing] = unlisted ? [prompt.slice(0, 60), prompt.slice(-60)] : []
      // In an undated cell, the response cannot be told from the prompt.
      const answered = answers.length > 0 || time === undefined
      log.push({ id, time, chat, opening, closing, answered, follows: canvas !== undefined, ...(await findStored(activity)) })
    }
    applyVerb(log)
    for (const reason of warningsOf(log, zone)) yield { type: 'warning', ref: file.path, reason }
    logs.push(log)
  }
  const records = logs.flat()
  // Stored turns stay in their thread, with their notes and tags, even if chat ids or newly readable dates would split it.
  const pinned = new Set(
    records.flatMap(({ id, stored, chat }) => (stored && (chat || id.startsWith('undated')) ? [stored] : [])),
  )
  const homes = new Map(records.flatMap(({ stored, chat }) => (stored && chat ? [[chat, stored] as const] : [])).reverse())
  const groupOf = ({ stored, chat }: Surveyed) => (stored && pinned.has(stored) ? stored : chat && (homes.get(chat) ?? chat))
  const plan = planThreads()
  for (const log of logs) {
    plan.nextFile()
    for (const record of log) plan.add({ ...record, group: groupOf(record) })
  }
  return { threads: plan.finish(), records }
}

/** A record with an unlisted verb is a turn if it has a response or the same verb as those that do. */
function applyVerb(log: readonly Surveyed[]): void {
  const verb = inferVerb(log.flatMap(({ opening, answered }) => (opening && answered ? [opening] : [])))
  const ending = inferEnding(log.flatMap(({ closing, answered }) => (closing && answered ? [closing] : [])))
  for (const record of log) {
    if (verb && record.opening?.startsWith(verb)) record.verb = verb
    else if (ending && record.closing?.endsWith(ending)) record.ending = ending
    else record.skip = record.opening !== undefined && !record.answered
  }
}

function* warningsOf(log: readonly Surveyed[], zone: string | undefined): Iterable<ImportReason> {
  const skipped = log.filter(({ skip }) => skip).length
  const undated = log.filter(({ time }) => time === undefined).length
  if (skipped > 0) yield importReason('activities-unknown', { records: skipped })
  if (undated > 0) yield importReason('undated', { records: undated })
  if (zone) yield importReason('zone-unknown', { zone })
}

function storedTurns({
  holding,
}: FormatContext): (activity: Activity) => Promise<{ id: string; stored: string; former: boolean } | undefined> {
  const threadKeys = new Map<string, string>()
  const threadOf = async (id: string): Promise<string | undefined> => {
    const { question, answer } = messageIds({ id })
    if (!threadKeys.has(question) && !threadKeys.has(answer))
      for (const { key, messages } of (await holding?.([question, answer])) ?? [])
        for (const message of messages) threadKeys.set(message.id, key)
    return threadKeys.get(question) ?? threadKeys.get(answer)
  }
  return async (activity) => {
    for (const id of new Set([activity.id, ...activity.formerIds()])) {
      const stored = await threadOf(id)
      if (stored) return { id, stored, former: id !== activity.id }
    }
    return undefined
  }
}
