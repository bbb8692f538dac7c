/** Assembles catching up. */

import type { ContextWith, Feature } from '../../base/feature.ts'
import type { reconcile as methods } from '../../contract/api/social/reconcile.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import { type Delivery, encodeRequest, isDid, listName } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { Membership } from '../membership/index.ts'
import { createAnswering } from './answering.ts'
import { createAsking } from './asking.ts'
import { createExchange } from './exchange.ts'
import { createFileTopic } from './files.ts'

import { createItems } from './items.ts'
import { createLedger } from './ledger.ts'
import { createLive } from './live.ts'
import { marksRequest, pageMessage, pageRequest, summaryMessage } from './messages.ts'
import { createProblems } from './problems.ts'
import { BATCH_MS } from './timing.ts'
import { createTriggers } from './triggers.ts'
import type { FileSource, ItemKind, Reconcile, Topic } from './types.ts'

const REQUESTS_PER_PEER_AND_HOUR = 30
const REQUESTS_PER_HOUR = 600
/** Files follow their message, and are asked for once no piece has come for this long. A stop ends this wait. */
const FILE_GRACE_MS = 20_000
const MAX_AWAITED_LISTED = 20
/** The user can do nothing about a sender who stays away, so the notice ends. The node still asks. */
const AWAITED_SHOWN_MS = 30 * DAY
const EXCHANGE_TYPES = [summaryMessage, pageMessage, pageRequest, marksRequest].map(({ type }) => type)

interface ReconcileDeps {
  delivery: Pick<
    Delivery,
    | 'activate'
    | 'answer'
    | 'cancel'
    | 'contact'
    | 'extend'
    | 'isHome'
    | 'lastHeard'
    | 'mode'
    | 'on'
    | 'onCard'
    | 'onContact'
    | 'onParkingRoom'
    | 'onUnreadable'
    | 'publicUrl'
    | 'repair'
    | 'request'
    | 'seemsOffline'
    | 'send'
  >
  person(account: Did, id: string): Promise<Person>
  isBlocked(account: Did, id: string): Promise<boolean>
  membership: Membership
}

export function createReconcile(
  context: ContextWith<
    'accounts' | 'clock' | 'failed' | 'problems' | 'random' | 'records' | 'scheduler' | 'sharedRows' | 'storage'
  >,
  deps: ReconcileDeps,
): Reconcile & Feature<typeof methods> {
  const { clock } = context
  const { delivery, membership } = deps
  const { recovery } = membership
  const tasks = context.scheduler.scope('comparing with contacts')
  const sending = tasks.scope('catching up with contacts')
  const topics: Topic[] = []
  const kinds: ItemKind[] = []
  const fileSources: FileSource[] = []
  const mayRequestOf = createRateLimiter(clock, REQUESTS_PER_PEER_AND_HOUR)
  const mayRequest = createRateLimiter(clock, REQUESTS_PER_HOUR)
  /** Whether the summaries and answers that were due at a stop have left. */
  let lastSending: { isDone: boolean } | undefined

  const review = (account: Did): void => triggers.review(account)
  const ledger = createLedger(context, tasks)
  const problems = createProblems(clock)
  membership.onReviewDue(review)
  const items = createItems({ delivery, ledger, kinds, ask: (...question): Promise<void> => asking.ask(...question) })
  const files = createFileTopic(delivery, fileSources)
  async function topicsFor(account: Did, peer: Did): Promise<Topic[]> {
    if (await deps.isBlocked(account, peer)) return topics.filter(({ passesBlock }) => passesBlock)
    return [...topics.filter((one) => !one.followsItems), items, ...topics.filter((one) => one.followsItems), files]
  }
  const exchange = createExchange(context, {
    delivery,
    topicsFor,
    isRestored: (account) => recovery.restoredFrom(account) !== undefined,
  })
  const isPeer = async (account: Did, who: Did): Promise<boolean> =>
    (await Promise.all(topics.map((topic) => topic.peers?.(account)))).some((peers) => peers?.includes(who))
  const answering = createAnswering(context, { delivery, exchange, problems, isPeer, tasks: sending })
  const live = createLive(context, { delivery, exchange, answering, problems, topicsFor, stopping: tasks.signal })
  const asking = createAsking(context, { delivery, exchange, answering, live, problems, tasks: sending, answered: review })
  const triggers = createTriggers(context, { delivery, asking, live, membership, topics, sending, tasks, tidy })

  delivery.extend({
    filter: async ({ account, peer, type }) =>
      !EXCHANGE_TYPES.includes(type) ||
      !(await deps.isBlocked(account, peer)) ||
      (await membership.groups(account)).some(({ others }) => others.some((who) => who === peer)),
  })

  async function tidy(account: Did): Promise<void> {
    await ledger.expire(account)
    await asking.trim(account)
    await answering.trim(account)
  }
  /** Other nodes can cause requests, so they are rate limited. */
  const isAllowed = (account: Did, peer: string): boolean => mayRequestOf(account, peer) && mayRequest(account)
  /** Mail can overtake mail, so `work` waits until the mailbox is read. */
  const afterCollecting = (account: Did, key: string, delay: number, work: () => Promise<unknown>): void =>
    sending.soon(`${account} ${key}`, delay, async () => {
      await delivery.repair.collected(account, tasks.signal)
      if (await delivery.isHome(account)) await work()
    })
  delivery.onParkingRoom((account, peer) =>
    afterCollecting(account, `room ${peer}`, BATCH_MS, async () => isAllowed(account, peer) && (await asking.ask(account, peer))),
  )
  /**
   * Asks a known sender to repeat an unreadable envelope. Strangers get only a receipt, so that they cannot grow the log. A node
   * that was just restored asks anyone, because it may have lost contacts.
   */
  delivery.onUnreadable((account, peer, time) =>
    sending.run(`unreadable ${account} ${peer} ${time}`, async () => {
      const isKnown = (await delivery.repair.contactIds(account)).includes(peer) || (await isPeer(account, peer))
      if (!isKnown && !(recovery.isJustRestored(account) && isAllowed(account, peer))) return
      // The envelope stays in the mailbox while another computer may have its key, and is reported at each attempt.
      if (time <= ((await asking.questions(account)).get(peer)?.unreadable?.time ?? 0)) return
      await asking.ask(account, peer, { unreadable: time })
      afterCollecting(account, `unasked ${peer}`, BATCH_MS, async () => {
        for (const topic of isAllowed(account, peer) ? await topicsFor(account, peer) : [])
          await topic.supplyUnasked?.(account, peer)
      })
    }),
  )
  async function awaitedBy(account: Did): Promise<Person[]> {
    const awaited: Person[] = []
    for (const { peer, unreadable } of (await asking.questions(account)).values()) {
      const isShown = unreadable?.isAwaited && clock.now() < unreadable.time + AWAITED_SHOWN_MS
      if (isShown && awaited.length < MAX_AWAITED_LISTED && !(await deps.isBlocked(account, peer)))
        awaited.push(await deps.person(account, peer))
    }
    return awaited
  }
  context.problems.derive(async (account) => {
    const names = (await awaitedBy(account)).map(({ name }) => name)
    return names.length > 0 && (await delivery.isHome(account)) ? [{ kind: 'mail-awaited', subject: names.join(', ') }] : []
  })

  return {
    addTopic: (topic) => void topics.push(topic),
    addKind: (kind) => void kinds.push(kind),
    addFiles: (source) => void fileSources.push(source),
    note: ledger.note,
    noteAhead: ledger.noteAhead,
    record: ledger.record,
    find: ledger.find,
    heads: async (account, scope, firstEpoch) => (await ledger.tree(account, scope)).all(firstEpoch),
    forgetScope: ledger.forgetScope,
    request: (account, peer) =>
      sending.run(`request ${account} ${peer}`, async () => isAllowed(account, peer) && (await asking.ask(account, peer))),
    requestIfAnswered: (account, peer) =>
      afterCollecting(account, `again ${peer}`, BATCH_MS, async () => {
        const isAnswered = (await asking.questions(account)).get(peer)?.state === 'answered'
        if (isAnswered && isAllowed(account, peer)) await asking.ask(account, peer)
      }),
    requestCircle: (account, circle, { isOpen, ...about }) =>
      afterCollecting(account, `circle ${circle} ${about.author}`, BATCH_MS, async () => {
        if (!(await isOpen()) || !isAllowed(account, about.author)) return
        const group = (await membership.groups(account)).find(({ id }) => id === circle)
        await (group ? triggers.askCircle(account, group, about) : asking.ask(account, about.author, about))
      }),
    requestFile(account, author, kind, bodies) {
      const pieces = bodies.map((body) => encodeRequest({ kind, body }))
      const reason = listName(pieces)
      async function askIfStalled(missingBefore: number): Promise<void> {
        const awaited = (await Promise.all(fileSources.map((source) => source(account)))).flat()
        const file = awaited.find((one) => one.author === author && listName(one.pieces) === reason)
        if (!file || !isDid(author)) return
        const { length: missing } = await delivery.repair.missingPieces(account, author, pieces)
        if (missing === 0) return
        if (missing < missingBefore) return afterCollecting(account, reason, FILE_GRACE_MS, () => askIfStalled(missing))
        const group = file.scope && (await membership.groups(account)).find(({ scope }) => scope === file.scope)
        await (group ? triggers.askCircle(account, group, { author, reason }) : asking.ask(account, author, { reason }))
      }
      afterCollecting(account, reason, FILE_GRACE_MS, () => askIfStalled(pieces.length))
    },
    async supplyAll(account, peer, scope) {
      const origin = { account, peer, time: clock.now(), isLive: false }
      await answering.enqueue(origin, await exchange.emptySummary(origin, [{ scope, filesOf: 'all' }]), false)
    },
    ...recovery,
    handlers: {
      async 'reconcile.status'(_, { account }) {
        const held = (await membership.held(account)).map(async ({ group: { id, kind, name }, reason, silent }) => {
          return {
            id,
            kind,
            name,
            reason,
            silent: await Promise.all(silent.slice(0, 20).map((who) => deps.person(account, who))),
          }
        })
        const faults = problems
          .of(account)
          .slice(0, 100)
          .map(async ({ who, error, time }) => ({ error, time, person: await deps.person(account, who) }))
        const restored = { backup: recovery.restoredFrom(account) || null, started: recovery.startedAt(account) }
        return {
          restored: recovery.isJustRestored(account) ? restored : null,
          held: await Promise.all(held),
          problems: await Promise.all(faults),
          awaited: await awaitedBy(account),
        }
      },
      async 'reconcile.run'(_, { account }) {
        if (!(await delivery.isHome(account))) throw new VivimError('not-home', 'Run this on your home node.')
        return await triggers.askEveryone(account)
      },
      async 'reconcile.resume'({ group }, { account }) {
        const chosen = (await membership.held(account)).filter(({ group: { id } }) => id === (group ?? id))
        if (group && chosen.length === 0) throw new VivimError('not-found')
        for (const one of chosen) await membership.sendAnyway(account, one.group)
        return {}
      },
    },

    sendWaiting() {
      if (!lastSending) {
        const attempt = { isDone: false }
        lastSending = attempt
        void sending.idle().then(() => Object.assign(attempt, { isDone: true }))
      }
      return { messages: 0, isSending: !lastSending.isDone }
    },
    closeAccount({ did }) {
      triggers.close(did)
      asking.close(did)

      ledger.close(did)
    },
    async start() {
      // The transports have started by now. A later card may name new mailboxes.
      delivery.onCard(({ account }) => {
        if (triggers.start(account)) sending.run(`start ${account}`, () => answering.start(account))
        review(account)
      })
      // An account that was recovered from its phrase has no card yet. Without one, its contacts could not return anything.
      if (delivery.mode() === 'off' && !delivery.publicUrl()) return
      for (const { did } of context.accounts())
        if (recovery.restoredFrom(did) === 0) await context.records(did).update((batch) => delivery.activate(batch, did))
    },
    async flush() {
      for (const { did } of context.accounts()) await ledger.flush(did)
    },
    async stop() {
      await tasks.stop()
      for (const { did } of context.accounts()) await ledger.flush(did).catch(context.failed('saving the ledger'))
    },
  }
}
