/** Compares a share's units with those that its conversation would give now. */
import { diffArrays } from 'diff'
import { MAX_PHRASE_LENGTH } from '../../../contract/api/social/shares.ts'
import { type PostUnit, postUnit } from '../../../contract/social/post.ts'

/** Beyond this many differing units, everything after the first difference counts as replaced. */
export const MAX_EDIT_LENGTH = 500

export interface Difference {
  added: PostUnit[]
  removed: PostUnit[]
  /** Whether all that was shared stays as it is, and anything new comes after it. */
  isExtension: boolean
}

const unitKeys = postUnit.keyof().options
export const isSame = (a: PostUnit, b: PostUnit | undefined): boolean => !!b && unitKeys.every((key) => a[key] === b[key])
/** An answer that was captured while it was written, or a block that gained its closing blank line. */
const isContinuedBy = (a: PostUnit, b: PostUnit | undefined): boolean =>
  a.role === b?.role && a.kind === b.kind && a.attachment === b.attachment && b.text.startsWith(a.text)

/** The second form stands where code allows no brackets. */
export const STAND_IN = /\[redacted[^\]]*\]|[Rr]edacted(?:_[a-z]+){1,2}(?:_\d+)?/
/** A longer text in the place of a stand-in counts as a rewrite. */
const MAX_HIDDEN_LENGTH = 200
const MAX_WORD_EDITS = 2000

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

const hasWord = /[\p{L}\p{N}]/u
const token = new RegExp(`${STAND_IN.source}|[\\p{L}\\p{N}]+|[^]`, 'gu')

interface Change {
  before: string
  after: string
}

/** The tokens between what both lists start and end with. */
function trimmed(before: readonly string[], after: readonly string[]): Change {
  const most = Math.min(before.length, after.length)
  let [head, tail] = [0, 0]
  while (head < most && before[head] === after[head]) head++
  while (head + tail < most && before.at(-1 - tail) === after.at(-1 - tail)) tail++
  const middle = (tokens: readonly string[]): string => tokens.slice(head, tokens.length - tail).join('')
  return { before: middle(before), after: middle(after) }
}

/**
 * Where two texts differ. Undefined if they differ too much. A change ends only at a word that both texts have, not at
 * punctuation: the full stop after a stand-in could also match one inside the hidden text.
 */
function changesBetween(before: string, after: string): Change[] | undefined {
  const pieces = diffArrays(before.match(token) ?? [], after.match(token) ?? [], { maxEditLength: MAX_WORD_EDITS })
  if (!pieces) return undefined
  const changes: Change[] = []
  const [old, fresh]: [string[], string[]] = [[], []]
  for (const { added, removed, value } of pieces)
    for (const one of value) {
      if (!added) old.push(one)
      if (!removed) fresh.push(one)
      if (added || removed || !hasWord.test(one)) continue
      changes.push(trimmed(old.splice(0), fresh.splice(0)))
    }
  return [...changes, trimmed(old, fresh)].filter((change) => change.before !== change.after)
}

const inPlaceOfStandIns = (changes: readonly Change[] = []): string[] =>
  changes.flatMap(({ before, after }) => {
    const standIns = before.split(STAND_IN).length - 1
    return standIns > 0 && after.length <= Math.min(standIns * MAX_HIDDEN_LENGTH, MAX_PHRASE_LENGTH) ? after : []
  })

/** Like `behindStandIns` for two texts, of which `shown` may also hide something that `hidden` shows. */
function besideStandIns(hidden: string, shown: string): string[] | undefined {
  const changes = changesBetween(hidden, shown)
  const hasNoWords = (text: string): boolean => phrasesIn([text]).length === 0
  const isByRedaction = ({ before, after }: Change): boolean =>
    hasNoWords(after) || (STAND_IN.test(before) && (hasNoWords(before) || STAND_IN.test(after)))
  return changes?.every(isByRedaction) ? inPlaceOfStandIns(changes) : undefined
}

const phrasesIn = (texts: readonly string[]): string[] =>
  texts.flatMap((text) => text.split(STAND_IN).map((piece) => piece.trim())).filter((text) => hasWord.test(text))

/** The texts that were hidden in a shared unit, and would now show there. */
export function revealedBy({ added, removed }: Difference): string[] {
  const inUnit = (old: PostUnit): string[] => {
    const firstOf = (behind: (unit: PostUnit) => string[] | undefined) => added.values().map(behind).find(Boolean)
    // Comparing by words is slow, so only a unit that starts or ends in the same way is tried.
    const isAlike = ({ role, kind, text }: PostUnit): boolean =>
      role === old.role &&
      kind === old.kind &&
      (added.length === 1 || text.slice(0, 8) === old.text.slice(0, 8) || text.slice(-8) === old.text.slice(-8))
    return (
      firstOf((unit) => behindStandIns(old, unit)) ??
      firstOf((unit) => (isAlike(unit) ? besideStandIns(old.text, unit.text) : undefined)) ??
      []
    )
  }
  return phrasesIn(removed.filter(({ text }) => STAND_IN.test(text)).flatMap(inUnit))
}

/** The phrases that `hidden` redacts and `shown` does not, for two texts that are known to have the same source. */
export const revealedIn = (hidden = '', shown = ''): string[] =>
  hidden !== shown && STAND_IN.test(hidden) ? phrasesIn(inPlaceOfStandIns(changesBetween(hidden, shown))) : []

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
