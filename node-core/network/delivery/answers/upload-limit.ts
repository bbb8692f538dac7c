/** Uploads cost the user and the relays, so each contact can ask for only so much in a day. A restart does not reset the count. */

import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import { DAY } from '../../../contract/durations.ts'
import { ignoreErrors, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import { createLocks } from '../../../util/lock.ts'
import type { Contacts } from '../contacts.ts'

/** Each upload counts as a whole number of these. */
const UNIT_BYTES = 32 * 1024
/** For each person whom the account has written to, and for all others together. */
const DAILY_BYTES = { contact: 100 * 1024 * 1024, strangers: 5 * 1024 * 1024 }
/** Files may use this share of the limit, which leaves room for member lists, revocations and text. */
const FILES_SHARE = 0.98

/** Counts an upload that `who` caused. Error: `too-many-requests`. */
export type Charge = (account: Did, who: Did, bytes: number, kind?: 'file') => Promise<void>

export function createUploadLimit(context: ContextWith<'clock' | 'storage'>, contacts: Contacts): Charge {
  const days = createCache<{ start: number; bytes: number }>(context, {
    name: 'delivery.upload-day',
    source: 'none',
    subject: 'none',
    time: ({ start }) => start,
    limits: () => ({ items: 50_000, bytes: Infinity, age: DAY }),
  })
  const locked = createLocks()
  return async (account, who, bytes, kind) => {
    const [key, limit] = (await contacts.isSaved(account, who))
      ? [who, DAILY_BYTES.contact]
      : ['strangers', DAILY_BYTES.strangers]
    await locked(account + key, async () => {
      const now = context.clock.now()
      const last = await days.get(account, key)
      const day = last && Math.abs(now - last.start) < DAY ? last : { start: now, bytes: 0 }
      const total = day.bytes + (Math.floor(bytes / UNIT_BYTES) + 1) * UNIT_BYTES
      if (total > limit * (kind ? FILES_SHARE : 1)) throw new VivimError('too-many-requests')
      await days.put(account, key, { start: day.start, bytes: total }).catch(ignoreErrors('storage-full'))
    })
  }
}
