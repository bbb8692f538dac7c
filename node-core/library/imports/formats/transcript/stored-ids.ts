/**
 * Ids are made from a transcript's text. If an earlier release cut the same text at other lines, this finds the stored conversation
 * and takes over its key and ids, so that it is repaired in place.
 */
import type { Conversation, Source } from '../../../../contract/content.ts'
import type { ExistingThread } from '../../../../ports/intake.ts'
import type { FormatContext } from '../format.ts'
import { chain } from '../message-builders.ts'
import { buildMessage, digestOf, linearConversation } from '../shared/linear.ts'
import { type Cut, messageOf, transcriptOf, turnAt } from './turns.ts'

/** How many labels a stored turn may have swallowed, unless it reaches to the end: the first answer, and any later turn. */
const MAX_SWALLOWED = { first: 6, later: 40 }

export interface Reading {
  lines: readonly string[]
  /** Where the turns start now. */
  cuts: readonly Cut[]
  /** Those, and every other line that names a role in the same shape. */
  possible: readonly Cut[]
}

/** The lines at which a turn that starts at `possible[index]` may have ended. */
const endsOf = ({ lines, possible }: Reading, index: number, most: number): number[] => [
  ...possible.slice(index + 1, index + 2 + most).map(({ at }) => at),
  lines.length,
]

async function findStored(
  conversation: Conversation,
  reading: Reading,
  context: FormatContext,
): Promise<ExistingThread | undefined> {
  const { lines, cuts, possible } = reading
  const stored = await context.thread?.(conversation.source, conversation.key)
  if (stored) return stored
  for (const starts of possible[0] === cuts[0] ? [cuts] : [cuts, possible]) {
    // The key is made from the turns up to the first answer.
    const last = starts.findIndex(({ role }) => role === 'user') + 1
    const answer = starts[last]
    if (!answer) continue
    const before = lines.slice(0, starts[0]?.at)
    const turns = starts.slice(0, last).map((cut, n) => turnAt(lines, cut, starts[n + 1]?.at))
    for (const end of endsOf(reading, possible.indexOf(answer), MAX_SWALLOWED.first)) {
      const earlier = transcriptOf({ before, turns: [...turns, turnAt(lines, answer, end)] })
      const found = earlier && (await context.thread?.(earlier.source, earlier.key))
      if (found) return found
    }
  }
  return undefined
}

/** The stored ids by the line of their label. Each id covers its text and all before it, so a match is exact. */
function storedIdsIn(reading: Reading, { messages }: ExistingThread, start: Cut | undefined): Map<number, string> {
  const { lines, possible } = reading
  const ids = new Set(messages.map(({ id }) => id))
  const indexes = new Map(possible.map(({ at }, index) => [at, index]))
  const found = new Map<number, string>()
  let previous: string | undefined
  for (let index = indexes.get(start?.at ?? -1); index !== undefined;) {
    const cut = possible[index]
    if (!cut) break
    const idUpTo = (end: number): string => digestOf([previous, cut.role, messageOf(turnAt(lines, cut, end)).parts])
    const end = endsOf(reading, index, MAX_SWALLOWED.later).find((one) => ids.has(idUpTo(one)))
    if (end === undefined) break
    previous = idUpTo(end)
    found.set(cut.at, previous)
    index = indexes.get(end)
  }
  return found
}

export async function adoptStoredIds(conversation: Conversation, reading: Reading, context: FormatContext): Promise<void> {
  const stored = await findStored(conversation, reading, context)
  if (!stored) return
  const { messages } = conversation
  const ids = new Map(
    [...new Set([reading.possible[0], reading.cuts[0]])].flatMap((start) => [...storedIdsIn(reading, stored, start)]),
  )
  conversation.key = stored.key
  // Of two undated copies the longer one wins, and the stored reading may have split a quotation into turns.
  if (ids.size > messages.length && messages.every(({ time }) => time === undefined)) conversation.asOf = ids.size
  for (const [n, message] of messages.entries()) {
    message.id = ids.get(reading.cuts[n]?.at ?? -1) ?? message.id
    conversation.current = message.id
  }
  chain(messages)
}

/** A text without known speakers, as one message. */
export const wholeText = (text: string): Conversation | undefined =>
  text.trim() ? linearConversation('transcript', [buildMessage('user', [{ type: 'text', text: text.trim() }])]) : undefined

/** The source is part of a conversation's id, so one that is stored under a less exact source keeps it. */
export async function nameService(
  conversation: Conversation,
  service: Source | undefined,
  context: FormatContext,
): Promise<void> {
  if (service && !(await context.find?.(conversation.source, conversation.key))) conversation.source = service
}
