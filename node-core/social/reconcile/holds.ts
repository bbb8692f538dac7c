/**
 * After a restore, or an absence in which mail has expired, a node's member lists may name people who were removed. A group is
 * then held: nothing is sent to it until its members have said whether the list changed.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, supports } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { judgeList, SECOND_ANSWER_MS } from './confirmations.ts'
import { DAY } from './timing.ts'
import type { Group, GroupSource, ListAnswer, Reconcile } from './types.ts'

const MAX_HOLD_MS = 30 * DAY
/** Contacts are asked for about 90 days, and the last summary can wait in a mailbox for 20 more. */
const MAX_RETURN_MS = 120 * DAY
/** Relays keep mail for this long. */
const MAIL_KEPT_MS = 20 * DAY

interface Restore {
  /** When the backup was made, or 0 after recovery from the phrase alone. */
  backup: number
  /** The first start after the restore. */
  started: number | null
  /** The groups that are no longer held, and the recovery steps that are done. */
  done: Set<string>
}
/** The return from a long absence. */
interface Return {
  time: number
  held: string[]
}
/** What the members of a held group have said. */
interface Answers {
  /** The start of the hold. */
  since: number
  by: Record<Did, ListAnswer>
  /** When the answers first made the list likely to be current. */
  likely?: number | undefined
}
interface State {
  restore: Restore | undefined
  returned: Return | undefined
  /** When one of the account's computers last read its mailboxes as the home node. */
  present: number | undefined
  hasBegun?: boolean
}
interface Held {
  group: Group
  reason: 'restored' | 'away'
  /** The members who have not confirmed the list. */
  silent: Did[]
  answers: Answers
}
interface HoldsDeps {
  delivery: Pick<Delivery, 'contact' | 'repair'>
  /** Has `begin` called soon, and `release` once the mailbox is read. */
  review(account: Did): void
  changed(account: Did): void
}
export type Holds = ReturnType<typeof createHolds>

const isRestoredOwner = (account: Did, { group, reason }: Held): boolean => reason === 'restored' && group.owner === account
const judge = (account: Did, one: Held) => judgeList(one.group, one.answers.by, isRestoredOwner(account, one))

export function createHolds(context: ContextWith<'clock' | 'sharedRows' | 'storage'>, { delivery, review, changed }: HoldsDeps) {
  const { reader, writer, clock } = context
  const states = new Map<Did, State>()
  const sources: GroupSource[] = []
  const returns = createCache<Return>(context, {
    name: 'reconcile.return',
    time: () => clock.now(),
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  const storedAnswers = createCache<Answers>(context, {
    name: 'reconcile.list-answers',
    time: () => clock.now(),
    limits: () => ({ items: 5000, bytes: Infinity, age: MAX_HOLD_MS }),
  })
  const canCatchUp = async (account: Did, who: Did): Promise<boolean> =>
    supports(await delivery.contact(account, who), 'catch-up')
  const exclusive = createLocks()
  const sealerOf = (account: Did) => context.keysOf(context.accountOf(account).id).sealer
  const groups = async (account: Did): Promise<Group[]> => (await Promise.all(sources.map((one) => one.groups(account)))).flat()
  const resume = async (account: Did, group: Group): Promise<void> =>
    await sources.find(({ kind }) => kind === group.kind)?.resume(account, group)

  /** A long absence soon after a restore has let the answers expire, so the recovery starts again, once. */
  function isRecoveryInterrupted(account: Did): boolean {
    const { restore, present = 0 } = states.get(account) ?? {}
    return (
      !!restore?.started && present - restore.started < MAX_HOLD_MS && !restore.done.has('repeated') && hasJustReturned(account)
    )
  }
  function restoreOf(account: Did): Restore | undefined {
    const restore = states.get(account)?.restore
    return clock.now() - (restore?.started ?? Infinity) < MAX_HOLD_MS || isRecoveryInterrupted(account) ? restore : undefined
  }
  const needsRecovery = (account: Did, step: string): boolean => restoreOf(account)?.done.has(step) === false
  async function markRecovered(account: Did, ...steps: string[]): Promise<void> {
    const restore = restoreOf(account)
    if (!restore || steps.length === 0) return
    for (const step of steps) restore.done.add(step)
    await exclusive(account, async () => {
      const sealed = sealerOf(account).seal(`restored/${account}`, Buffer.from(JSON.stringify([...restore.done])))
      const sql = 'UPDATE restored SET started = ?, sealed = ? WHERE account = ?'
      await writer.execute([{ sql, parameters: [restore.started, new Uint8Array(sealed), context.accountOf(account).id] }])
    })
  }

  const absence = (account: Did): number => clock.now() - (states.get(account)?.present ?? clock.now())
  /** True from the end of a long absence until `begin` has chosen the groups to hold. */
  function hasJustReturned(account: Did): boolean {
    const { returned, present = 0 } = states.get(account) ?? {}
    return absence(account) > MAIL_KEPT_MS && clock.now() - Math.max(present, returned?.time ?? 0) > MAIL_KEPT_MS
  }
  /** A computer that takes over has missed only the mail that the former home node has missed. */
  const sharePresence = context.sharedRows.define<number>({
    name: 'reconcile.present',
    isMinor: true,
    keys: async () => ['latest'],
    // Holds are not shared, so the other computer must still see the absence that caused one.
    read: async (account) => ((await held(account)).length > 0 ? undefined : states.get(account)?.present),
    async write(account, _, time) {
      const state = states.get(account)
      if (!state || typeof time !== 'number' || time <= (state.present ?? 0)) return
      state.present = Math.min(time, clock.now())
      await delivery.repair.notePresent(account, state.present)
    },
  })
  async function holdGroups(account: Did, state: State): Promise<void> {
    const returned: Return = { time: clock.now(), held: [] }
    const all = await groups(account)
    for (const { id, kind, others, removers } of all.filter((group) => group.removers.length > 0)) {
      // An older owner can be asked about a circle, but not about a chat.
      const canAnswer = await Promise.all((kind === 'circle' ? others : removers).map((who) => canCatchUp(account, who)))
      if (canAnswer.includes(true)) returned.held.push(id)
    }
    await returns.put(account, 'latest', returned)
    state.returned = returned
    for (const group of all) if (!returned.held.includes(group.id)) await resume(account, group)
    changed(account)
  }

  async function held(account: Did): Promise<Held[]> {
    const restore = restoreOf(account)
    const returned = states.get(account)?.returned
    const found: Held[] = []
    for (const group of restore || returned?.held.length ? await groups(account) : []) {
      // A restored member of a chat needs no hold: it gets the roster with its new keys.
      const isRestored = needsRecovery(account, group.id) && (group.kind === 'circle' || group.owner === account)
      if (!isRestored && !returned?.held.includes(group.id)) continue
      const since = (isRestored ? restore?.started : returned?.time) ?? clock.now()
      const stored = await storedAnswers.get(account, group.id)
      const answers = stored?.since === since ? stored : { since, by: {} }
      const silent = group.others.filter((who) => (answers.by[who] ?? 'newer') === 'newer')
      found.push({ group, answers, silent, reason: isRestored ? 'restored' : 'away' })
    }
    return found
  }
  async function exempt(account: Did, group: string): Promise<void> {
    await markRecovered(account, group)
    const returned = states.get(account)?.returned
    if (!returned?.held.includes(group)) return
    returned.held = returned.held.filter((id) => id !== group)
    await returns.put(account, 'latest', returned)
  }
  /** Ends the hold on the groups that enough members have confirmed, and on those that are `chosen`. */
  async function release(account: Did, chosen: (one: Held) => boolean = () => false, only?: string): Promise<void> {
    for (const one of await held(account)) {
      if (only !== undefined && one.group.id !== only) continue
      if (!chosen(one) && judge(account, one) !== 'confirmed') continue
      await exempt(account, one.group.id)
      await resume(account, one.group)
      changed(account)
    }
  }

  const confirmMembers: Reconcile['confirmMembers'] = async (account, id, who, { time = Infinity, answer } = {}) => {
    if (!needsRecovery(account, id) && !states.get(account)?.returned?.held.includes(id)) return
    const hold = await exclusive(account + id, async () => {
      const one = (await held(account)).find(({ group }) => group.id === id)
      if (!one?.group.others.includes(who) || time < Math.min(one.answers.since, clock.now())) return one
      const { answers } = one
      answers.by[who] = answer ?? ((await canCatchUp(account, who)) ? 'unsure' : 'sure')
      answers.likely = judge(account, one) === 'likely' ? (answers.likely ?? clock.now()) : undefined
      await storedAnswers.put(account, id, answers)
      changed(account)
      return one
    })
    // The rest of the mailbox may hold a later removal or later keys. A restored owner needs its list now, to answer the members.
    if (hold && !isRestoredOwner(account, hold)) review(account)
    else await release(account, undefined, id)
  }

  return {
    groups,
    held,
    release,
    /** Ends the holds that have waited long enough. Call it once the mailbox is read, which may hold the awaited answer. */
    releaseOverdue: (account: Did): Promise<void> =>
      release(
        account,
        ({ answers: { since, likely = Infinity } }) => clock.now() >= Math.min(since + MAX_HOLD_MS, likely + SECOND_ANSWER_MS),
      ),
    exempt,
    confirmMembers,
    restoreOf,
    lostSince(account: Did): number | undefined {
      const restore = states.get(account)?.restore
      return clock.now() - (restore?.started ?? Infinity) < MAX_RETURN_MS ? restore?.backup : undefined
    },
    needsRecovery,
    markRecovered,
    absence,
    isHeldAfterAbsence(account: Did, group: string): boolean {
      if (!hasJustReturned(account)) return states.get(account)?.returned?.held.includes(group) ?? false
      review(account)
      return true
    },
    addGroups: (source: GroupSource): void => void sources.push(source),
    close: (account: Did): void => void states.delete(account),
    async load(account: Did): Promise<void> {
      if (states.has(account)) return
      const row = await reader.get<Pick<Restore, 'backup' | 'started'> & { sealed: Uint8Array | null }>(
        'SELECT backup, started, sealed FROM restored WHERE account = ?',
        [context.accountOf(account).id],
      )
      const done = row?.sealed && Buffer.from(sealerOf(account).open(`restored/${account}`, row.sealed)).toString()
      states.set(account, {
        restore: row && { backup: row.backup, started: row.started, done: new Set(JSON.parse(done ?? '[]')) },
        returned: await returns.get(account, 'latest'),
        present: await delivery.repair.lastPresent(account),
      })
    },
    /** Starts the holds that are due. True at the first call, and after a long absence. */
    async begin(account: Did): Promise<boolean> {
      const state = states.get(account)
      if (!state || (state.hasBegun && !hasJustReturned(account))) return false
      if (state.restore?.started === null) {
        state.restore.started = clock.now()
        await markRecovered(account, 'started')
      } else if (state.restore && isRecoveryInterrupted(account)) {
        state.restore.started = clock.now()
        await markRecovered(account, 'repeated')
      }
      if (hasJustReturned(account)) await holdGroups(account, state)
      state.hasBegun = true
      await release(account)
      return true
    },
    async notePresent(account: Did): Promise<void> {
      const state = states.get(account)
      if (!state || hasJustReturned(account)) return
      const isNewDay = Math.floor(clock.now() / DAY) !== Math.floor((state.present ?? 0) / DAY)
      state.present = clock.now()
      await delivery.repair.notePresent(account, state.present)
      if (isNewDay) await sharePresence(account, 'latest')
    },
  }
}
