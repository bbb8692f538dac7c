/**
 * The records of sharing. Any device writes `shares`, the user's intent. Only the home node writes what follows from it, so
 * its bookkeeping conflicts only if two computers were the home node without knowing of each other.
 */

import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { type Collection, defineCollection, lastWriter } from '../../../base/records/index.ts'
import { blobId, count, did, time } from '../../../contract/api/fields.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { consentAnswer } from '../../../contract/social/policy.ts'
import { postId, type UnitEdits } from '../../../contract/social/post.ts'
import { withLaterRestrictions } from '../rules/merge-restored.ts'
import { shareRule } from '../rules/merge-shares.ts'
import { bytes, consentAskBody } from '../rules/messages.ts'
import { mergeProgress, type Progress, progress } from '../rules/progress.ts'
import { type Snapshot, type StoredShare, storedShare } from '../rules/share-record.ts'

export const editsOf = ({ edits, time: since }: Snapshot): UnitEdits => edits ?? { since, splices: [] }

/** The conversation, if the share is of one only. Earlier releases did not note the `end` that picked messages need. */
export function conversationOf({ source: { items = [] }, selection }: Snapshot): ConversationId | undefined {
  const only = selection.end?.slice(0, 26) ?? items.find((item) => !item.includes('-'))
  return only && items.every((item) => item.startsWith(only)) ? (only as ConversationId) : undefined
}

/** Undefined for a share that an earlier release revoked, or whose turns a friend returned after a restore. */
export function conversationsIn({ snapshot, revokedFrom }: StoredShare): string[] | undefined {
  if (!snapshot) return revokedFrom
  const { items, pictures = [] } = snapshot.source
  if (!items && snapshot.content.units.length > pictures.length) return undefined
  return [...new Set(items?.map((item) => item.slice(0, 26)))]
}

export function titleOf({ snapshot, revokedTitle }: StoredShare): string | undefined {
  const { title, comment } = snapshot?.content ?? {}
  return revokedTitle ?? title ?? comment?.split('\n')[0]?.slice(0, 60).toWellFormed()
}

/** Erases the content and its key, and keeps a title for the author's list. */
export const asRevoked = (share: StoredShare): StoredShare => ({
  ...share,
  snapshot: undefined,
  unapplied: undefined,
  revokedTitle: titleOf(share),
  revokedFrom: conversationsIn(share),
})

export const quoteGroup = (post: string): string => `quote ${post}`

export const shares: Collection<StoredShare> = defineCollection<StoredShare>({
  name: 'sharing.share',
  source: {
    conversations: conversationsIn,
    withoutText: (share) => (share.revokedTitle === undefined ? share : { ...share, revokedTitle: undefined }),
  },
  subject: { post: 'key', shares: 'any' },
  schema: storedShare,
  sort: ({ created }) => created,
  group: ({ draft, snapshot }) => (draft ? 'draft' : snapshot?.content.quote && quoteGroup(snapshot.content.quote.id)),
  blobs: ({ snapshot, unapplied = [] }) =>
    snapshot
      ? [
          [snapshot, ...unapplied].map((one) => one.package.blob),
          snapshot.extends?.addition ?? [],
          (snapshot.source.pictures ?? []).map(({ blob }) => blob),
        ].flat()
      : [],
  merge: shareRule,
  async repeated(batch, share, later) {
    const restored = await batch.get(shares, share)
    if (!restored?.snapshot || isDeepStrictEqual(restored, later)) return undefined
    const restricted = later.snapshot ? withLaterRestrictions(restored, later) : asRevoked(restored)
    batch.put(shares, share, restricted)
    if (!restored.draft) batch.put(dueShares, `${share} repeated`, { share, at: 0 })
    // These also reach the share's invites and its link host.
    if (!later.snapshot) return (call) => call('shares.revoke', { share })
    if (restored.policy.link && !restricted.policy.link) return (call) => call('shares.edit', { share, policy: { link: false } })
    return undefined
  },
})

/** By share: since when it waits for its circles' member lists. See `sending/await-member-list.ts`. */
export const awaitingMembers = defineCollection({
  name: 'sharing.awaiting-members',
  source: 'none',
  subject: { post: 'key', shares: 'any' },
  schema: time,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** By share: when its date last published or withdrew it. One in the future shows that the clock was wrong. */
export const datedChanges = defineCollection({
  name: 'sharing.dated',
  source: 'none',
  subject: 'none',
  schema: time,
  sort: (at) => at,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** Shares that the home node must look at, and when. */
export const dueShares = defineCollection({
  name: 'sharing.due',
  source: 'none',
  subject: { post: ({ share }) => share },
  schema: z.object({ share: postId, at: time }),
  sort: ({ at }) => at,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

export const progresses = defineCollection<Progress>({
  name: 'sharing.progress',
  source: 'none',
  subject: { post: 'key' },
  schema: progress,
  sort: ({ published }) => published ?? 0,
  group: ({ isPublic, circles }) => (isPublic ? 'public' : circles.length > 0 ? 'circle' : undefined),
  merge: mergeProgress,
  repeated: 'bookkeeping',
})

/** One page of a share's recipients, each with the circle and permissions of their copy (`rightsOf`). */
export const sentPages = defineCollection({
  name: 'sharing.sent',
  source: 'none',
  subject: { post: ({ share }) => share },
  schema: z.object({ share: postId, recipients: z.array(z.tuple([z.string(), z.string()])) }),
  group: ({ share }) => share,
  merge: (older, newer) => ({ ...newer, recipients: [...new Map([...older.recipients, ...newer.recipients])] }),
  repeated: 'bookkeeping',
})

/** By circle id: the epoch that shares were last brought up to date with. */
export const seenEpochs = defineCollection({
  name: 'sharing.epoch',
  source: 'none',
  subject: 'none',
  schema: z.string(),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
/** By share: the people who were blocked when it was made. They never get it, even after the block ends. */
export const blockExceptions = defineCollection<string[]>({
  name: 'sharing.block-exception',
  source: 'none',
  subject: { post: 'key' },
  schema: z.array(z.string()),
  merge: (older, newer) => [...new Set([...older, ...newer])],
  repeated: 'merged',
})

/**
 * Who was blocked when shares were last brought up to date: `all` has the possible readers of private posts, and `quoted` everyone.
 * Releases up to 0.9.0 wrote `members`, of circles only.
 */
export const seenBlocks = defineCollection({
  name: 'sharing.blocks',
  source: 'none',
  subject: 'none',
  schema: z.array(z.string()),
  merge: lastWriter,
  repeated: 'bookkeeping',
})
export const viewCounts = defineCollection<number>({
  name: 'sharing.views',
  source: 'none',
  subject: { post: 'key' },
  schema: count,
  merge: Math.max,
  repeated: 'merged',
})

const consentHistory = z.object({
  share: postId,
  from: did,
  answers: z.array(z.object({ answer: consentAnswer, terms: z.string(), time, statement: bytes })),
})
type ConsentHistory = z.output<typeof consentHistory>

/** One stakeholder's signed answers about one share, oldest first. */
export const consentHistories: Collection<ConsentHistory> = defineCollection<ConsentHistory>({
  name: 'sharing.consent',
  source: 'none',
  subject: { post: ({ share }) => share },
  schema: consentHistory,
  group: ({ share }) => share,
  merge: (older, newer) => {
    // The latest answer counts, so a withdrawal that only one computer received must not be lost.
    const others = older.answers.filter((one) => !newer.answers.some(({ time }) => time === one.time))
    return { ...newer, answers: [...others, ...newer.answers].sort((a, b) => a.time - b.time) }
  },
  async repeated(batch, key, later) {
    // Consent is a grant. Its withdrawal and an objection are restrictions.
    const [last, known] = [later.answers.at(-1), (await batch.get(consentHistories, key))?.answers.at(-1)]
    if (last && last.answer !== 'granted' && last.time > (known?.time ?? 0)) {
      batch.put(consentHistories, key, later)
      batch.put(dueShares, `${later.share} repeated`, { share: later.share, at: 0 })
    }
    return undefined
  },
})

const receivedRequest = consentAskBody.extend({ id: postId, from: did, time, answer: consentAnswer.nullable() })
export type ReceivedRequest = z.output<typeof receivedRequest>
export const consentRequests = defineCollection({
  name: 'sharing.request',
  source: 'post',
  subject: 'requests',
  schema: receivedRequest,
  merge: lastWriter,
  repeated: 'bookkeeping',
})

/** Keeps the package of an accepted private post, by post id. */
export const keptPackages = defineCollection({
  name: 'sharing.package',
  source: 'post',
  subject: { post: 'key' },
  schema: blobId,
  blobs: (blob) => [blob],
  merge: lastWriter,
  repeated: 'bookkeeping',
})
