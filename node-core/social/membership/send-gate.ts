/** The one rule for who gets what is written to a circle or chat. */
import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery, SendGate } from '../../network/delivery/index.ts'
import type { GroupSource, MemberList, Membership } from './types.ts'

export function createSendGate(
  { records }: ContextWith<'records'>,
  { repair }: Pick<Delivery, 'repair'>,
  sources: readonly GroupSource[],
  holdOn: Membership['holdOn'],
): SendGate {
  async function find(account: Did, id: string): Promise<MemberList | undefined> {
    await records(account).assertIndexed()
    return (await Promise.all(sources.map((source) => source.find(account, id)))).find(Boolean)
  }

  const hasRead = new Set<Did>()
  const isHeld = (account: Did, group: string, { kind, owner }: MemberList): boolean =>
    kind !== 'direct' && holdOn(account, group, kind === 'chat' ? owner : undefined) !== undefined

  async function dependsOnMail(account: Did, groups: readonly string[]): Promise<boolean> {
    const lists = await Promise.all(groups.map((id) => find(account, id)))
    // The first reading may also show that the store was rolled back, and has lost the account's own removals.
    return lists.some((list) => list?.removers.length || (list && list.kind !== 'direct' && !hasRead.has(account)))
  }

  return {
    async verdict(account, group, who) {
      const list = await find(account, group)
      if (!list?.readers.has(who)) return 'drop'
      // Nobody can remove the owner.
      return isHeld(account, group, list) && who !== list.owner ? 'wait' : 'send'
    },

    async isHeld(account, group) {
      // A waiting change may be a removal.
      if (await records(account).isUndecided()) return true
      const list = await find(account, group)
      return !list || isHeld(account, group, list)
    },

    async settled(account, groups, { isUserWaiting = false, signal } = {}) {
      if (!(await dependsOnMail(account, groups))) return
      // After a timeout, the outbox waits for the rest.
      await (isUserWaiting ? repair.collectedOrTimeout(account) : repair.collected(account, signal))
      if (!isUserWaiting) hasRead.add(account)
    },

    isSettled: async (account, groups) => !(await dependsOnMail(account, groups)) || (await repair.isCollected(account)),
  }
}
