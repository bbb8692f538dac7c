/** The home node's record of sending a share, and the merge of two computers' records. */
import { z } from 'zod'
import { count, did, time } from '../../../contract/api/fields.ts'
import { circleId } from '../../../contract/social/policy.ts'

export const progress = z.object({
  published: time.optional(),
  revision: count,
  /** A hash of the content and policy that were sent; empty while the share is not live. */
  edition: z.string(),
  isPublic: z.boolean(),
  circles: z.array(circleId),
  /** The revision at which this edition began, and the scopes in which others may pass it on, each with its epoch. */
  version: count.optional(),
  scopes: z.record(z.string(), count).optional(),
  /** When those who need the whole post were last sent it, and whether some of them wait for the next time. */
  wholePost: z.object({ sent: time, isDue: z.boolean() }).optional(),
  /** Recipients handed this edition back after a restore, so who else has it is unknown. */
  returned: z.boolean().optional(),
  /** The blocked people from whom the share was withdrawn. They get it back when their block ends. */
  withdrawnFrom: z.array(z.string()).optional(),
  /** Ids of messages with this edition that may still be queued. */
  messages: z.array(z.string()),
  /** Ids of the latest messages that told recipients to delete the share. */
  deletions: z.array(z.string()).optional(),
  asked: z.array(z.object({ id: did, terms: z.string(), message: z.string() })),
})
export type Progress = z.output<typeof progress>

const sentAs = ({ edition, scopes }: Progress): string => `${edition} ${Object.keys(scopes ?? {}).sort()}`

/** If two computers sent different editions, a recipient may hold either. The result matches neither, so the share is sent again. */
export function mergeProgress(older: Progress, newer: Progress): Progress {
  const merged = { ...newer, revision: Math.max(older.revision, newer.revision) }
  // A computer that was handed the share back has sent nothing.
  if (sentAs(older) === sentAs(newer) || older.returned || newer.returned) return merged
  return {
    ...merged,
    edition: 'mixed',
    isPublic: older.isPublic || newer.isPublic,
    scopes: { ...older.scopes, ...newer.scopes },
    messages: [...new Set([...older.messages, ...newer.messages])],
  }
}
