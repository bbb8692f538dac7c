/** The shape of a share's record. */
import { z } from 'zod'
import { blobId, count, did, messageId, time, unitId } from '../../../contract/api/fields.ts'
import { stakeholderReason } from '../../../contract/api/social/share-preview.ts'
import { shareSource } from '../../../contract/api/social/shares.ts'
import { actorId } from '../../../contract/social/person.ts'
import { circleId, consentRule, policy } from '../../../contract/social/policy.ts'
import {
  highlight,
  packageRef,
  postContent,
  postExtent,
  postId,
  projectLink,
  symmetricKey,
  unitEdits,
} from '../../../contract/social/post.ts'

const stakeholder = z.object({ id: did, reason: stakeholderReason })

const snapshot = z.object({
  time,
  source: shareSource,
  /** The number and hash of the selected units, so that a later edit cannot pick up other text unnoticed. */
  selection: z.object({
    count,
    hash: z.string(),
    title: z.string().optional(),
    steps: z.string().optional(),
    /** For picked messages of one conversation: its last message when they were picked. */
    end: messageId.optional(),
    /** Set by the first update: the messages after `end` are shared too. */
    pastEnd: z.boolean().optional(),
    /** The last shared message of each conversation that can grow. Absent in a share of a release up to 0.9.0. */
    lasts: z.array(messageId).optional(),
    /** The units that are shared as the user had edited them. Absent in a share of a release up to 0.9.0. */
    edited: z.array(unitId).optional(),
    /** How much the importer had not understood when the user last saw a preview. */
    notUnderstood: count.optional(),
    /** Absent in a share from before 0.8.0, which has every version of a document and no sources until an edit is previewed. */
    asShown: z.boolean().optional(),
  }),
  digest: z.string(),
  content: postContent,
  truncated: z.boolean(),
  package: packageRef,
  extent: postExtent.optional(),
  highlight: highlight.optional(),
  edits: unitEdits.optional(),
  /** Fingerprints of the redactions and uncertain finds in this content, so that an update can tell which are new. */
  finds: z.array(z.string()).optional(),
  /** Present if the content only adds to that of the package `base`. `addition` rebuilds this package from that one. */
  extends: z.object({ base: blobId, addition: blobId.optional() }).optional(),
})
export type Snapshot = z.output<typeof snapshot>

/**
 * A version of a share whose content lost a merge. `texts`: the fields that only this version changed. `selects`: it may have left out
 * parts that the winning content has.
 */
const unapplied = snapshot
  .pick({ source: true, content: true, truncated: true, package: true })
  .extend({ texts: z.array(z.enum(['title', 'comment', 'warning'])), selects: z.boolean() })
export type Unapplied = z.output<typeof unapplied>

export const storedShare = z.object({
  id: postId,
  key: postId,
  created: time,
  draft: z.boolean(),
  /** Absent once revoked. */
  snapshot: snapshot.optional(),
  /** Versions that lost a merge. The share is held until `editing/apply-merge.ts` has applied their restrictions to `snapshot`. */
  unapplied: z.array(unapplied).optional(),
  /** A revoked share's title in the author's own list, until its conversation is deleted. */
  revokedTitle: z.string().optional(),
  /** The conversations that a revoked share came from. If one is private or deleted, that also applies to `revokedTitle`. */
  revokedFrom: z.array(z.string()).optional(),
  /** The user saved the share after one of its conversations was deleted, so that deletion does not withhold it. */
  keptAfterDeletion: z.boolean().optional(),
  policy,
  linkKey: symmetricKey,
  /** Whether people with the link may reply. Absent for a link of a release up to 0.7.0, which stays read-only. */
  guestReplies: z.boolean().optional(),
  /** Each circle's epoch number when it was added to the audience. */
  epochs: z.record(circleId, count),
  /** People who may read the share as members of its circles, although they joined after it was made. */
  lateMembers: z.array(did).optional(),
  /** It holds text from another member's post, so it reaches only the members who have that post. See `copy-limits.ts`. */
  holdsCopy: z.boolean().optional(),
  /** When the quoted post expires, and the quote with it. */
  quoteExpires: time.optional(),
  project: projectLink.optional(),
  rule: consentRule,
  stakeholders: z.array(stakeholder),
  mentions: z.array(actorId),
  /** The policy that the stakeholders were asked about. `policy` is always within it. */
  askedPolicy: policy,
})
export type StoredShare = z.output<typeof storedShare>
