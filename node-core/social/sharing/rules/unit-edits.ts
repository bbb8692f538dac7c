/** Follows a unit through the edits of its post, by position alone. A hash of its text would let readers test guesses at it. */
import { diffArrays } from 'diff'
import { MAX_SPLICES, type PostUnit, type UnitEdits } from '../../../contract/social/post.ts'

const isSame = (a: PostUnit, b: PostUnit): boolean => a.kind === b.kind && a.text === b.text && a.code === b.code
const isStartOf = (a: PostUnit, b: PostUnit | undefined): boolean =>
  a.kind === b?.kind && b.text.startsWith(a.text) && (a.code === undefined ? !b.code : !!b.code?.startsWith(a.code))

/** Adds the edit at `time`, from `before` to `after`. Appending text or units adds no splice. */
export function withEdit(edits: UnitEdits, time: number, before: readonly PostUnit[], after: readonly PostUnit[]): UnitEdits {
  let at = before.findIndex((unit, index) => !isStartOf(unit, after[index]))
  if (at < 0) return edits
  const splices = [...edits.splices]
  const changes = diffArrays(before.slice(at), after.slice(at), { comparator: isSame, maxEditLength: MAX_SPLICES })
  if (!changes) splices.push([time, at, before.length - at, after.length - at])
  for (const { added, removed, count } of changes ?? []) {
    if (added || removed) splices.push([time, at, removed ? count : 0, added ? count : 0])
    if (!removed) at += count
  }
  return { since: splices.at(-MAX_SPLICES - 1)?.[0] ?? edits.since, splices: splices.slice(-MAX_SPLICES) }
}

/** Where the unit that had `index` at `time` is now. Undefined if it was changed or removed, or `edits` do not go back so far. */
export function indexNow({ since, splices }: UnitEdits, time: number, index: number): number | undefined {
  if (time < since) return undefined
  let now = index
  for (const [edited, at, removed, added] of splices) {
    if (edited <= time || now < at) continue
    if (now < at + removed) return undefined
    now += added - removed
  }
  return now
}
