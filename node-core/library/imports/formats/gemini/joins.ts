/**
 * Merges inferred threads with stored ones, because exports covering different periods group the same turns differently. A
 * stored turn stays in its thread. A new turn joins the previous turn's thread or, if it comes first, that of the next
 * stored turn.
 */
import type { Conversation } from '../../../../contract/content.ts'
import type { ExistingMessage, ExistingThread } from '../../../../ports/intake.ts'
import { put } from '../message-builders.ts'
import type { Activity } from './activities.ts'

/** The ids of a turn's prompt and response. */
export const messageIds = ({ id }: Pick<Activity, 'id'>): { question: string; answer: string } => ({
  question: `${id}-q`,
  answer: `${id}-a`,
})

/** A thread's turns. `kept` is the matching stored thread, if any. */
export interface Joined<T> {
  members: T[]
  kept?: ExistingThread
}

/** Divides the turns of an inferred thread, oldest first, among the stored threads that hold some of them. */
export function joinThreads<T extends { activity: Pick<Activity, 'id'> }>(
  members: readonly T[],
  stored: readonly ExistingThread[],
): Joined<T>[] {
  if (stored.length === 0) return [{ members: [...members] }]
  const holders = new Map<string, ExistingThread>()
  for (const thread of [...stored].sort(oldestFirst))
    for (const { id } of thread.messages) if (!holders.has(id)) holders.set(id, thread)
  const keptOf = ({ activity }: T) => {
    const { question, answer } = messageIds(activity)
    return holders.get(question) ?? holders.get(answer)
  }
  const joined = new Map<ExistingThread, T[]>()
  let thread = members.map(keptOf).find((kept) => kept !== undefined)
  if (!thread) return [{ members: [...members] }]
  for (const member of members) {
    thread = keptOf(member) ?? thread
    const own = joined.get(thread)
    if (own) own.push(member)
    else joined.set(thread, [member])
  }
  return [...joined].map(([kept, own]) => ({ members: own, kept }))
}

/**
 * Adapts a conversation to a stored thread by taking its key and linking to the preceding message. Omits the title and times
 * if the stored thread's start or end determines them. If earlier turns are inserted, sets `asOf` to the stored thread's
 * end.
 */
export function fitInto(conversation: Conversation, { key, messages }: ExistingThread): void {
  conversation.key = key
  const [first] = conversation.messages
  if (!first) return
  const known = new Map(messages.map((message) => [message.id, message]))
  const end = Math.max(...messages.map(({ time }) => time ?? 0))
  const above = known.has(first.id) ? known.get(first.id)?.parent : lastBefore(messages, first.time ?? 0)?.id
  if (above) {
    first.parent = above
    delete conversation.title
    delete conversation.created
  }
  const fresh = conversation.messages.some(({ id, time }) => !known.has(id) && (time ?? 0) < end)
  if (!fresh || end <= (conversation.updated ?? 0)) return
  delete conversation.updated
  put(conversation, 'asOf', end)
}

/** Finds the last message before `moment`. A prompt and its response share a timestamp, so the child wins ties. */
function lastBefore(messages: readonly ExistingMessage[], moment: number): ExistingMessage | undefined {
  const before = messages.filter(({ time }) => (time ?? 0) < moment)
  const latest = Math.max(...before.map(({ time }) => time ?? 0))
  const parents = new Set(before.map(({ parent }) => parent))
  const last = before.filter(({ time }) => (time ?? 0) === latest)
  return last.find(({ id }) => !parents.has(id)) ?? last.at(-1)
}

const beginOf = ({ messages }: ExistingThread): number => Math.min(...messages.map(({ time }) => time ?? 0))
const oldestFirst = (a: ExistingThread, b: ExistingThread): number => beginOf(a) - beginOf(b) || (a.key < b.key ? -1 : 1)
