/** Invite links to a circle. A link holds no key. Making it starts an epoch, from which its user gets the circle's posts. */

import { z } from 'zod'
import { withAllowance } from '../../base/allowance.ts'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { count, time } from '../../contract/api/fields.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import { circleId } from '../../contract/social/policy.ts'
import { notifyOfAnswer } from './notices.ts'
import { additionTo, type Owner } from './owner.ts'
import { applyCommand, findMember, joinedFrom, type StoredCircle } from './rules.ts'
import { type CirclesDeps, circleScope, circles, grantPosts, isFromBackup, ownedCircle } from './store.ts'
import type { ChangeListener, Circles } from './types.ts'

/** A request that was mailed in time may be read long after the link has expired. */
const KEEP_MS = 30 * DAY

/** By invite id. `since` is absent if the circle was on hold after a restore. `from` is as in `postGrants`. */
const links = defineCollection({
  name: 'circles.link',
  source: 'none',
  subject: { account: 'any', circle: ({ circle }) => circle },
  schema: z.object({ circle: circleId, since: count.optional(), from: time, expires: time }),
  merge: lastWriter,
  deletionWins: true,
})

const withoutLink = (circle: StoredCircle, since: number | undefined): StoredCircle => ({
  ...circle,
  epoch: { ...circle.epoch, links: circle.epoch.links?.filter((link) => link.since !== since) },
})

export function createLinks(
  { records, clock }: ContextWith<'clock' | 'records'>,
  { notifications, membership, reconcile }: CirclesDeps,
  owner: Owner,
  changed: ChangeListener,
): Pick<Circles, 'openLink' | 'closeLink' | 'admit'> {
  return {
    openLink: (account, id, { id: link, expires, earlierPosts }) =>
      records(account).update(async (batch) => {
        const circle = await ownedCircle(batch, account, id)
        for (const { key, value } of await batch.all(links)) if (value.expires + KEEP_MS < clock.now()) batch.delete(links, key)
        const stored = { circle: id, expires, from: earlierPosts ? 0 : clock.now() }
        if (isFromBackup(membership, account, id)) return batch.put(links, link, stored)
        const { epoch } = circle
        const since = epoch.number + 1
        batch.put(links, link, { ...stored, since })
        const open = [...(epoch.links ?? []), { since, expires, earlierPosts }]
        await owner.rotate(batch, { ...circle, epoch: { ...epoch, links: open } }, additionTo(circle))
      }),

    closeLink: (account, id) =>
      withAllowance('protective', () =>
        records(account).update(async (batch) => {
          const link = await batch.get(links, id)
          if (!link) return
          batch.delete(links, id)
          const circle = await batch.get(circles, link.circle)
          if (circle && !isFromBackup(membership, account, circle.id)) await owner.rotate(batch, withoutLink(circle, link.since))
        }),
      ),

    async admit(account, id, who, linkId) {
      const known = await records(account).get(circles, id)
      // A member who uses a link has lost the circle, for example in a recovery from the phrase.
      if (known && findMember(known, who)?.state === 'active') await reconcile.supplyAll(account, who, circleScope(id))
      const before = await records(account).update(async (batch) => {
        const circle = await ownedCircle(batch, account, id)
        if (isFromBackup(membership, account, id)) throw new VivimError('members-awaited')
        const link = await batch.get(links, linkId)
        const before = findMember(circle, who)
        const register = applyCommand(circle, account, { action: 'invite', who, role: 'member' })
        if (!register) return circle
        // A link from before a removal must not reveal what was posted after it. A later invitation hides the removal.
        const mayHaveBeenRemoved = before !== undefined && before.version > 1
        const terms = mayHaveBeenRemoved && before.since > (link?.since ?? 0) ? undefined : link
        const since = Math.min(register.since, terms?.since ?? Infinity)
        const invited = { ...register, since }
        if (terms && (terms.from === 0 || terms.since === undefined)) grantPosts(batch, circle, who, terms.from)
        batch.delete(links, linkId)
        // Using the link is consent. The person's node still takes the circle only through an invitation that it has accepted.
        owner.sendInvitation(batch, circle, invited, 'addition')
        await owner.saveMember(batch, withoutLink(circle, link?.since), joinedFrom(circle, invited))
        return circle
      })
      await notifyOfAnswer(notifications, before, who, { action: 'accept' })
      await changed(account, { isJoin: true })
    },
  }
}
