/** Merges a share that both the backup and the replaced store hold, for `restore --merge`. Pure. */
import { unitedSource } from './merge-choices.ts'
import { mergePolicies, mergeRules } from './policy.ts'
import type { StoredShare } from './share-record.ts'

/** The content that the author confirmed last, with whatever it hides and leaves out. */
function latestContent(restored: StoredShare, later: StoredShare): Pick<StoredShare, 'snapshot' | 'unapplied'> {
  const [own, other] = [restored.snapshot, later.snapshot]
  const kept = { snapshot: own, unapplied: restored.unapplied }
  if (!own || !other || other.time < own.time || (later.draft && !restored.draft)) return kept
  if (other.time > own.time) return { snapshot: other, unapplied: later.unapplied }
  // A choice that changes no content, such as a word that only a later turn holds, keeps the time.
  const source = unitedSource(own.source, { ...other, texts: [], selects: false })
  return { snapshot: { ...own, source }, unapplied: later.unapplied ?? restored.unapplied }
}

/** Only those whom both versions allow keep their access. The link's key and the circles' epochs stay those of the backup. */
export function withLaterRestrictions(restored: StoredShare, later: StoredShare): StoredShare {
  const policy = mergePolicies(restored.policy, later.policy)
  return {
    ...restored,
    ...latestContent(restored, later),
    // Another key means that the link was turned off in between.
    policy: { ...policy, link: policy.link && later.linkKey === restored.linkKey },
    guestReplies: restored.guestReplies && later.guestReplies,
    rule: mergeRules(restored.rule, later.rule),
    stakeholders: [...new Map([...restored.stakeholders, ...later.stakeholders].map((one) => [one.id, one])).values()],
  }
}
