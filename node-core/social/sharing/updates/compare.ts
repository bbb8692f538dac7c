/** Compares a share's units with those that its conversation would give now. */
import { diffArrays } from 'diff'
import { type PostUnit, postUnit } from '../../../contract/social/post.ts'

/** Beyond this many differing units, everything after the first difference counts as replaced. */
const MAX_EDIT_LENGTH = 500

export interface Difference {
  added: PostUnit[]
  removed: PostUnit[]
  /** Whether all that was shared stays as it is, and anything new comes after it. */
  isExtension: boolean
}

const unitKeys = postUnit.keyof().options
const isSame = (a: PostUnit, b: PostUnit | undefined): boolean => !!b && unitKeys.every((key) => a[key] === b[key])
/** An answer that was captured while it was written, or a block that gained its closing blank line. */
const isContinuedBy = (a: PostUnit, b: PostUnit | undefined): boolean =>
  a.role === b?.role && a.kind === b.kind && a.attachment === b.attachment && b.text.startsWith(a.text)

export function compareUnits(before: readonly PostUnit[], after: readonly PostUnit[]): Difference {
  const different = before.findIndex((unit, at) => !isSame(unit, after[at]))
  const kept = different < 0 ? before.length : different
  const [gone, fresh] = [before.slice(kept), after.slice(kept)]
  const [last, ...others] = gone
  if (!last || (others.length === 0 && isContinuedBy(last, fresh[0]))) return { added: fresh, removed: [], isExtension: true }
  const changes = diffArrays(gone, fresh, { comparator: isSame, maxEditLength: MAX_EDIT_LENGTH })
  return {
    added: changes?.flatMap(({ added, value }) => (added ? value : [])) ?? fresh,
    removed: changes?.flatMap(({ removed, value }) => (removed ? value : [])) ?? gone,
    isExtension: false,
  }
}
