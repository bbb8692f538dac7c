/** Things that wait for the user's answer, such as invitations. Those from strangers stay out of the log until answered. */

import { createSharedCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Collection } from '../../base/records/index.ts'
import { DAY } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import type { People } from '../people/index.ts'
import { createWithdrawals, type Withdrawals } from './withdrawals.ts'

const limits = { items: 100, bytes: 4 * 1024 * 1024, age: 30 * DAY }

/** To record an answer, write the offer to its collection: a record hides the cached copy. */
export interface Offers<T> extends Withdrawals {
  get(account: Did, id: string): Promise<T | undefined>
  put(account: Did, offer: T): Promise<void>
  delete(account: Did, id: string): Promise<void>
  all(account: Did): Promise<T[]>
}

export function createOffers<T extends { id: string; from: string; time: number }>(
  context: ContextWith<'clock' | 'records' | 'sharedRows' | 'storage'>,
  people: People,
  collection: Collection<T>,
): Offers<T> {
  const cache = createSharedCache<T>(context, {
    name: collection.name,
    source: collection.source,
    subject: collection.subject,
    keyOf: ({ id }) => id,
    time: ({ time }) => time,
    limits: () => limits,
  })
  return {
    ...createWithdrawals(context),
    get: async (account, id) => (await context.records(account).get(collection, id)) ?? cache.get(account, id),
    async put(account, offer) {
      const trusted = await people.isTrusted(account, offer.from)
      await context
        .records(account)
        .update((batch) => (trusted ? batch.put(collection, offer.id, offer) : batch.delete(collection, offer.id)))
      // Last, because the offer can be answered as soon as it shows, and the deletion would erase that answer.
      if (!trusted) await cache.put(account, offer.id, offer)
    },
    async delete(account, id) {
      await cache.delete(account, id)
      await context.records(account).update((batch) => batch.delete(collection, id))
    },
    async all(account) {
      const cached = await cache.list(account, { limit: limits.items })
      const recorded = (await context.records(account).all(collection)).map(({ value }) => value)
      return [...new Map([...cached.items, ...recorded].map((offer) => [offer.id, offer])).values()].sort(
        (a, b) => b.time - a.time,
      )
    },
  }
}

/** Pages through a list that is held in memory. The cursor is the id of the page's first item. */
export function pageThrough<T extends { id: string }>(
  all: T[],
  cursor: string | undefined,
  limit: number,
): { items: T[]; next: Cursor | null } {
  const start = cursor === undefined ? 0 : all.findIndex(({ id }) => id === cursor)
  if (start < 0) throw new VivimError('bad-request', 'The cursor is not valid.')
  return { items: all.slice(start, start + limit), next: (all[start + limit]?.id ?? null) as Cursor | null }
}
