/**
 * Invites that the user dismissed before the answer. The request may be on its way, and the inviter can be told only once
 * their reply has brought their card. The node then unfollows them, and declines the invite's circle.
 */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import { defineCollection, lastWriter } from '../../base/records/index.ts'
import { time } from '../../contract/api/fields.ts'
import { LATEST_ANSWER_MS, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { InvitesDeps } from './deps.ts'
import type { Welcome } from './messages.ts'

/** Keyed by the inviter's DID. `circle` is the one whose invitation is still to be declined. */
export const dismissed = defineCollection({
  name: 'invites.dismissed',
  source: 'none',
  subject: 'account',
  schema: z.object({ at: time, circle: z.string().optional() }),
  merge: lastWriter,
  repeated: 'merged',
})

export function createDismissals(
  { records, clock }: ContextWith<'clock' | 'records'>,
  { people, circles, declineCircle }: InvitesDeps,
) {
  /** False until the invitation has arrived. The user may have joined before, or in another way. */
  async function declineUnlessJoined(account: Did, circle: string): Promise<boolean> {
    if ((await circles.roster(account, circle))?.isConfirmed) return true
    return (await declineCircle(account, circle).then(() => true, ignoreErrors('not-found'))) ?? false
  }

  return {
    /** Does nothing unless the inviter's invite was dismissed. */
    takeWelcome: (account: Did, inviter: Did, { circle }: Welcome): Promise<void> =>
      records(account).update(async (batch) => {
        const entry = await batch.get(dismissed, inviter)
        if (!entry) return
        await people.disownFollow(batch, account, inviter)
        if (circle) batch.put(dismissed, inviter, { ...entry, circle })
        else if (!entry.circle) batch.delete(dismissed, inviter)
      }),

    /** Returns when to run again. */
    async resume(account: Did): Promise<number> {
      let next = Infinity
      for (const { key, value } of await records(account).all(dismissed)) {
        const isOld = value.at + LATEST_ANSWER_MS < clock.now()
        if (isOld || (value.circle && (await declineUnlessJoined(account, value.circle))))
          await records(account).update((batch) => batch.delete(dismissed, key))
        else if (value.circle) next = clock.now() + MINUTE
      }
      return next
    },
  }
}
