/** Conversations that copy another one without saying so themselves, such as a share link's copy or a saved post. */
import { z } from 'zod'
import { defineCollection, type RecordBatch } from '../../base/records/index.ts'
import type { GroupInput } from './group-types.ts'

/** By the copy's id: the conversations that its text comes from. Empty if they could not be traced. */
export const copyOriginals = defineCollection<string[]>({
  name: 'projects.copy',
  source: 'none',
  subject: 'library',
  schema: z.array(z.string()),
  merge: (older, newer) => [...new Set([...older, ...newer])],
  repeated: 'merged',
})

export async function recordOriginals(batch: RecordBatch, copy: string, originals: readonly string[]): Promise<void> {
  const before = await batch.get(copyOriginals, copy)
  const all = [...new Set([...(before ?? []), ...originals])]
  if (all.length !== before?.length) batch.put(copyOriginals, copy, all)
}

/** Each copy's local id, with the id of a conversation that it copies. That one need not be in the library. */
export const copyPairs = ({ links, locals, copied }: GroupInput): { copy: number; original: string }[] =>
  [
    ...[...links].flatMap(([local, { conversation, originals, saved }]) => [
      ...originals.map((original) => ({ copy: local, original })),
      ...saved.map((id) => ({ copy: locals.get(id), original: conversation })),
    ]),
    ...[...copied].flatMap(([id, originals]) => originals.map((original) => ({ copy: locals.get(id), original }))),
  ].flatMap(({ copy, original }) => (copy === undefined ? [] : { copy, original }))
