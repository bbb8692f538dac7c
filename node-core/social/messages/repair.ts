/**
 * Encrypts messages again for a member who lacks them. A copy that this node could not decrypt is asked for with `chats.resend`,
 * which stays in order with the chat's key changes. A gap in the numbers is left to the catch-up exchange.
 */

import { chatLimits } from '../../contract/api/social/chats.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import {
  departureOf,
  isFor,
  isLive,
  memberOf,
  messageRecords,
  orderOf,
  ownKey,
  ownRecords,
  type StoredMessage,
} from './collections.ts'
import type { MessagesDeps } from './deps.ts'
import type { History } from './history.ts'
import { RETRY_MS } from './keys.ts'
import { NO_TIME, positionOf } from './missed.ts'
import { highestIn, lacking, type Numbers, rangesIn } from './numbers.ts'
import type { Missed } from './sessions.ts'
import { RESEND_SCAN, type Turn } from './turn.ts'
import { compare, type Resend, resendMessage } from './wire.ts'

/** A message that a member has confirmed is sent to them again for this long, so that a stolen account gets no more. */
const RESEND_AGE_MS = 30 * DAY
const REQUESTS_PER_HOUR = 30
/** Parked messages are tried first. */
const UNPARK_MS = 500
/** A mailbox may hand over its messages in any order. */
const GAP_MS = 10_000
const ENVELOPE_BYTES = 4096
const LOOKUPS_AT_ONCE = 100

export type Schedule = (account: Did, chat: string, at: number) => void
export type Repair = ReturnType<typeof createRepair>

export function createRepair(
  { context: { records, clock }, delivery, reconcile }: MessagesDeps,
  history: History,
  schedule: Schedule,
) {
  const mayRequest = createRateLimiter(clock, REQUESTS_PER_HOUR)

  async function isStillMissing({ account, chat }: Turn, who: Did, { ids, gap }: Missed): Promise<boolean> {
    if (!ids) return true
    for (const id of ids) if (!(await history.message(account, chat, id))) return true
    const [first = 0] = (gap && rangesIn(await history.numbersFrom(account, chat.id, who), gap.series).at(-1)) ?? []
    return first > (gap?.from ?? 0)
  }

  /** Returns when to look at the plan again, or undefined if it is done. */
  async function carryOut(turn: Turn, who: Did, missed: Missed): Promise<number | undefined> {
    const { account, chat, session } = turn
    const now = clock.now()
    const at = positionOf(turn)
    if (missed.overflow && chat.state === 'request') return Infinity
    // No member can be ahead of the owner. A member who stays behind asks for new keys: see `Keys.follow`.
    if (chat.owner !== account && !(session.group && compare(missed.at, at) <= 0))
      return missed.noticed + RETRY_MS >= now ? missed.noticed + RETRY_MS + 1 : Infinity
    if (!(memberOf(chat, who) || departureOf(chat, who)) || !(await isStillMissing(turn, who, missed))) return undefined
    if (missed.ids && !missed.overflow) {
      turn.changed ||= missed.due === undefined
      missed.due ??= now + (missed.ids.length > 0 ? UNPARK_MS : GAP_MS)
      if (missed.due > now && missed.due <= now + GAP_MS) return missed.due
    }
    if (!mayRequest(account, chat.state === 'request' ? '' : `${chat.id} ${who}`)) return now + RETRY_MS
    const isGap = missed.gap && missed.ids?.length === 0 && missed.after === NO_TIME && memberOf(chat, who)
    if (isGap) return void reconcile.request(account, who)
    const have = await history.numbersFrom(account, chat.id, who)
    // A stranger's request is not in the log, so its numbers are not known.
    turn.send(resendMessage, { chat: chat.id, after: missed.after, at, ...(chat.state !== 'request' && { have }) }, [who], null)
    return undefined
  }

  /** The own numbered messages that `have` lacks, back to when `who` joined. */
  async function numbered({ account, chat }: Turn, who: Did, have: Numbers): Promise<StoredMessage[]> {
    const own = await history.numbersFrom(account, chat.id, account)
    const since = memberOf(chat, who)?.since ?? Infinity
    const found: StoredMessage[] = []
    let budget = RESEND_SCAN
    for (const [series] of own.toReversed()) {
      const wanted = [...lacking(have, series, highestIn(own, series)).take(budget)]
      while (wanted.length > 0) {
        const keys = wanted.splice(0, LOOKUPS_AT_ONCE).map((number) => ownKey(chat.id, series, number))
        const ids = (await records(account).getMany(ownRecords, keys)).filter((id) => id !== undefined)
        const messages = (await records(account).getMany(messageRecords, ids)).filter((message) => message !== undefined)
        found.push(...messages)
        budget -= keys.length
        if (messages.some((message) => orderOf(message) <= since)) break
      }
    }
    return found
  }

  async function mayResend({ account, chat }: Turn, message: StoredMessage, who: Did): Promise<boolean> {
    if (message.from !== account || message.event || !isFor(chat, message, who)) return false
    if (message.change?.kind === 'delete') return true
    const { states } = await delivery.recipients(account, message.queued ?? [])
    const known = states.get(who)
    // A message that was written after the account's removal stays undelivered, even if the account is added again or then leaves.
    const results = [...states.values()]
    const wasRefused =
      results.some(({ error }) => error === 'not-a-member') && !results.some(({ state }) => state === 'delivered')
    if (wasRefused && orderOf(message) <= (memberOf(chat, account)?.since ?? Infinity)) return false
    // It was written while they had blocked this account.
    if (known?.error === 'forbidden') return false
    const isConfirmed = known ? known.state === 'delivered' : !message.number
    return !isConfirmed || message.time > clock.now() - RESEND_AGE_MS
  }

  /** Messages without files are counted together, and first. */
  async function withinLimit(account: Did, who: Did, messages: readonly StoredMessage[]): Promise<StoredMessage[]> {
    const { texts = [], files = [] } = Object.groupBy(messages, (one) => (one.files.length > 0 ? 'files' : 'texts'))
    const allowed: StoredMessage[] = []
    for (const some of [texts, ...files.map((one) => [one])].filter(({ length }) => length > 0)) {
      const sizes = some.flatMap((one) => [
        ENVELOPE_BYTES,
        Buffer.byteLength(JSON.stringify(one)),
        ...one.files.map(({ size }) => size),
      ])
      // Larger files do not travel with their message.
      const bytes = Math.min(
        some === texts ? Infinity : chatLimits.fileBytes,
        sizes.reduce((sum, size) => sum + size),
      )
      await delivery.repair
        .charge(account, who, bytes, 'file')
        .then(() => allowed.push(...some), ignoreErrors('too-many-requests'))
    }
    return allowed
  }

  return {
    async requestMissed(turn: Turn): Promise<void> {
      for (const [who, missed] of Object.entries(turn.session.missed) as [Did, Missed][]) {
        const again = await carryOut(turn, who, missed)
        if (again === undefined) {
          delete turn.session.missed[who]
          turn.changed = true
        } else if (again < Infinity) schedule(turn.account, turn.chat.id, again)
      }
    },
    /** Plans to encrypt again the messages that still await a member's receipt, within their daily limit. */
    async resendUnconfirmed(turn: Turn, who: Did): Promise<void> {
      const { account, chat } = turn
      const wanted: StoredMessage[] = []
      for (const message of await history.since(account, chat, memberOf(chat, who)?.since ?? Infinity, RESEND_SCAN)) {
        const copy = message.queued && (await delivery.recipients(account, message.queued)).states.get(who)
        if (copy?.state === 'on-its-way' && (await mayResend(turn, message, who))) wanted.push(message)
      }
      for (const message of await withinLimit(account, who, wanted)) turn.defer(message, who)
    },
    /** Plans to encrypt again what a member asks for and may have, within their daily limit. Later messages are on their way. */
    async resend(turn: Turn, who: Did, { after, have, at }: Resend, before = Infinity): Promise<void> {
      const { account, chat, session } = turn
      const since = Math.max(after, memberOf(chat, who)?.since ?? Infinity)
      const byTime = (await history.since(account, chat, since, RESEND_SCAN)).filter(
        ({ time, number }) => time > after && !(have && number),
      )
      const wanted: StoredMessage[] = []
      for (const message of [...byTime, ...(have ? await numbered(turn, who, have) : [])])
        if (message.time <= before && (await mayResend(turn, message, who))) wanted.push(message)
      for (const message of await withinLimit(account, who, wanted)) turn.defer(message, who)
      if (isLive(chat)) {
        session.waits[who] = at
        turn.changed = true
      }
      turn.writes.push((batch) => batch.afterCommit(() => schedule(account, chat.id, 0)))
    },
  }
}
