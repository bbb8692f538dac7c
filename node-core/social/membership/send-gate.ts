/** The one rule for who gets what is written to a circle or chat. */
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery, SendGate } from '../../network/delivery/index.ts'
import { foreground } from '../../util/foreground.ts'
import type { GroupSource, MemberList, Membership } from './types.ts'

/** How long a user's action waits for the mailbox. The outbox waits for the rest. */
const USER_WAIT_MS = 5000

export function createSendGate(
  { after, records }: ContextWith<'after' | 'records'>,
  { repair }: Pick<Delivery, 'repair'>,
  sources: readonly GroupSource[],
  holdOn: Membership['holdOn'],
): SendGate {
  async function find(account: Did, id: string): Promise<MemberList | undefined> {
    await records(account).assertIndexed()
    return (await Promise.all(sources.map((source) => source.find(account, id)))).find(Boolean)
  }

  return {
    async verdict(account, group, who) {
      const list = await find(account, group)
      if (!list?.readers.has(who)) return 'drop'
      const hold = list.kind !== 'direct' && holdOn(account, group, list.kind === 'chat' ? list.owner : undefined)
      // Nobody can remove the owner.
      return hold && who !== list.owner ? 'wait' : 'send'
    },

    async settled(account, groups, { isUserWaiting = false } = {}) {
      const lists = await Promise.all(groups.map((id) => find(account, id)))
      if (!lists.some((list) => list?.removers.length)) return
      if (!isUserWaiting) return void (await repair.collected(account))
      await foreground.awaitBacklog(async (delayMs) => {
        const timeout = Promise.withResolvers<void>()
        const cancel = after(USER_WAIT_MS + delayMs, timeout.resolve)
        await Promise.race([repair.collected(account), timeout.promise]).finally(cancel)
      })
    },
  }
}
