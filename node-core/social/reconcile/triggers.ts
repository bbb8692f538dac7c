/** Decides when to ask whom. Without a reason, only contacts who are online are compared with, so an idle pair sends no mail. */

import PQueue from 'p-queue'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, HOUR, MINUTE, relayRetention } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Group, Membership } from '../membership/index.ts'
import type { Asking } from './asking.ts'

import type { Live } from './live.ts'
import { BATCH_MS } from './timing.ts'
import type { Topic } from './types.ts'

/** The longest pause is shorter than relays keep small mail, so someone who returns finds a summary. */
const ASK_AGAIN = { first: DAY, most: 16 * DAY }
/** That is about 90 days, after which relays delete an unused address. */
const MAX_ATTEMPTS = 9
/** Contacts may have given up on someone who was away for this long, so all of them are asked. */
const LONG_ABSENCE_MS = 60 * DAY
const MEMBERS_ASKED = 3
const MAX_PEERS = 1000
/** Queued messages go first, so that they are not fetched as well. */
const SETTLE_MS = 20_000
const PEERS_PER_ROUND = 30
const PEERS_AT_ONCE = 4
const FIRST_RETRY_MS = 5000

interface TriggerDeps {
  delivery: Pick<Delivery, 'isHome' | 'lastHeard' | 'onContact' | 'repair'>
  asking: Asking
  live: Live
  membership: Membership
  topics: readonly Topic[]
  /** For the work that a stop waits for. */
  sending: Scheduler
  tasks: Scheduler
  tidy(account: Did): Promise<void>
}

export function createTriggers({ clock, random }: ContextWith<'clock' | 'random'>, deps: TriggerDeps) {
  const { delivery, asking, live, membership, tasks } = deps
  const { recovery } = membership
  /** By started account: how many retries have run since the latest holds began. */
  const started = new Map<Did, number>()
  const mayTry = createRateLimiter(clock, 1, HOUR / 6)
  const mayAskUnknown = createRateLimiter(clock, 600)
  const isDue = (account: Did, peer: Did): boolean => live.comparedAt(account, peer) + HOUR <= clock.monotonic()
  const ageOf = (time: number): number => Math.abs(clock.now() - time)

  async function listed(account: Did, kind: 'peers' | 'authors'): Promise<Did[]> {
    const all = await Promise.all(deps.topics.map((topic) => topic[kind]?.(account) ?? []))
    return [...new Set(all.flat())].filter((id): id is Did => isDid(id) && id !== account)
  }
  /** Returns those who did not answer. */
  async function compareWith(account: Did, peers: readonly Did[], thorough: boolean): Promise<Did[]> {
    const answers = await new PQueue({ concurrency: PEERS_AT_ONCE }).addAll(
      peers.map(
        (peer) => async () =>
          !tasks.signal.aborted && (await delivery.isHome(account)) && (await asking.compare(account, peer, thorough)),
      ),
    )
    return peers.filter((_, at) => !answers[at])
  }

  /** The members who were heard from last come first, unless they have left a question open. */
  async function likelyToAnswer(account: Did, members: readonly Did[]): Promise<Did[]> {
    const questions = await asking.questions(account)
    const ranked: { who: Did; attempts: number; heard: number }[] = []
    for (const who of members)
      ranked.push({ who, attempts: questions.get(who)?.attempts ?? 0, heard: (await delivery.lastHeard(account, who)) ?? 0 })
    return ranked.sort((a, b) => a.attempts - b.attempts || b.heard - a.heard).map(({ who }) => who)
  }

  /** Asks a circle's owner, or `author`, and a few members. Each file is asked of its author and of one other member. */
  async function askCircle(
    account: Did,
    { scope, owner, others }: Group,
    about?: { author: Did; reason: string },
  ): Promise<void> {
    if (!scope) return
    const named = [about?.author, owner].filter((who): who is Did => who !== undefined && who !== account)
    const members = await likelyToAnswer(account, others)
    const chosen = [...new Set([...named, ...members])].slice(0, MEMBERS_ASKED + Math.min(1, named.length))
    const asked = [...new Set([...chosen.filter((who) => !named.includes(who)), ...named])]
    for (const [place, who] of asked.entries())
      await asking.ask(account, who, { help: [{ scope, filesOf: ['all', asked[0]][place] }], ...about })
  }

  async function askAfterRestore(account: Did): Promise<void> {
    const steps: string[] = []
    const isNew = (name: string): boolean => recovery.needsRecovery(account, `asked ${name}`) && steps.push(`asked ${name}`) > 0
    for (const group of await membership.groups(account)) if (isNew(group.id)) await askCircle(account, group)
    // Anyone may hold the only copy of something that was between the two.
    for (const peer of (await listed(account, 'peers')).slice(0, MAX_PEERS)) if (isNew(peer)) await asking.ask(account, peer)
    await recovery.markRecovered(account, ...steps)
  }

  async function askAfterAbsence(account: Did, absence: number): Promise<void> {
    for (const group of await membership.groups(account)) await askCircle(account, group)
    // If everyone was away, only those who can remove members can end a hold.
    for (const { group } of await membership.held(account)) for (const who of group.removers) await asking.ask(account, who)
    const peers = await listed(account, absence < LONG_ABSENCE_MS ? 'authors' : 'peers')
    for (const peer of peers.slice(0, MAX_PEERS)) await asking.ask(account, peer)
  }

  async function askAgain(account: Did): Promise<void> {
    const questions = [...(await asking.questions(account)).values()]
    const unanswered = new Set<string>()
    for (const { peer, state, time, attempts, help } of questions) {
      const isOverdue = state !== 'answered' && attempts < MAX_ATTEMPTS && ageOf(time) >= backoff(ASK_AGAIN, attempts)
      const canLeave = state === 'due' || (state === 'unsent' && (await delivery.repair.sharesMailboxes(account, peer)))
      if (!canLeave && !isOverdue) continue
      if (!canLeave && attempts > 1) for (const { scope } of help) unanswered.add(scope)
      await asking.ask(account, peer)
    }
    for (const { state, time, help } of questions)
      if (state === 'answered' && ageOf(time) < LONG_ABSENCE_MS) for (const { scope } of help) unanswered.delete(scope)
    // Nobody has answered for these circles, so other members get a turn.
    for (const group of unanswered.size > 0 ? await membership.groups(account) : [])
      if (unanswered.has(group.scope ?? '')) await askCircle(account, group)
    // These members have answered, but have not confirmed the list.
    for (const { silent } of await membership.held(account))
      for (const { peer, state, time } of questions)
        if (state === 'answered' && ageOf(time) >= DAY && silent.includes(peer)) await asking.ask(account, peer)
  }

  async function askAboutLateReceipts(account: Did): Promise<void> {
    const questions = await asking.questions(account)
    for (const [peer, written] of await delivery.repair.lateReceipts(account)) {
      const { state = 'answered', time = 0 } = questions.get(peer) ?? {}
      // The pause doubles for as long as the same messages stay unconfirmed.
      const pause = Math.min(Math.max(DAY, time - written), ASK_AGAIN.most)
      const isCovered = state === 'answered' ? time - written > LONG_ABSENCE_MS : time > written
      if (!isCovered && ageOf(time) >= pause) await asking.ask(account, peer)
    }
  }

  async function checkReasons(account: Did): Promise<void> {
    if (!started.has(account) || !(await delivery.isHome(account))) return
    if ((await membership.review(account, 'unread')) && started.has(account)) started.set(account, 0)
    if ((await membership.held(account)).length > 0) retryLater(account, HOUR)
    const isConnected = await delivery.repair.collected(account, tasks.signal)
    const absence = membership.absence(account)
    if (recovery.restoredFrom(account) !== undefined) await askAfterRestore(account)
    if (absence >= relayRetention.largeMail && isConnected) await askAfterAbsence(account, absence)
    if (!isConnected) retryLater(account, MINUTE)
    await askAgain(account)
    await askAboutLateReceipts(account)
    await membership.review(account, isConnected ? 'read' : 'unreachable')
    if (isConnected) deps.sending.run(`renew ${account}`, () => delivery.repair.renewAnswers(account))
  }
  const review = (account: Did): void =>
    deps.sending.soon(`review ${account}`, BATCH_MS / 3, () => checkReasons(account).catch(ignoreErrors('storage-full')))

  /** While a group is held or the mailboxes are out of reach, looks for the silent members online, and reviews again. */
  function retryLater(account: Did, most: number): void {
    const attempt = (started.get(account) ?? 0) + 1
    tasks.later(`retry ${account}`, backoff({ first: FIRST_RETRY_MS, most }, attempt), async () => {
      if (!started.has(account)) return
      started.set(account, attempt)
      await compareWith(account, [...new Set((await membership.held(account)).flatMap(({ silent }) => silent))], true)
      review(account)
    })
  }

  async function round(account: Did): Promise<void> {
    if (!started.has(account)) return
    tasks.later(`round ${account}`, HOUR, () => round(account))
    review(account)
    await deps.tidy(account)
    // A random choice, so that contacts who never answer cannot fill every round.
    const due = (await listed(account, 'peers')).filter((peer) => isDue(account, peer))
    const offset = Buffer.from(random(4)).readUInt32BE() % Math.max(1, due.length)
    // A restored node asks again for what a contact could not give, such as a member list that was dated ahead.
    const isRestored = recovery.isJustRestored(account)
    const limit = isRestored ? MAX_PEERS : PEERS_PER_ROUND
    await compareWith(account, [...due.slice(offset), ...due.slice(0, offset)].slice(0, limit), isRestored)
  }

  async function heardFrom(account: Did, peer: Did, mailedAt: number | undefined): Promise<void> {
    if (!started.has(account)) return
    // A restored node has forgotten some of its contacts, so it asks whoever writes to it.
    if (recovery.needsRecovery(account, `asked ${peer}`) && mayAskUnknown(account)) {
      await asking.ask(account, peer)
      return await recovery.markRecovered(account, `asked ${peer}`)
    }
    const question = (await asking.questions(account)).get(peer)
    if (!question || question.state === 'answered') return
    await delivery.repair.collected(account, tasks.signal)
    // They have been online since the question, so it or its answer was lost.
    const isLost = mailedAt === undefined ? mayTry(account, `open ${peer}`) : mailedAt > question.time + HOUR
    if (!isLost || !['sent', 'unsent'].includes(question.state)) return
    if (mailedAt === undefined) await compareWith(account, [peer], true)
    else await asking.ask(account, peer)
  }

  delivery.onContact((account, peer, mailedAt) => {
    if (peer === account) return
    // Timers stand still while the computer sleeps.
    if (membership.absence(account) >= DAY) review(account)
    deps.sending.soon(`heard ${account} ${peer}`, BATCH_MS, () => heardFrom(account, peer, mailedAt))
    if (!isDue(account, peer) || !mayTry(account, peer)) return
    tasks.later(`contact ${account} ${peer}`, SETTLE_MS, async () => {
      if (started.has(account) && isDue(account, peer) && (await listed(account, 'peers')).includes(peer))
        await compareWith(account, [peer], false)
    })
  })

  return {
    review,
    askCircle,
    /** Returns false if the account was started before. */
    start(account: Did): boolean {
      if (started.has(account)) return false
      started.set(account, 0)
      tasks.later(`round ${account}`, SETTLE_MS, () => round(account))
      return true
    },
    close: (account: Did): void => void started.delete(account),
    /** Compares with the contacts who are online, and asks the others as after an absence. */
    async askEveryone(account: Did): Promise<{ asked: number; answered: number }> {
      const peers = (await listed(account, 'peers')).slice(0, MAX_PEERS)
      const silent = new Set(await compareWith(account, peers, true))
      for (const peer of await listed(account, 'authors')) if (silent.has(peer)) await asking.ask(account, peer)
      for (const group of await membership.groups(account))
        if (silent.has(group.owner) || group.others.every((who) => silent.has(who))) await askCircle(account, group)
      return { asked: peers.length, answered: peers.length - silent.size }
    },
  }
}
