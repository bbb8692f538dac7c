/** Sends summaries, and stores their answers. A question stays on disk until a whole answer has arrived. */

import PQueue from 'p-queue'
import { storeIfRoom } from '../../base/allowance.ts'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { DAY, LATEST_ANSWER_MS } from '../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Answering } from './answering.ts'
import type { Exchange } from './exchange.ts'
import type { Live } from './live.ts'
import { type Help, MAX_SUBJECTS, pack, page, pageMessage, summaryMessage, unpack } from './messages.ts'
import type { Problems } from './problems.ts'
import { BATCH_MS } from './timing.ts'

const PEERS_AT_ONCE = 8
const QUESTIONS_PER_PEER_AND_HOUR = 30
const MAX_REASONS = 100
const limits = { items: 5000, bytes: Infinity, age: LATEST_ANSWER_MS }

/** The latest time that the account asked one contact. */
export interface Question {
  readonly peer: Did
  /** `due`: not sent yet. `unsent`: the contact is offline, and cannot be asked by mail. */
  state: 'due' | 'sending' | 'unsent' | 'sent' | 'answered'
  time: number
  /** How many summaries were sent since the last answer. */
  attempts: number
  help: Help[]
  detail: number
  /** What has been asked about already, such as one missing file. */
  reasons: string[]
  /** The date of the contact's newest unreadable envelope. `isAwaited` is true until the contact answers a later question. */
  unreadable?: { time: number; isAwaited: boolean } | undefined
  /** The summary's id, its id in the outbox, and how many pages of its answer have arrived in order. */
  sent?: { id: string; message: string; pages: number } | undefined
}
export interface AskOptions {
  help?: readonly Help[]
  detail?: number
  /** Nothing is sent for a reason that an open question, or one of the last day, has covered. */
  reason?: string
  /** The date of an envelope that could not be read. Nothing is sent if a question has covered that date. */
  unreadable?: number
}
interface AskingDeps {
  delivery: Pick<Delivery, 'cancel' | 'isHome' | 'on' | 'repair' | 'seemsOffline' | 'send'>
  exchange: Exchange
  answering: Answering
  live: Live
  problems: Problems
  tasks: Scheduler
  /** Called after an answer, which may have brought new contacts and circles. */
  answered(account: Did): void
}
export type Asking = ReturnType<typeof createAsking>

const isSending = ({ state }: Question): boolean => state === 'sending'

export function createAsking(context: ContextWith<'clock' | 'problems' | 'records' | 'storage'>, deps: AskingDeps) {
  const { clock } = context
  const { delivery, exchange, live, problems, tasks } = deps
  const stored = createCache<Question>(context, {
    name: 'reconcile.question',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    limits: () => limits,
  })
  const loaded = new Map<Did, Promise<Map<Did, Question>>>()
  const connections = new PQueue({ concurrency: PEERS_AT_ONCE })
  const mayAsk = createRateLimiter(clock, QUESTIONS_PER_PEER_AND_HOUR)

  function questions(account: Did): Promise<Map<Did, Question>> {
    const load = async () => new Map((await stored.list(account, { limit: limits.items })).items.map((one) => [one.peer, one]))
    return loaded.getOrInsertComputed(account, load)
  }
  /** A full disk must not keep the account from fetching a revocation. */
  const save = (account: Did, question: Question, changes: Partial<Question>): Promise<void> =>
    stored.put(account, question.peer, Object.assign(question, changes)).catch(ignoreErrors('storage-full'))

  async function finish(account: Did, question: Question): Promise<void> {
    // Something new may have become due during the exchange.
    if (question.state === 'due') return
    const { unreadable } = question
    await save(account, question, {
      state: 'answered',
      attempts: 0,
      ...(unreadable && { unreadable: { ...unreadable, isAwaited: false } }),
    })
    if (unreadable?.isAwaited) context.problems.changed(account)
    deps.answered(account)
  }

  async function queueSummary(account: Did, question: Question): Promise<void> {
    const own = await exchange.summarize(account, question.peer, question)
    await context.records(account).update(async (batch) => {
      if (question.sent) await delivery.cancel(batch, question.sent.message)
      const message = delivery.send(batch, account, summaryMessage, pack(own), [question.peer], { purpose: 'repair' })
      question.sent = { id: own.id, message, pages: 0 }
    })
    if (isSending(question)) question.state = 'sent'
  }

  async function send(account: Did, question: Question): Promise<void> {
    const { peer } = question
    // What still waits in the mailbox must not be asked for.
    await delivery.repair.collected(account, tasks.signal)
    if (question.state !== 'due' || !(await delivery.isHome(account)) || !mayAsk(account, peer)) return
    Object.assign(question, { state: 'sending', time: clock.now(), attempts: question.attempts + 1 })
    const byMail = await delivery.repair.sharesMailboxes(account, peer)
    const compare = async (): Promise<boolean> =>
      !tasks.signal.aborted && (await live.compare(account, peer, { thorough: true, detail: question.detail }))
    const mayConnect = !byMail || !(await delivery.seemsOffline(account, peer))
    if (mayConnect && (await connections.add(compare))) return await finish(account, question)
    if (tasks.signal.aborted) return
    if (byMail) await storeIfRoom(() => queueSummary(account, question), 'control').catch(ignoreErrors())
    await save(account, question, isSending(question) ? { state: 'unsent' } : {})
  }

  async function ask(account: Did, peer: Did, { help = [], detail = 0, reason, unreadable }: AskOptions = {}): Promise<void> {
    const all = await questions(account)
    if (peer === account || (all.size >= limits.items && !all.has(peer))) return
    const question = all.get(peer) ?? { peer, state: 'answered', time: 0, attempts: 0, help: [], detail: 0, reasons: [] }
    const isOpen = question.state !== 'answered'
    const reasons = isOpen || Math.abs(clock.now() - question.time) < DAY ? question.reasons : []
    if (reason && reasons.includes(reason)) return
    if (unreadable && unreadable <= (question.unreadable?.time ?? 0)) return
    const byScope = new Map((isOpen ? question.help : []).map((one) => [one.scope, one]))
    for (const one of help) if (byScope.get(one.scope)?.filesOf !== 'all') byScope.set(one.scope, one)
    all.set(peer, question)
    await save(account, question, {
      state: 'due',
      help: [...byScope.values()].slice(-MAX_SUBJECTS),
      detail: Math.max(detail, isOpen ? question.detail : 0),
      reasons: [...reasons, ...(reason ? [reason] : [])].slice(-MAX_REASONS),
      ...(unreadable && { unreadable: { time: unreadable, isAwaited: true } }),
    })
    if (unreadable) context.problems.changed(account)
    tasks.soon(`ask ${account} ${peer}`, BATCH_MS, () => send(account, question))
  }

  // Every part is verified on its own, so a page counts even if it answers an earlier summary, or none.
  delivery.on(pageMessage, async ({ account, from: peer, time, body }) => {
    if (!isDid(peer) || peer === account) throw new VivimError('forbidden')
    const next = unpack(page, body)
    const question = (await questions(account)).get(peer)
    const sent = question?.sent?.id === next.id ? question.sent : undefined
    const origin = { account, peer, time, isLive: false }
    // An answer is later than its question, whatever the other clock says.
    const error = await exchange.take({ ...origin, time: Math.max(time, (sent && question?.time) ?? 0) }, next)
    if (question && error) problems.note(account, peer, error)
    else if (sent && next.number === 0) problems.clear(account, peer)
    if (question && sent?.pages === next.number && !error?.retryable) {
      sent.pages++
      await (next.isLast ? finish(account, question) : save(account, question, {}))
    }
    if (next.summary) await deps.answering.enqueue(origin, next.summary, false)
    if (error && !error.retryable) throw error
  })

  return {
    ask,
    questions,
    /** Compares with a contact if they are online. That also answers an open question. */
    async compare(account: Did, peer: Did, thorough: boolean): Promise<boolean> {
      const question = (await questions(account)).get(peer)
      const open = question?.state === 'sent' || question?.state === 'unsent' ? question : undefined
      const isAnswered = await live.compare(account, peer, { thorough: thorough || !!open, detail: open?.detail ?? 0 })
      if (isAnswered && open) await finish(account, open)
      return isAnswered
    },
    async trim(account: Did): Promise<void> {
      const all = await questions(account)
      const old = [...all.values()].filter(({ state, time }) => state !== 'due' && time < clock.now() - limits.age)
      for (const { peer } of old) if (all.delete(peer)) await stored.delete(account, peer)
    },
    close: (account: Did): void => void loaded.delete(account),
  }
}
