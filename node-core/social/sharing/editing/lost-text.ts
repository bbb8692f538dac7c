/** Lists a problem when a post loses text that its author did not take out. */
import { z } from 'zod'
import { defineCollection, lastWriter } from '../../../base/records/index.ts'
import { time } from '../../../contract/api/fields.ts'
import { DAY } from '../../../contract/durations.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredShare } from '../rules/share-record.ts'
import { shares, titleOf } from '../store/collections.ts'
import type { EditingServices } from './services.ts'

const LISTED_FOR = 14 * DAY
const cause = z.enum(['merged', 'copy-ended'])

/** By share. `version` is the time of the snapshot that lacks the text, so the next change of content ends the problem. */
const losses = defineCollection({
  name: 'sharing.lost-text',
  source: 'none',
  subject: 'account',
  schema: z.object({ cause, time, version: time.optional() }),
  sort: (loss) => loss.time,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

export const noteLostText = (
  { context }: Pick<EditingServices, 'context'>,
  account: Did,
  { id, snapshot }: StoredShare,
  why: z.output<typeof cause>,
): Promise<void> =>
  context
    .records(account)
    .update((batch) => batch.put(losses, id, { cause: why, time: context.clock.now(), version: snapshot?.time }))

export function listLostText({ context }: Pick<EditingServices, 'context'>): void {
  context.problems.derive(async (account) => {
    const records = context.records(account)
    if (await records.isEmpty(losses)) return []
    const { items } = await records.list(losses, { limit: 50 })
    const recent = items.filter(({ value }) => value.time > context.clock.now() - LISTED_FOR)
    const stored = await records.getMany(
      shares,
      recent.map(({ key }) => key),
    )
    return recent.flatMap(({ key, value }, at) => {
      const share = stored[at]
      const isOpen = share && share.snapshot?.time === value.version
      return isOpen ? { kind: `share-${value.cause}` as const, subject: titleOf(share) ?? key, since: value.time } : []
    })
  })
}
