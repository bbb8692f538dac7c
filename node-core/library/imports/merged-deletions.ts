/**
 * The conversations that were deleted in an account before it was merged into this one. A deletion leaves only an id, which is a
 * hash with that account, so it cannot be translated. Automatic imports compute the former id instead.
 */
import { defineCollection, lastWriter, recordReader } from '../../base/records/index.ts'
import { did } from '../../contract/api/fields.ts'
import type { Source } from '../../contract/content.ts'
import { toBase32 } from '../../contract/ids.ts'
import { conversationIdFor } from '../conversations/index.ts'

/** The former account, by the conversation's id in it. */
export const mergedDeletions = defineCollection({
  name: 'imports.merged-deletion',
  source: 'none',
  subject: 'library',
  schema: did,
  merge: lastWriter,
  repeated: 'merged',
})

export async function readMergedDeletions(
  ...source: Parameters<typeof recordReader>
): Promise<(source: Source, key: string) => boolean> {
  const all = await recordReader(...source).all(mergedDeletions)
  const ids = new Set(all.map(({ key }) => key))
  const accounts = [...new Set(all.map(({ value }) => value))]
  return (...session) => accounts.some((account) => ids.has(toBase32(conversationIdFor(account, ...session))))
}
