/** Pages of a thread. A cursor holds a reply's time and id, so it stays valid when that reply is edited or deleted. */
import { VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import type { StoredReply } from './responses.ts'

const TIME_DIGITS = 16
const cursorPattern = /^\d{16}_[a-z2-7]{26}$/

/** The cursors of a thread's replies, oldest first. */
export const cursorsOf = (replies: readonly StoredReply[]): Cursor[] =>
  replies.map(({ id, body }) => `${String(body.published).padStart(TIME_DIGITS, '0')}_${id}` as Cursor).sort()

/** The cursor of the newest reply that is the outcome, quotes a passage, or answers a reply that quotes one. */
export function lastNotableOf(replies: readonly StoredReply[], outcome: string | undefined): Cursor | undefined {
  const quoting = new Set(replies.flatMap(({ id, body }) => (body.passage ? id : [])))
  return cursorsOf(replies.filter(({ id, body }) => id === outcome || quoting.has(id) || quoting.has(body.parent?.id ?? ''))).at(
    -1,
  )
}

export interface ThreadPage {
  cursor: string | undefined
  limit: number
  /** Lists the newest reply first. */
  newest?: boolean | undefined
}

/** The ids of the replies after `cursor`. Error: `bad-request` for a malformed cursor. */
export function pageAfter(
  cursors: readonly Cursor[],
  { cursor, limit, newest }: ThreadPage,
): { ids: string[]; next: Cursor | null } {
  if (cursor && !cursorPattern.test(cursor)) throw new VivimError('bad-request', 'The cursor is not valid.')
  const rest = newest ? cursors.filter((one) => !cursor || one < cursor).reverse() : cursors.filter((one) => one > (cursor ?? ''))
  return {
    ids: rest.slice(0, limit).map((one) => one.slice(TIME_DIGITS + 1)),
    next: rest.length > limit ? (rest[limit - 1] ?? null) : null,
  }
}
