/** Applies blocks to the account's private shares. See docs/reference/moderation.md. */
import type { RecordBatch } from '../../../base/records/index.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Roster } from '../../circles/index.ts'
import { blockedReaders, isReader } from '../store/access.ts'
import { blockExceptions, progresses, seenBlocks, sentPages, shares } from '../store/collections.ts'
import { sentTo } from '../store/recipients.ts'
import type { SendingServices } from './services.ts'

const isIn = (roster: Roster, who: string): boolean => isReader(roster, who) || roster.phones.has(who)

/** Releases up to 0.9.0 kept no exceptions. A post that a blocked member was not sent was made during the block. */
async function exceptUnsent(batch: RecordBatch, members: readonly string[]): Promise<void> {
  for (const { key } of await batch.all(progresses, 'circle')) {
    const sent = await sentTo(batch, key)
    const people = members.filter((who) => !sent.has(who))
    if (people.length > 0) batch.put(blockExceptions, key, people)
  }
}

/** The live private shares that these people were sent, were asked about, or can read through a circle. */
async function sharesFor(batch: RecordBatch, people: readonly string[], rosters: readonly Roster[]): Promise<string[]> {
  const circles = rosters.filter((roster) => people.some((who) => isIn(roster, who))).map(({ id }) => id)
  const pages = await batch.all(sentPages)
  const sent = new Set(pages.flatMap(({ value }) => (value.recipients.some(([who]) => people.includes(who)) ? value.share : [])))
  return (await batch.all(progresses)).flatMap(({ key, value: { isPublic, circles: own, asked, withdrawnFrom = [] } }) => {
    const isNamed = [...withdrawnFrom, ...asked.map(({ id }) => id)].some((who) => people.includes(who))
    return isNamed || (!isPublic && (sent.has(key) || own.some((id) => circles.includes(id)))) ? key : []
  })
}

/** Calls `markDue` for each share that must be withdrawn from a blocked person, or returned to an unblocked one. */
export async function markBlockChanges(
  deps: Pick<SendingServices, 'circles' | 'context' | 'people'>,
  account: Did,
  markDue: (batch: RecordBatch, share: string) => void,
): Promise<void> {
  const records = deps.context.records(account)
  const blocked = new Set(await blockedReaders(deps, account))
  const [seen = [], earlier = []] = await records.getMany(seenBlocks, ['all', 'members'])
  const changed = [...blocked.symmetricDifference(new Set(seen)), ...earlier]
  if (changed.length === 0) return
  const rosters = await deps.circles.rosters(account)
  await records.update(async (batch) => {
    if (earlier.length > 0) {
      await exceptUnsent(batch, earlier)
      batch.delete(seenBlocks, 'members')
    }
    for (const share of await sharesFor(batch, changed, rosters)) markDue(batch, share)
    batch.put(seenBlocks, 'all', [...blocked])
  })
}

/** Calls `markDue` for each share that quotes a newly blocked person. Unlike the others, this rule also covers the Fediverse. */
export async function markQuotesOfBlocked(
  deps: Pick<SendingServices, 'context' | 'people'>,
  account: Did,
  markDue: (batch: RecordBatch, share: string) => void,
): Promise<void> {
  const records = deps.context.records(account)
  const [blocked, seen] = [new Set<string>(await deps.people.blocked(account)), new Set(await records.get(seenBlocks, 'quoted'))]
  if (blocked.symmetricDifference(seen).size === 0) return
  await records.update(async (batch) => {
    for (const { key, value } of blocked.isSubsetOf(seen) ? [] : await batch.all(shares))
      if (!value.draft && blocked.has(value.snapshot?.content.quote?.author ?? '')) markDue(batch, key)
    batch.put(seenBlocks, 'quoted', [...blocked])
  })
}
