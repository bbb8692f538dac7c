/** Assembles reconciliation, and decides when to compare with whom. */
import PQueue from 'p-queue'
import type { ContextWith, Feature } from '../../base/feature.ts'
import type { reconcile as methods } from '../../contract/api/social/reconcile.ts'
import { backoff } from '../../contract/backoff.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import { type Delivery, isDid } from '../../network/delivery/index.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { createExchange } from './exchange.ts'
import { createItemTopic } from './items.ts'
import { createLedger } from './ledger.ts'
import { createRestored } from './restored.ts'
import type { ItemKind, Reconcile, Topic } from './types.ts'

const HOUR = 3_600_000
/** Queued messages go first, so that they are not fetched as well. */
const SETTLE_MS = 20_000
const PEERS_PER_ROUND = 30
const PEERS_AFTER_RESTORE = 1000
const PEERS_AT_ONCE = 4
const PULLS_PER_PEER_AND_HOUR = 30
const PULLS_PER_HOUR = 600
const HELD_RETRY = { first: 5000, most: HOUR }

interface ReconcileDeps {
  delivery: Pick<
    Delivery,
    'activate' | 'answer' | 'confirm' | 'isHome' | 'mode' | 'onCard' | 'onContact' | 'publicUrl' | 'request'
  >
  person(account: Did, id: string): Promise<Person>
  refresh(account: Did): void
}

export function createReconcile(
  context: ContextWith<'accounts' | 'clock' | 'failed' | 'random' | 'records' | 'scheduler' | 'storage'>,
  deps: ReconcileDeps,
): Reconcile & Feature<typeof methods> {
  const { clock } = context
  const { delivery } = deps
  const tasks = context.scheduler.scope('reconciling with contacts')
  const topics: Topic[] = []
  const kinds: ItemKind[] = []
  const ledger = createLedger(context, tasks)
  const restored = createRestored(context)
  const items = createItemTopic({ delivery, ledger, kinds })
  const mayPullFrom = createRateLimiter(clock, PULLS_PER_PEER_AND_HOUR)
  const mayPull = createRateLimiter(clock, PULLS_PER_HOUR)
  const mayTry = createRateLimiter(clock, 1, HOUR / 6)
  const started = new Set<Did>()
  const { exchange, pairOf, problems } = createExchange(context, {
    delivery,
    topics: () => [...topics, items],
    differs: (account, peer) => request(account, peer, true),
    stopping: tasks.signal,
  })

  const isDue = (account: Did, peer: Did): boolean => (pairOf(account, peer).compared ?? -Infinity) + HOUR <= clock.monotonic()
  async function peersOf(account: Did): Promise<Did[]> {
    const all = await Promise.all(topics.map((topic) => topic.peers(account)))
    return [...new Set(all.flat())].filter((id): id is Did => isDid(id) && id !== account)
  }
  /** Returns how many answered. */
  async function compareWith(account: Did, peers: readonly Did[], thorough: boolean): Promise<number> {
    const answers = await new PQueue({ concurrency: PEERS_AT_ONCE }).addAll(
      peers.map(
        (peer) => async () =>
          !tasks.signal.aborted && (await delivery.isHome(account)) && (await exchange(account, peer, { thorough })),
      ),
    )
    return answers.filter(Boolean).length
  }
  /** Other nodes can cause this, so it is rate limited. */
  function request(account: Did, peer: Did, isAnswer = false): void {
    if (!mayPullFrom(account, peer) || !mayPull(account)) return
    tasks.run(`pull ${account} ${peer}`, async () => (await delivery.isHome(account)) && exchange(account, peer, { isAnswer }))
  }

  async function round(account: Did): Promise<void> {
    if (!started.has(account)) return
    tasks.later(`round ${account}`, HOUR, () => round(account))
    await ledger.expire(account)
    await restored.release(account)
    // A random choice, so that contacts who never answer cannot fill every round.
    const due = (await peersOf(account)).filter((peer) => isDue(account, peer))
    const offset = Buffer.from(context.random(4)).readUInt32BE() % Math.max(1, due.length)
    // A restored node asks again for what a contact could not give, such as a member list that was dated ahead.
    const isRestored = restored.stateOf(account) !== undefined
    const limit = isRestored ? PEERS_AFTER_RESTORE : PEERS_PER_ROUND
    await compareWith(account, [...due.slice(offset), ...due.slice(0, offset)].slice(0, limit), isRestored)
  }

  async function askMembers(account: Did, attempt: number): Promise<void> {
    const held = started.has(account) ? await restored.held(account) : []
    if (held.length === 0) return
    const silent = held.flatMap(({ group, heard }) => group.others.filter((who) => !heard.has(who)))
    await compareWith(account, [...new Set(silent)], true)
    deps.refresh(account)
    tasks.later(`ask ${account}`, backoff(HELD_RETRY, attempt), () => askMembers(account, attempt + 1))
  }

  delivery.onCard(({ account }) => {
    if (started.has(account)) return
    started.add(account)
    if (!restored.stateOf(account)) return tasks.later(`round ${account}`, SETTLE_MS, () => round(account))
    tasks.run(`restored ${account}`, async () => {
      await restored.start(account)
      await askMembers(account, 1)
      await round(account)
    })
  })

  delivery.onContact((account, peer) => {
    if (peer === account) return
    // A restored node has forgotten some of its contacts, so it asks whoever writes to it. It asks even if their summaries
    // were equal, because summaries do not cover follows.
    if (restored.stateOf(account))
      return isDue(account, peer) || !pairOf(account, peer).hasPulled ? request(account, peer) : undefined
    if (!isDue(account, peer) || !mayTry(account, peer)) return
    tasks.later(`contact ${account} ${peer}`, SETTLE_MS, async () => {
      if (started.has(account) && isDue(account, peer) && (await peersOf(account)).includes(peer))
        await compareWith(account, [peer], false)
    })
  })

  return {
    addTopic: (topic) => void topics.push(topic),
    addKind: (kind) => void kinds.push(kind),
    addGroups: restored.addGroups,
    note: ledger.note,
    noteAhead: ledger.noteAhead,
    record: ledger.record,
    find: ledger.find,
    forgetScope: ledger.forgetScope,
    request,
    restoredFrom: (account) => restored.stateOf(account)?.backup,
    isHeld: restored.isHeld,
    async confirmMembers(account, group, who) {
      if (!restored.isHeld(account, group)) return
      await restored.heard(account, group, who)
      deps.refresh(account)
    },
    exemptFromHold: restored.exempt,
    needsRecovery: restored.isHeld,
    markRecovered: restored.exempt,
    handlers: {
      async 'reconcile.status'(_, { account }) {
        const state = restored.stateOf(account)
        const held = (await restored.held(account)).map(async ({ group: { id, kind, name, others }, heard }) => {
          const silent = others.filter((who) => !heard.has(who)).slice(0, 20)
          return { id, kind, name, silent: await Promise.all(silent.map((who) => deps.person(account, who))) }
        })
        const faults = problems(account)
          .slice(0, 100)
          .map(async ({ who, ...rest }) => ({ ...rest, person: await deps.person(account, who) }))
        return {
          restored: state ? { backup: state.backup || null, started: state.started } : null,
          held: await Promise.all(held),
          problems: await Promise.all(faults),
        }
      },
      async 'reconcile.run'(_, { account }) {
        if (!(await delivery.isHome(account))) throw new VivimError('not-home', 'Run this on your home node.')
        const peers = (await peersOf(account)).slice(0, PEERS_AFTER_RESTORE)
        return { asked: peers.length, answered: await compareWith(account, peers, true) }
      },
      async 'reconcile.resume'({ group }, { account }) {
        if (group && !(await restored.held(account)).some((one) => one.group.id === group)) throw new VivimError('not-found')
        await restored.release(account, ({ id }) => id === (group ?? id))
        deps.refresh(account)
        return {}
      },
    },
    prepareAccount: ({ did }) => restored.load(did),
    openAccount: ({ did }) => (restored.stateOf(did) ? undefined : restored.load(did)),
    closeAccount({ did }) {
      started.delete(did)
      restored.close(did)
      ledger.close(did)
    },
    /** An account that was recovered from its phrase has no card yet. Without one, its contacts could not return anything. */
    async start() {
      if (delivery.mode() === 'off' && !delivery.publicUrl()) return
      for (const { did } of context.accounts())
        if (restored.stateOf(did)?.backup === 0) await context.records(did).update((batch) => delivery.activate(batch, did))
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
