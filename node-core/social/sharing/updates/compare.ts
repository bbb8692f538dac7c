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

export const STAND_IN = /\[redacted[^\]]*\]/
/** A longer text in the place of a stand-in counts as a rewrite. */
const MAX_HIDDEN_LENGTH = 200

/** What `shown` has in place of the stand-ins of `hidden`. Undefined unless the two are otherwise the same. */
function behindStandIns(hidden: PostUnit, shown: PostUnit | undefined): string[] | undefined {
  const [first = '', ...parts] = hidden.text.split(STAND_IN)
  if (!shown || parts.length === 0 || !isSame({ ...hidden, text: shown.text }, shown) || !shown.text.startsWith(first)) return
  const found: string[] = []
  let at = first.length
  for (const [index, part] of parts.entries()) {
    const end = index === parts.length - 1 ? shown.text.length - part.length : shown.text.indexOf(part, at + 1)
    if (end <= at || end - at > MAX_HIDDEN_LENGTH || !shown.text.startsWith(part, end)) return
    found.push(shown.text.slice(at, end))
    at = end + part.length
  }
  return found
}

/** The texts that were hidden in a shared unit, and would now show there. */
export const revealedBy = ({ added, removed }: Difference): string[] =>
  removed
    .filter(({ text }) => STAND_IN.test(text))
    .flatMap(
      (old) =>
        added
          .values()
          .map((unit) => behindStandIns(old, unit))
          .find(Boolean) ?? [],
    )
    .flatMap((text) => text.split(STAND_IN).map((piece) => piece.trim()))
    .filter((text) => /[\p{L}\p{N}]/u.test(text))

export function compareUnits(before: readonly PostUnit[], after: readonly PostUnit[]): Difference {
  const different = before.findIndex((unit, at) => !isSame(unit, after[at]))
  const kept = different < 0 ? before.length : different
  const [gone, fresh] = [before.slice(kept), after.slice(kept)]
  const [last, ...others] = gone
  if (!last || (others.length === 0 && isContinuedBy(last, fresh[0]))) return { added: fresh, removed: [], isExtension: true }
  // A new turn can show that a word in an old one must be hidden. That removes nothing.
  const staysOrHidesMore = (unit: PostUnit, at: number): boolean => {
    const now = fresh[at]
    return isSame(unit, now) || (now !== undefined && behindStandIns(now, unit) !== undefined)
  }
  if (fresh.length > gone.length && gone.every(staysOrHidesMore))
    return { added: fresh.slice(gone.length), removed: [], isExtension: false }
  const changes = diffArrays(gone, fresh, { comparator: isSame, maxEditLength: MAX_EDIT_LENGTH })
  return {
    added: changes?.flatMap(({ added, value }) => (added ? value : [])) ?? fresh,
    removed: changes?.flatMap(({ removed, value }) => (removed ? value : [])) ?? gone,
    isExtension: false,
  }
}
