/**
 * Friends on Delta Chat whom the account has added to a circle. They are not in its signed member list, and no other member
 * learns of them. They get the account's own posts only.
 */
import { z } from 'zod'
import { defineCollection, lastWriter, type RecordBatch, type RecordReader } from '../../base/records/index.ts'
import { did, time } from '../../contract/api/fields.ts'
import type { Did } from '../../contract/ids.ts'

/** They get the posts that were made from `since` on, and the `share` that their invite led to. */
const schema = z.object({ circle: z.string(), who: did, since: time, share: z.string().optional() })
export type PhoneMember = z.output<typeof schema>
export const phoneMembers = defineCollection({
  name: 'circles.phone-member',
  source: 'none',
  subject: { circle: ({ circle }) => circle },
  schema,
  group: ({ circle }) => circle,
  merge: lastWriter,
  deletionWins: true,
})
const keyOf = (circle: string, who: string): string => `${circle} ${who}`

export async function phoneMembersOf(records: RecordReader, circle: string): Promise<Map<string, PhoneMember>> {
  const all = await records.all(phoneMembers, circle)
  return new Map(all.map(({ value }) => [value.who, value]))
}

export const phoneCirclesOf = async (records: RecordReader, who: string): Promise<string[]> =>
  (await records.all(phoneMembers)).flatMap(({ value }) => (value.who === who ? value.circle : []))

export async function addPhoneMember(batch: RecordBatch, member: PhoneMember): Promise<void> {
  const key = keyOf(member.circle, member.who)
  const before = await batch.get(phoneMembers, key)
  batch.put(phoneMembers, key, { ...before, ...member, since: Math.min(member.since, before?.since ?? Infinity) })
}

/** Without `circle`, removes the person from every circle. */
export async function removePhoneMember(batch: RecordBatch, who: Did, circle?: string): Promise<void> {
  for (const { key, value } of await batch.all(phoneMembers))
    if (value.who === who && value.circle === (circle ?? value.circle)) batch.delete(phoneMembers, key)
}
