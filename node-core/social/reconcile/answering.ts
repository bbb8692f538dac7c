/**
 * Answers contacts' summaries. A summary waits on disk until its answer has left. Answers are written only when they can be sent,
 * and never enter the log, so they hold nothing that was revoked meanwhile and strangers cannot grow the log.
 */

import { LRUCache } from 'lru-cache'
import { storeIfRoom, withAllowance } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, HOUR } from '../../contract/durations.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Exchange, Origin } from './exchange.ts'
import { type Page, pack, pageMessage, pageRequest, type Summary, summary, summaryMessage, unpack } from './messages.ts'
import type { Problems } from './problems.ts'
import { BATCH_MS } from './timing.ts'

const SUMMARIES_PER_PEER_AND_HOUR = 60
const RETRY_DELAYS = { first: 5000, most: HOUR }
const limits = { items: 2000, bytes: 32 * 1024 * 1024, age: 7 * DAY }

interface Waiting {
  peer: Did
  time: number
  packed: Uint8Array
  withSummary: boolean
}
interface AnsweringDeps {
  delivery: Pick<Delivery, 'answer' | 'isHome' | 'on' | 'repair'>
  exchange: Exchange
  problems: Problems
  tasks: Scheduler
  /** Whether the two share a circle, a chat or a follow. */
  isPeer(account: Did, who: Did): Promise<boolean>
}
export type Answering = ReturnType<typeof createAnswering>

export function createAnswering(
  context: ContextWith<'clock' | 'storage'>,
  { delivery, exchange, problems, tasks, isPeer }: AnsweringDeps,
) {
  const { clock } = context
  /** Only a contact's latest summary is kept. */
  const waiting = createCache<Waiting>(context, {
    name: 'reconcile.summary',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => limits,
  })
  const seen = new LRUCache<string, true>(entryLimit(20_000))
  /** The answers that contacts are fetching over a live connection. */
  const unfinished = new LRUCache<string, AsyncGenerator<Page, undefined>>({ max: 64, ttl: 60_000 })
  const mayAsk = createRateLimiter(clock, SUMMARIES_PER_PEER_AND_HOUR)

  /** Errors: `summary-invalid`, `envelope-replayed`, `too-many-requests`. */
  async function admit(origin: Origin, theirs: Summary): Promise<Summary> {
    const { account, peer } = origin
    await exchange.validate(origin, theirs)
    if (seen.has(`${account} ${peer} ${theirs.id}`)) throw new VivimError('envelope-replayed')
    if (!mayAsk(account, peer)) throw new VivimError('too-many-requests')
    seen.set(`${account} ${peer} ${theirs.id}`, true)
    return theirs
  }

  /** A fellow member whom the account never wrote to must not share the daily limit of strangers. */
  async function* pagesFor(origin: Origin, theirs: Summary, withSummary: boolean): AsyncGenerator<Page, undefined> {
    if (await isPeer(origin.account, origin.peer))
      await storeIfRoom(() => delivery.repair.keepContact(origin.account, origin.peer), 'control')
    yield* exchange.answer(origin, theirs, withSummary)
  }

  /** Returns whether anything went to a mailbox. */
  const send = (origin: Origin, theirs: Summary, withSummary: boolean): Promise<boolean> =>
    withAllowance('control', async () => {
      const { account, peer, time, isLive, isRenewed } = origin
      let isMailed = false
      // The receipt for the last page ends the renewals. It costs one small envelope, and saves up to 14 copies of the answer.
      for await (const page of pagesFor(origin, theirs, withSummary))
        if (await delivery.repair.sendNow(account, peer, pageMessage, pack(page), page.isLast && !isLive)) isMailed = true
      // Someone who blocks this account lists no items, and would refuse the copies.
      if (isLive || !('items' in theirs.holdings)) return isMailed
      // They had read their mailbox by the summary's time, so what they have neither confirmed nor parked is lost.
      const before = isRenewed ? Math.max(time, clock.now() - DAY) : time
      // A node deletes a message that it cannot open after 30 days, so a renewed answer sends those again too.
      const parked = isRenewed ? [] : (theirs.parked ?? [])
      return (await delivery.repair.mailAgain(account, peer, before, parked)) || isMailed
    })

  const answer = delivery.repair.renewable<Waiting>(
    'summary',
    async (account, peer, { time, packed, withSummary }, isRenewed) => {
      // Strangers get one answer.
      if (isRenewed && !(await isPeer(account, peer))) return false
      return await send({ account, peer, time, isLive: false, isRenewed }, unpack(summary, packed), withSummary)
    },
  )

  async function answerWaiting(account: Did, peer: Did, failures = 0): Promise<void> {
    // The mailbox may still hold a revocation, or this contact's removal.
    await delivery.repair.collected(account, tasks.signal)
    const stored = (await delivery.isHome(account)) && (await waiting.get(account, peer))
    if (!stored) return
    try {
      await answer(account, peer, stored)
    } catch (error) {
      if (!isVivimError(error)) throw error
      // After the daily limit, the contact asks for the rest with a new summary.
      if (tasks.signal.aborted || (error.retryable && error.code !== 'too-many-requests'))
        return tasks.later(`answer ${account} ${peer}`, backoff(RETRY_DELAYS, failures + 1), () =>
          answerWaiting(account, peer, failures + 1),
        )
      problems.note(account, peer, error)
    }
    if ((await waiting.get(account, peer))?.time === stored.time) await waiting.delete(account, peer)
  }
  const schedule = (account: Did, peer: Did): void =>
    tasks.soon(`answer ${account} ${peer}`, BATCH_MS, () => answerWaiting(account, peer))

  async function enqueue(origin: Origin, theirs: Summary, withSummary: boolean): Promise<void> {
    const { account, peer, time } = origin
    await admit(origin, theirs)
    const before = await waiting.get(account, peer)
    // A summary that asks is never replaced by one that only replies, because its sender waits for an answer with its id.
    if (before && (before.withSummary === withSummary ? before.time > time : before.withSummary)) return schedule(account, peer)
    await waiting.put(account, peer, { peer, time, packed: pack(theirs), withSummary })
    schedule(account, peer)
  }

  delivery.on(summaryMessage, async ({ account, from, time, body }) => {
    if (!isDid(from) || from === account) throw new VivimError('forbidden')
    await enqueue({ account, peer: from, time, isLive: false }, unpack(summary, body), true)
  })

  delivery.answer(pageRequest, async ({ account, from, body }) => {
    if (!isDid(from) || from === account) throw new VivimError('forbidden')
    const origin = { account, peer: from, time: clock.now(), isLive: true }
    const pages = body ? pagesFor(origin, await admit(origin, unpack(summary, body)), true) : unfinished.get(account + from)
    const page = (await pages?.next())?.value
    if (!page) throw new VivimError('peer-stalled')
    unfinished.set(account + from, page.isLast ? undefined : pages)
    const packed = pack(page)
    if (page.parts.length > 0) await delivery.repair.charge(account, from, packed.length)
    return packed
  })

  return {
    send,
    enqueue,
    trim: waiting.trim,
    async start(account: Did): Promise<void> {
      for (const { peer } of (await waiting.list(account, { limit: limits.items })).items) schedule(account, peer)
    },
  }
}
