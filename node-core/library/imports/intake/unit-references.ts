/** Finds the units that stars and shares name. Like notes, they must stay on their text when a message is read differently. */
import { z } from 'zod'
import { createRecords, defineCollection, lastWriter } from '../../../base/records/index.ts'
import { fromBase32, unitPattern } from '../../../contract/ids.ts'
import { starred } from '../../bookmarks/index.ts'
import type { AnnotationDeps } from './annotations.ts'

const ids = z.array(z.string()).default([])
/** The picked and the removed units in the records of `social/sharing`, which this layer cannot import. Never written here. */
const shareChoices = defineCollection({
  name: 'sharing.share',
  source: 'post',
  subject: 'none',
  merge: lastWriter,
  schema: z.object({ snapshot: z.object({ source: z.object({ items: ids, omit: ids }) }).optional() }),
  repeated: 'bookkeeping',
})

export interface UnitReference {
  /** The message's key, in hex. */
  message: string
  unit: number
}

/** By the id of their conversation. */
export async function unitReferences({ account, reader, keys }: AnnotationDeps): Promise<Map<string, UnitReference[]>> {
  const append = (): never => {
    throw new Error('References are only read.')
  }
  const records = createRecords({ reader, account: account.id, keys: () => keys, append })
  const named = [
    ...(await records.all(starred)).flatMap(({ value }) => [value.target, ...value.rest]),
    ...(await records.all(shareChoices)).flatMap(({ value }) => Object.values(value.snapshot?.source ?? {}).flat()),
  ]
  const found = new Map<string, UnitReference[]>()
  for (const id of named.filter((one) => unitPattern.test(one))) {
    const [conversation = '', message = '', unit] = id.split('-')
    const own = found.getOrInsert(conversation, [])
    own.push({ message: fromBase32(message).toHex(), unit: Number(unit) })
  }
  return found
}
