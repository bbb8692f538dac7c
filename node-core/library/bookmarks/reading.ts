/** Reading positions and visits. They change all the time, so they are kept in the cache and not in the log. */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { positions, visits } from '../../contract/api/library/bookmarks.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { ConversationId, Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { createLocks } from '../../util/lock.ts'
import { type Library, matchingIdsQuery, nearestPlace, type Place, placeAt, scoped } from '../conversations/index.ts'
import { aboutOf, pageOfExisting } from './listing.ts'

interface Reading {
  conversation: ConversationId
  time: number
  place: Place | undefined
  above: number
}
/** The library at one moment. Local ids grow, so a higher one than `lastId` arrived later. */
interface Moment {
  time: number
  lastId: number
}

const VISIT_PAUSE = 30 * MINUTE
const MAX_NEWS = 50
/** At most this many read or minor conversations are passed over in search of news. */
const MAX_SKIPPED = 200
const limits = () => ({ items: 1000, bytes: 1024 * 1024 })

export function readingHandlers(
  context: ContextWith<'clock' | 'storage'>,
  library: Library,
): Handlers<typeof positions & typeof visits> {
  const { accountOf, clock, reader } = context
  const readings = createCache<Reading>(context, {
    name: 'bookmarks.position',
    source: 'none',
    subject: 'none',
    time: ({ time }) => time,
    limits,
  })
  const seen = createCache<{ latest: Moment; before: Moment }>(context, {
    name: 'bookmarks.visit',
    source: 'none',
    subject: 'none',
    time: () => 0,
    limits,
  })
  const inTurn = createLocks()

  /** The end of the last visit. During the very first one, its start. */
  async function lastVisit(account: Did): Promise<Moment | undefined> {
    const visit = await seen.get(account, 'library')
    return visit && (clock.now() - visit.latest.time > VISIT_PAUSE ? visit.latest : visit.before)
  }

  return {
    'positions.list': (paging, call) =>
      pageOfExisting(
        paging,
        (page) => readings.list(call.account, page),
        async ({ conversation, time, place }) => ({
          ...aboutOf(await library.find(scoped(accountOf, call), conversation)),
          time,
          progress: place ? (place.index + 1) / place.total : 0,
        }),
      ),
    async 'positions.get'({ conversation }, call) {
      const shown = await library.find(scoped(accountOf, call), conversation)
      const { place, above = 0 } = (await readings.get(call.account, conversation)) ?? {}
      const nearest = place && nearestPlace(await library.indexed(shown), place)
      return { position: nearest ? { ...nearest, above: nearest.unit === place.unit ? above : 0 } : null }
    },
    'positions.set': ({ conversation, leaf, index, above }, call) =>
      inTurn(call.account, async () => {
        const shown = await library.find(scoped(accountOf, call), conversation)
        const place = typeof index === 'number' ? placeAt(await library.indexed(shown), leaf, index) : undefined
        const unchanged = index === undefined ? await readings.get(call.account, conversation) : undefined
        await readings.put(call.account, conversation, { conversation, place, above, ...unchanged, time: clock.now() })
        return {}
      }),
    async 'visits.record'(_, { account }) {
      const sql = 'SELECT max(id) AS id FROM conversation WHERE account = ?'
      const last = await reader.get<{ id: number | null }>(sql, [accountOf(account).id])
      const latest = { time: clock.now(), lastId: last?.id ?? 0 }
      await seen.put(account, 'library', { latest, before: (await lastVisit(account)) ?? latest })
      return {}
    },
    async 'visits.news'(_, call) {
      const account = scoped(accountOf, call)
      const since = await lastVisit(account.did)
      if (!since) return { items: [], next: null }
      const { sql, parameters } = await matchingIdsQuery(library.facets, account, { archived: false })
      const rows = await reader.all<{ id: number }>(
        `${sql} AND (c.id > ? OR c.updated BETWEEN ? AND ?) ORDER BY c.updated DESC, c.id DESC LIMIT ?`,
        [...parameters, since.lastId, since.time + 1, clock.now(), MAX_NEWS + MAX_SKIPPED],
      )
      const items = []
      for (const { id } of rows) {
        const shown = await library.at(account, id)
        if (!shown || (await library.labels.isMinor(shown))) continue
        const read = await readings.get(account.did, shown.id)
        if (!read || read.time < shown.row.updated) items.push({ ...aboutOf(shown), time: shown.row.updated || null })
        if (items.length === MAX_NEWS) break
      }
      return { items, next: null }
    },
  }
}
