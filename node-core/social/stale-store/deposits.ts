/**
 * Leaves a mark in the account's own mailboxes, which a node reads before it sends anything to a group. A mail for every visit
 * would cost too much. So one is left after a change that closes something, and daily by a node that stays on.
 */
import type { ContextWith, Unsent } from '../../base/feature.ts'
import { changes } from '../../base/records/index.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { encodeMark, type TransportHost } from '../../network/delivery/index.ts'
import type { MarkMail } from '../../network/mail/index.ts'
import type { Membership } from '../membership/index.ts'

const BATCH_MS = 2000
const STAYS_ON_MS = 10 * MINUTE
const memberLists = [{ name: 'circles.circle' }, { name: 'chats.chat' }]
const rules = [{ name: 'people.blocked' }, { name: 'projects.project' }, { name: 'projects.conversation' }]

interface Watched {
  /** Each group with each of its members. */
  members: ReadonlySet<string>
  /** Something was closed since the last mail. */
  isDue: boolean
  /** The log's position at the start, and later at the last mail. */
  position: number
  nextRoutine: number
}
interface DepositDeps {
  delivery: Pick<TransportHost, 'holdsHomeRole' | 'witness'>
  mail: Pick<MarkMail, 'deposit'>
  membership: Pick<Membership, 'groups'>
  /** Runs first in each review. */
  before(account: Did): Promise<void>
}

export function createDeposits(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'scheduler'>,
  { delivery, mail, membership, before }: DepositDeps,
) {
  const { clock } = context
  const { witness } = delivery
  const tasks = context.scheduler.scope('leaving a mark in the mailbox')
  const watched = new Map<Did, Watched>()
  /** Whether the mark that was due at a stop has left. */
  let lastSending: { isDone: boolean } | undefined
  const membersOf = async (account: Did): Promise<Set<string>> =>
    new Set((await membership.groups(account)).flatMap(({ id, others }) => others.map((who) => id + who)))

  async function review(account: Did): Promise<void> {
    const state = watched.get(account)
    if (!state) return
    tasks.later(`routine ${account}`, STAYS_ON_MS, async () => request(account))
    if (!(await delivery.holdsHomeRole(account))) return
    await before(account)
    const members = await membersOf(account)
    state.isDue ||= !state.members.isSubsetOf(members)
    state.members = members
    const mark = await witness.current(account)
    if (!state.isDue && (mark.position === state.position || clock.monotonic() < state.nextRoutine)) return
    state.isDue = false
    // Without a mailbox, the next review tries again.
    if (!(await mail.deposit(account, encodeMark(witness.keyOf(account), mark)))) state.isDue = true
    else Object.assign(state, { position: mark.position, nextRoutine: clock.monotonic() + DAY })
  }
  const request = (account: Did): void =>
    tasks.soon(account, BATCH_MS, () => review(account).catch(ignoreErrors('unavailable', 'storage-full')))

  context.onCommit((id, _, changed) => {
    const account = context.accounts().find((open) => open.id === id)?.did
    const state = account && watched.get(account)
    if (!state || !changed || !changes(changed, [...memberLists, ...rules])) return
    state.isDue ||= changes(changed, rules)
    request(account)
  })

  return {
    request,
    async begin(account: Did): Promise<void> {
      const members = (await membersOf(account).catch(ignoreErrors())) ?? new Set<string>()
      const { position } = await witness.current(account)
      watched.set(account, { members, position, isDue: false, nextRoutine: clock.monotonic() + STAYS_ON_MS })
      tasks.later(`routine ${account}`, STAYS_ON_MS, async () => request(account))
    },
    end: (account: Did): void => void watched.delete(account),
    sendWaiting(): Unsent {
      if (!lastSending) {
        const attempt = { isDone: false }
        lastSending = attempt
        void tasks.idle().then(() => Object.assign(attempt, { isDone: true }))
      }
      return { messages: 0, isSending: !lastSending.isDone }
    },
    stop: tasks.stop,
  }
}
