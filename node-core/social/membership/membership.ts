/** Applies `nextState` to each of an account's groups, and stores the holds. Circles and chats store the lists themselves. */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { DAY, relayRetention } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import { createLocks } from '../../util/lock.ts'
import { doubtedUntil, type ListEvent, nextState } from './list-state.ts'
import { createRestores } from './restores.ts'
import { createSendGate } from './send-gate.ts'
import type { Group, GroupSource, Hold, Membership } from './types.ts'

interface Stored {
  /** When the latest gap was noted. */
  time: number
  holds?: Map<string, Hold>
  /** By group: the result of `doubtedUntil` for its last hold. */
  doubts?: Map<string, number>
  /** Release 0.3.0 stored only the ids of the groups that the gap had put on hold. */
  held?: string[]
}
interface State extends Required<Pick<Stored, 'time' | 'holds' | 'doubts'>> {
  /** When one of the account's computers last read its mailboxes as the home node. */
  present: number | undefined
  /** The node has started or noted a gap since the last review. */
  isNew: boolean
}
interface MembershipDeps {
  delivery: Pick<Delivery, 'contact' | 'extend' | 'repair' | 'resume'>
}

/** A gap causes a hold only if someone can end it: a member of a circle, or the owner of a chat. */
const canBeAsked = ({ kind, others, removers }: Group): boolean => (kind === 'circle' ? others : removers).length > 0

export function createMembership(
  context: ContextWith<'after' | 'clock' | 'records' | 'sharedRows' | 'storage'>,
  { delivery }: MembershipDeps,
): Membership & FeatureHooks {
  const { clock } = context
  /** Tells open screens that the holds have changed. */
  const refresh = (account: Did): void => context.changes.announce(account, [{ kind: 'circle' }, { kind: 'delivery' }])
  const states = new Map<Did, State>()
  const sources: GroupSource[] = []
  const listeners: ((account: Did) => void)[] = []
  const exclusive = createLocks()
  const stored = createCache<Stored>(context, {
    name: 'reconcile.return',
    source: 'none',
    subject: 'circle',
    time: () => clock.now(),
    limits: () => ({ items: 10, bytes: Infinity }),
  })
  const restores = createRestores(context)
  const { recovery } = restores

  const groups = async (account: Did): Promise<Group[]> => (await Promise.all(sources.map((one) => one.groups(account)))).flat()
  function requestReview(account: Did): void {
    for (const listener of listeners) listener(account)
  }

  /** True from the end of a long absence until `noteGap` has run. */
  function hasGap(account: Did): boolean {
    const { present, time = 0 } = states.get(account) ?? {}
    return present !== undefined && clock.now() - Math.max(present, time) > relayRetention.mail
  }

  function holdOf(account: Did, id: string, chatOwner?: Did): Hold | undefined {
    const hold = states.get(account)?.holds.get(id)
    // A restored member of a chat needs no hold: it gets the roster with its new keys.
    if (!recovery.needsRecovery(account, id) || (chatOwner ?? account) !== account)
      return hold?.reason === 'away' ? hold : undefined
    const since = recovery.startedAt(account) ?? clock.now()
    return hold?.reason === 'restored' && hold.since === since ? hold : { reason: 'restored', since, answers: {} }
  }
  const holdOfGroup = (account: Did, { id, kind, owner }: Group): Hold | undefined =>
    holdOf(account, id, kind === 'chat' ? owner : undefined)

  const holdOn: Membership['holdOn'] = (account, id, chatOwner) => {
    if (!hasGap(account)) return holdOf(account, id, chatOwner)?.reason
    requestReview(account)
    return holdOf(account, id, chatOwner)?.reason ?? 'away'
  }

  const held: Membership['held'] = async (account) => {
    const mayBeHeld = recovery.restoredFrom(account) !== undefined || states.get(account)?.holds.size
    return (mayBeHeld ? await groups(account) : []).flatMap((group) => {
      const { reason, answers = {} } = holdOfGroup(account, group) ?? {}
      return reason ? { group, reason, silent: group.others.filter((who) => (answers[who] ?? 'newer') === 'newer') } : []
    })
  }

  const save = (account: Did): Promise<void> =>
    exclusive(account, async () => {
      const state = states.get(account)
      if (state) await stored.put(account, 'latest', { time: state.time, holds: state.holds, doubts: state.doubts })
    })

  async function markCurrent(account: Did, id: string): Promise<void> {
    const hadHold = states.get(account)?.holds.delete(id)
    await recovery.markRecovered(account, id)
    if (hadHold || states.get(account)?.doubts.has(id)) await save(account)
  }

  async function resume(account: Did, group: Group): Promise<void> {
    await sources.find(({ kind }) => kind === group.kind)?.resume(account, group)
    await delivery.resume(account)
    refresh(account)
  }

  async function release(account: Did, group: Group): Promise<void> {
    const [state, hold] = [states.get(account), holdOfGroup(account, group)]
    const until = state && hold && doubtedUntil(hold, state.time, { account, group, now: clock.now() })
    if (until) state.doubts.set(group.id, until)
    await markCurrent(account, group.id)
    await resume(account, group)
  }

  async function apply(account: Did, group: Group, event: ListEvent): Promise<void> {
    const before = holdOfGroup(account, group)
    const hold = nextState(before, event, { account, group, now: clock.now() })
    if (hold === before) return
    if (!hold) return await release(account, group)
    states.get(account)?.holds.set(group.id, hold)
    await save(account)
    refresh(account)
  }

  async function noteGap(account: Did): Promise<void> {
    await restores.begin(account)
    const state = states.get(account)
    if (!state || !hasGap(account)) return
    const all = await groups(account)
    // No wait from here to the new state, so that a second call cannot discard an answer that came in between.
    if (!hasGap(account)) return
    const holds = new Map<string, Hold>()
    for (const group of all) {
      const before = holdOfGroup(account, group)
      const hold = (before || canBeAsked(group)) && nextState(before, { kind: 'gap' }, { account, group, now: clock.now() })
      if (hold) holds.set(group.id, hold)
    }
    Object.assign(state, { holds, doubts: new Map(), time: clock.now(), isNew: true })
    await save(account)
    for (const group of all) if (!holds.has(group.id)) await resume(account, group)
    refresh(account)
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

  async function notePresent(account: Did, state: State): Promise<void> {
    const isNewDay = Math.floor(clock.now() / DAY) !== Math.floor((state.present ?? 0) / DAY)
    state.present = clock.now()
    await delivery.repair.notePresent(account, state.present)
    if (isNewDay) await sharePresence(account, 'latest')
  }

  async function load({ did: account }: { did: Did }): Promise<void> {
    if (states.has(account)) return
    const { time = 0, held: ids = [], holds, doubts = new Map() } = (await stored.get(account, 'latest')) ?? {}
    const present = await delivery.repair.lastPresent(account)
    await restores.load(account)
    const earlier = new Map<string, Hold>(ids.map((id) => [id, { reason: 'away', since: time, answers: {} }]))
    states.set(account, { time, holds: holds ?? earlier, doubts, present, isNew: true })
  }

  delivery.extend({ sendGate: createSendGate(context, delivery, sources, holdOn), heldBackup: restores.heldBackup })

  return {
    recovery,
    groups,
    holdOn,
    doubtOn: (account, id) =>
      holdOn(account, id) ?? (clock.now() < (states.get(account)?.doubts.get(id) ?? 0) ? 'away' : undefined),
    held,
    markCurrent,
    sendAnyway: release,
    async noteRestore(account, backup) {
      await restores.restart(account, backup)
      const state = states.get(account)
      if (state) state.isNew = true
      requestReview(account)
      refresh(account)
    },
    addGroups: (source) => void sources.push(source),
    onReviewDue: (listener) => void listeners.push(listener),
    absence: (account) => clock.now() - (states.get(account)?.present ?? clock.now()),

    async confirm(account, id, who, { time: sent = Infinity, answer = 'unsure' } = {}) {
      // The answer may be among the first mail after a return.
      if (hasGap(account)) await noteGap(account).catch(ignoreErrors('storage-full'))
      if (!holdOf(account, id)) return
      const group = (await groups(account)).find((one) => one.id === id)
      if (group) await apply(account, group, { kind: 'answer', who, answer, sent })
      requestReview(account)
    },

    async review(account, mailbox) {
      await noteGap(account)
      const state = states.get(account)
      if (!state) return false
      // A node that cannot reach its mailboxes misses as much as one that is off.
      if (mailbox === 'read') await notePresent(account, state)
      for (const { group } of await held(account)) await apply(account, group, { kind: 'review', mailbox })
      if (mailbox !== 'unread') {
        // A crash may have come between the end of a hold and `resume`.
        await delivery.resume(account)
        return false
      }
      const { isNew } = state
      state.isNew = false
      return isNew
    },

    prepareAccount: load,
    openAccount: load,
    closeAccount({ did }) {
      states.delete(did)
      restores.close(did)
    },
  }
}
