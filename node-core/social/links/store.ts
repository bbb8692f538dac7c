/** The records of hosted links. They sync and are backed up, so that any of the user's computers can delete an upload. */
import { z } from 'zod'
import { defineCollection, highest, lastWriter, type Records } from '../../base/records/index.ts'
import { count, time } from '../../contract/api/fields.ts'
import { postId } from '../../contract/social/post.ts'
import type { LinkedShare } from '../sharing/index.ts'

/** In the order in which an upload passes through them. `unchecked`: the host has it, but has not said for how long. */
const stages = ['unchecked', 'live', 'lost', 'deleting', 'deleted'] as const

const storedUpload = z.object({
  share: postId,
  host: z.string(),
  id: z.string(),
  stage: z.enum(stages),
  created: time,
  /** The `edition` and `linkKey` of the share, and the end that the user had asked for. */
  edition: time,
  linkKey: z.string(),
  asked: time.nullable(),
  /** Absent once deleted. */
  deleteToken: z.string().optional(),
  /** Absent if the link was never handed out. */
  link: z
    .object({
      expires: time.nullable(),
      bytes: count,
      replies: z.boolean(),
      files: z.boolean(),
      /** Absent from the uploads of 0.8.0 and earlier, whose page never offers Continue. */
      maySave: z.boolean().optional(),
      invite: z.string().optional(),
    })
    .optional(),
  /** Stored only after `deleteToken`, so that no readable upload is without one. Absent once deleted. */
  keys: z.object({ secret: z.string(), publicKey: z.string(), privateKey: z.string() }).optional(),
})
export type StoredUpload = z.output<typeof storedUpload>
export const keyOf = ({ host, id }: Pick<StoredUpload, 'host' | 'id'>): string => `${host}?${id}`

export const uploads = defineCollection<StoredUpload>({
  name: 'links.upload',
  source: 'none',
  subject: { post: ({ share }) => share },
  schema: storedUpload,
  merge: highest(({ stage }) => stages.indexOf(stage)),
})

/** One record, under the key `host`. */
export const chosenHost = defineCollection({
  name: 'links.host',
  source: 'none',
  subject: 'account',
  merge: lastWriter,
  schema: z
    .object({
      url: z.string(),
      replies: z.boolean(),
      lifetime: count.nullable(),
      lifetimes: z.array(count).optional(),
      plainText: z.boolean().optional(),
    })
    .nullable(),
  repeated: 'preference',
})

/** By share, oldest first. */
export const uploadsByShare = (records: Records): Promise<ReadonlyMap<string, StoredUpload[]>> =>
  records.cached([uploads], 'by share', async () => {
    const all = (await records.all(uploads)).map(({ value }) => value).sort((a, b) => a.created - b.created)
    return Map.groupBy(all, ({ share }) => share)
  })

/** Another computer may be checking a new upload. After this long, it was interrupted. */
export const CHECK_MS = 15 * 60_000

export const hasExpired = ({ link }: StoredUpload, now: number): boolean => now >= (link?.expires ?? Infinity)

/** A host cannot edit an upload or restrict who reads it, so whatever takes something back from its readers ends it. */
export function mustDelete(upload: StoredUpload, share: LinkedShare, now: number): boolean {
  if (upload.stage === 'deleted') return false
  if (upload.stage === 'deleting' || (upload.stage === 'unchecked' && now >= upload.created + CHECK_MS)) return true
  const endsEarlier = (share.expires ?? Infinity) < Math.min(upload.asked ?? Infinity, upload.link?.expires ?? Infinity)
  return (
    !share.isOpen ||
    share.hasViewLimit ||
    share.edition > upload.edition ||
    share.linkKey !== upload.linkKey ||
    endsEarlier ||
    (upload.link?.replies === true && !share.takesReplies) ||
    (upload.link?.maySave === true && !share.maySave)
  )
}

export type LiveUpload = StoredUpload & { [Field in 'link' | 'keys']-?: NonNullable<StoredUpload[Field]> }
export const isLive = (upload: StoredUpload, share: LinkedShare, now: number): upload is LiveUpload =>
  upload.stage === 'live' && !!upload.link && !!upload.keys && !hasExpired(upload, now) && !mustDelete(upload, share, now)
