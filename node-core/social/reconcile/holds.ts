/**
 * After a restore, or an absence in which mail has expired, a node's member lists may name people who were removed. A group is
 * then held: nothing is sent to it until its members have said whether the list changed.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import { type Delivery, supports } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { DAY } from './timing.ts'
import type { Group, GroupSource, Reconcile } from './types.ts'

const MAX_HOLD_MS = 30 * DAY
/** Relays keep mail for this long. */
const MAIL_KEPT_MS = 20 * DAY
const ENOUGH_MEMBERS = 3

interface Restore {
  /** When the backup was made, or 0 after recovery from the phrase alone. */
  backup: number
  /** The first start after the restore. */
  started: number | null
  /** The groups that are no longer held, the members who were heard about a group, and the recovery steps that are done. */
  done: Set<string>
}
/** The return from a long absence. */
interface Return {
  time: number
  /** By held circle: the members who were heard. */
  held: Record<string, Did[]>
}
interface State {
  restore: Restore | undefined
  returned: Return | undefined
  /** When this node last read its mailboxes as the home node. */
  present: number | undefined
  hasBegun?: boolean
}
interface Held {
  group: Group
  reason: 'restored' | 'away'
  /** The members who have not confirmed the list. */
  silent: Did[]
}
interface HoldsDeps {
  delivery: Pick<Delivery, 'contact' | 'repair'>
  /** Called when a long absence is noticed, so that `begin` follows. */
  wasAway(account: Did): void
  changed(account: Did): void
}
export type Holds = ReturnType<typeof createHolds>

function hasEnoughAnswers({ group: { owner, others }, silent }: Held): boolean {
  const heard = others.filter((who) => !silent.includes(who))
  return silent.length === 0 || heard.includes(owner) || heard.length > silent.length || heard.length >= ENOUGH_MEMBERS
}

export function createHolds(context: ContextWith<'clock' | 'storage'>, { delivery, wasAway, changed }: HoldsDeps) {
  const { reader, writer, clock } = context
  const states = new Map<Did, State>()
  const sources: GroupSource[] = []
  const returns = createCache<Return>(context, {
    name: 'reconcile.return',
    time: () => clock.now(),
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  const exclusive = createLocks()
  const sealerOf = (account: Did) => context.keysOf(context.accountOf(account).id).sealer
  const groups = async (account: Did): Promise<Group[]> => (await Promise.all(sources.map((one) => one.groups(account)))).flat()
  const resume = async (account: Did, group: Group): Promise<void> =>
    await sources.find(({ kind }) => kind === group.kind)?.resume(account, group)

  function restoreOf(account: Did): Restore | undefined {
    const restore = states.get(account)?.restore
    return restore && clock.now() - (restore.started ?? Infinity) < MAX_HOLD_MS ? restore : undefined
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
  /** True from the end of a long absence until `begin` has chosen the circles to hold. */
  function hasJustReturned(account: Did): boolean {
    const { returned, present = 0 } = states.get(account) ?? {}
    return absence(account) > MAIL_KEPT_MS && clock.now() - Math.max(present, returned?.time ?? 0) > MAIL_KEPT_MS
  }
  async function changeReturn(account: Did, group: string, change: (held: Return['held']) => unknown): Promise<void> {
    const returned = states.get(account)?.returned
    if (!returned?.held[group]) return
    change(returned.held)
    await returns.put(account, 'latest', returned)
  }
  async function holdCircles(account: Did, state: State): Promise<void> {
    const returned: Return = { time: clock.now(), held: {} }
    const circles = (await groups(account)).filter(({ kind }) => kind === 'circle')
    for (const { id, others } of circles.filter(({ othersCanRemove }) => othersCanRemove)) {
      const cards = await Promise.all(others.map((who) => delivery.contact(account, who)))
      if (cards.some((card) => supports(card, 'catch-up'))) returned.held[id] = []
    }
    await returns.put(account, 'latest', returned)
    state.returned = returned
    for (const circle of circles) if (!returned.held[circle.id]) await resume(account, circle)
    changed(account)
  }

  async function held(account: Did): Promise<Held[]> {
    const restore = restoreOf(account)
    const away = states.get(account)?.returned?.held ?? {}
    if (!restore && Object.keys(away).length === 0) return []
    return (await groups(account)).flatMap((group): Held[] => {
      const { id, others } = group
      if (needsRecovery(account, id))
        return [{ group, reason: 'restored', silent: others.filter((who) => !restore?.done.has(`heard ${id} ${who}`)) }]
      return away[id] ? [{ group, reason: 'away', silent: others.filter((who) => !away[id]?.includes(who)) }] : []
    })
  }
  async function exempt(account: Did, group: string): Promise<void> {
    await markRecovered(account, group)
    await changeReturn(account, group, (all) => delete all[group])
  }
  /** Ends the hold on the groups that enough members have confirmed, and on those that are `chosen`. */
  async function release(account: Did, chosen: (one: Held) => boolean = () => false): Promise<void> {
    const hasExpired = clock.now() - (states.get(account)?.returned?.time ?? 0) >= MAX_HOLD_MS
    for (const one of await held(account)) {
      if (!chosen(one) && !hasEnoughAnswers(one) && !(one.reason === 'away' && hasExpired)) continue
      await exempt(account, one.group.id)
      await resume(account, one.group)
      changed(account)
    }
  }

  const confirmMembers: Reconcile['confirmMembers'] = async (account, id, who, { time = Infinity, isSure = false } = {}) => {
    const returned = states.get(account)?.returned
    const since = needsRecovery(account, id) ? (restoreOf(account)?.started ?? clock.now()) : returned?.held[id] && returned.time
    if (since === undefined || time < Math.min(since, clock.now())) return
    if (!(await held(account)).some(({ group }) => group.id === id && group.others.includes(who))) return await release(account)
    await markRecovered(account, `heard ${id} ${who}`)
    await changeReturn(account, id, (all) => all[id]?.includes(who) || all[id]?.push(who))
    // A restored owner signs its list again, which would make a lost removal permanent. So one member is not enough for it.
    await release(account, ({ group, reason }) => group.id === id && isSure && (group.owner !== account || reason === 'away'))
    changed(account)
  }

  return {
    groups,
    held,
    release,
    exempt,
    confirmMembers,
    restoreOf,
    needsRecovery,
    markRecovered,
    absence,
    isHeldAfterAbsence(account: Did, group: string): boolean {
      if (!hasJustReturned(account)) return states.get(account)?.returned?.held[group] !== undefined
      wasAway(account)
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
      }
      if (hasJustReturned(account)) await holdCircles(account, state)
      state.hasBegun = true
      await release(account)
      return true
    },
    async notePresent(account: Did): Promise<void> {
      const state = states.get(account)
      if (!state || hasJustReturned(account)) return
      state.present = clock.now()
      await delivery.repair.notePresent(account)
    },
  }
}
