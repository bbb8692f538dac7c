/** Lists the shares that a restore brought back, and ends their hold. See `store/restore-hold.ts`. */
import { withAllowance } from '../../../base/allowance.ts'
import { holdsMoreThanLinks, type restoredLinks } from '../../../contract/api/social/restored-links.ts'
import type { Handlers } from '../../../contract/method.ts'
import { restoredLinkStates } from '../../reconcile/index.ts'
import { progresses } from '../store/collections.ts'
import { restoredShares } from '../store/restore-hold.ts'
import { signAgainAfterRevocations } from './after-device-revoked.ts'
import { markDue } from './publisher.ts'
import type { SendingServices } from './services.ts'

/** How many public posts a new follower gets. */
export const POSTS_FOR_NEW_FOLLOWER = 10

export function restoredShareHandlers(
  deps: Pick<SendingServices, 'context' | 'delivery' | 'people'>,
): Handlers<typeof restoredLinks> {
  const { accountOf, changes, problems, records } = deps.context
  problems.derive(async (account) => {
    const restored = await restoredShares(deps, account)
    return [
      ...restored.items.flatMap(({ id, title, link }) => (link ? { kind: 'links-restored' as const, subject: title ?? id } : [])),
      ...(holdsMoreThanLinks(restored) ? [{ kind: 'posts-restored' as const }] : []),
    ]
  })

  return {
    'shares.restored-links': (_, { account }) => restoredShares(deps, account),
    async 'shares.keep-links'(_, { account }) {
      const { items, profile } = await restoredShares(deps, account)
      await withAllowance('protective', () =>
        records(account).update(async (batch) => {
          const sql = `UPDATE restored SET links = ${restoredLinkStates.checked} WHERE account = ?`
          batch.execute({ sql, parameters: [accountOf(account).id] })
          // Those who joined or followed meanwhile get what they would have got then.
          const latest = (await batch.list(progresses, { group: 'public', limit: POSTS_FOR_NEW_FOLLOWER })).items
          for (const { id, public: isPublic } of items)
            if (!isPublic || latest.some(({ key }) => key === id) || !(await batch.get(progresses, id))?.edition)
              markDue(deps, batch, id)
          await signAgainAfterRevocations(batch)
        }),
      )
      await deps.delivery.resume(account)
      if (profile) await withAllowance('protective', () => deps.people.announceProfile(account))
      changes.announce(account, [{ kind: 'account' }, { kind: 'person' }])
      return {}
    },
  }
}
