/**
 * Lets a new share to a circle be stored while the node still reads its mail, which may change the member list. Until then the
 * circle's members count as waiting: nothing is encrypted or queued for them, and they cannot fetch the share.
 */
import { withAllowance } from '../../../base/allowance.ts'
import type { FeatureHooks } from '../../../base/feature.ts'
import { createHomeTask } from '../../../base/home-task.ts'
import { MINUTE } from '../../../contract/durations.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { awaitingMembers, shares } from '../store/collections.ts'
import { markDue, type Publish } from './publisher.ts'
import type { SendingServices } from './services.ts'

/**
 * A member list does not say when someone joined. A member whom the node learns of within this time after a share is assumed to
 * have joined before the share. After a longer wait, such as a night with the computer off, they may have joined later.
 */
const NEWCOMER_PERIOD = 2 * MINUTE

/**
 * Call before saving a share that is not a draft. Returns whether the share must begin to wait for the member lists. Only one that
 * has reached nobody can wait, and only on the node that reads the mail. For any other share the caller waits, a few seconds at most.
 */
export async function settleOrDefer(
  { context, delivery }: Pick<SendingServices, 'context' | 'delivery'>,
  account: Did,
  { id, isUnsent, circles }: { id: string; isUnsent: boolean; circles: readonly string[] },
): Promise<boolean> {
  if (circles.length === 0) return false
  if (isUnsent && (await delivery.isHome(account))) return !(await delivery.sendGate.isSettled(account, circles))
  const isDeferred = (await context.records(account).get(awaitingMembers, id)) !== undefined
  if (!isDeferred) await delivery.sendGate.settled(account, circles, { isUserWaiting: true })
  return false
}

/** The share's epochs under the lists as they are now. An own circle keeps its epoch, because its owner adds every member. */
async function settledEpochs(
  { circles }: Pick<SendingServices, 'circles'>,
  account: Did,
  share: StoredShare,
): Promise<StoredShare['epochs']> {
  const epochs = { ...share.epochs }
  for (const id of share.policy.circles) {
    const roster = await circles.roster(account, id)
    if (roster && roster.members.get(account)?.role !== 'owner') epochs[id] = roster.version
  }
  return epochs
}

/** Sends each waiting share once its circles' member lists are settled. */
export function sendWhenSettled(deps: Pick<SendingServices, 'circles' | 'context' | 'delivery'>, publish: Publish): FeatureHooks {
  const { context, delivery } = deps

  async function release(account: Did, id: string, since: number, signal: AbortSignal): Promise<void> {
    const records = context.records(account)
    await delivery.sendGate.settled(account, (await records.get(shares, id))?.policy.circles ?? [], { signal })
    // A computer that has lost the home role has stopped reading the mail.
    if (!(await delivery.isHome(account))) return
    await records.update(async (batch) => {
      const share = await batch.get(shares, id)
      const waited = context.clock.now() - since
      if (share?.snapshot && waited >= 0 && waited <= NEWCOMER_PERIOD) {
        const epochs = await settledEpochs(deps, account, share)
        if (Object.entries(epochs).some(([circle, epoch]) => epoch !== share.epochs[circle]))
          batch.put(shares, id, { ...share, epochs })
      }
      batch.delete(awaitingMembers, id)
      markDue(deps, batch, id)
    })
  }

  const task = createHomeTask(context, {
    name: 'sending shares that wait for a member list',
    isHome: (account) => delivery.isHome(account),
    watches: ['sharing.awaiting-members', 'delivery.home'],
    async run(account, signal) {
      const records = context.records(account)
      if ((await records.isEmpty(awaitingMembers)) || (await records.isUndecided())) return Infinity
      // The share was within the quota when it was stored.
      for (const { key, value } of await records.all(awaitingMembers))
        await withAllowance('protective', () => release(account, key, value, signal))
      await publish(account)
      return Infinity
    },
  })

  return {
    ...task,
    async sendWaiting() {
      let messages = 0
      for (const { did } of context.accounts()) {
        const count = await context.records(did).count(awaitingMembers)
        if (count > 0 && (await delivery.isHome(did))) messages += count
      }
      return { messages, isSending: messages > 0 }
    },
  }
}
