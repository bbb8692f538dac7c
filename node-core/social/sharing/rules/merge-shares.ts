/** Merges two versions of a share that two computers wrote without knowing of each other. Pure. */
import { isDeepStrictEqual } from 'node:util'
import type { Conflict, TrackingRule } from '../../../base/records/index.ts'
import { selectionKeys, textKeys } from './merge-choices.ts'
import { mergePolicies, mergeRules } from './policy.ts'
import type { Snapshot, StoredShare, Unapplied } from './share-record.ts'

/** The choices that decide which parts of a conversation are shared. */
const selectionOf = ({ source, selection }: Snapshot): unknown => ({
  hash: selection.hash,
  ...Object.fromEntries(selectionKeys.map((key) => [key, source[key]])),
})

/** The losing version's restrictions that still have to be applied. None if that version did not change the content. */
function unappliedOf(loser: StoredShare, winner: StoredShare, side: 'older' | 'newer', { changedBy }: Conflict): Unapplied[] {
  const [lost, won] = [loser.snapshot, winner.snapshot]
  const mayHaveChanged = (field: string): boolean => changedBy(field) !== (side === 'older' ? 'newer' : 'older')
  if (!lost || !won || !mayHaveChanged('content')) return []
  if (lost.digest === won.digest && isDeepStrictEqual(lost.source, won.source)) return []
  // Text that was written in a draft was never confirmed.
  const texts = loser.draft === winner.draft ? textKeys.filter((field) => changedBy(field) === side) : []
  const selects = mayHaveChanged('selection') && !isDeepStrictEqual(selectionOf(lost), selectionOf(won))
  const { source, content, truncated } = lost
  return [{ source, content, truncated, package: lost.package, texts, selects }]
}

export const shareRule: TrackingRule<StoredShare> = {
  fields: ({ snapshot }) => ({
    content: snapshot && [snapshot.digest, snapshot.source],
    selection: snapshot && selectionOf(snapshot),
    ...Object.fromEntries(textKeys.map((field) => [field, snapshot?.source[field]])),
  }),
  combine(older, newer, conflict) {
    // Content that was edited in a draft was never confirmed, so it must not replace what another device sent.
    const olderWins = older.draft === newer.draft ? (older.snapshot?.time ?? 0) > (newer.snapshot?.time ?? 0) : newer.draft
    const [winner, loser] = olderWins ? [older, newer] : [newer, older]
    const snapshot = older.snapshot && newer.snapshot && winner.snapshot
    const all = [
      ...(older.unapplied ?? []),
      ...(newer.unapplied ?? []),
      ...unappliedOf(loser, winner, olderWins ? 'newer' : 'older', conflict),
    ]
    const unapplied = all.filter((one, at) => all.findIndex((other) => isDeepStrictEqual(one, other)) === at)
    const epochs = { ...older.epochs }
    for (const [circle, number] of Object.entries(newer.epochs)) epochs[circle] = Math.min(number, epochs[circle] ?? number)
    return {
      ...winner,
      snapshot,
      unapplied: snapshot && unapplied.length > 0 ? unapplied : undefined,
      revokedTitle: older.revokedTitle ?? newer.revokedTitle,
      revokedFrom: older.revokedFrom ?? newer.revokedFrom,
      policy: mergePolicies(older.policy, newer.policy),
      guestReplies: older.guestReplies && newer.guestReplies,
      epochs,
      holdsCopy: older.holdsCopy || newer.holdsCopy,
      rule: mergeRules(older.rule, newer.rule),
      stakeholders: [...new Map([...older.stakeholders, ...newer.stakeholders].map((one) => [one.id, one])).values()],
    }
  },
}
