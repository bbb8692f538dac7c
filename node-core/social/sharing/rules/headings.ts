/** Places the headings that the caller gave, and keeps them from repeating what is left out or hidden. Pure. */
import type { PartHeading, ShareSource } from '../../../contract/api/social/shares.ts'
import { headingTextOf, headingUnit, isPartHeading } from '../../../contract/social/parts.ts'
import type { PostUnit } from '../../../contract/social/post.ts'
import { partFinder, sentHeading } from '../../../contract/social/share-choices.ts'
import { STAND_IN } from './compare-units.ts'
import type { Checked } from './title-end.ts'

/** Returns a function to call with the id of each shared unit, in order. It gives a part's heading at the part's first unit. */
export function headingPlacer({ headings = [], omit }: ShareSource): (unit: string) => PostUnit | undefined {
  const partOf = partFinder(headings)
  const waiting = new Map<number, PartHeading>(headings.entries())
  return (unit) => {
    const index = partOf(unit)
    const heading = waiting.get(index)
    waiting.delete(index)
    return (
      heading &&
      headingUnit(
        sentHeading(heading, omit)
          .replace(/[\s\p{Cc}]+/gu, ' ')
          .trim(),
      )
    )
  }
}

/** A stored share's units with plain headings, which are redacted and numbered again. A heading without a part is dropped. */
export const withPlainHeadings = (units: readonly PostUnit[]): PostUnit[] =>
  units.flatMap((unit, index) => {
    if (!isPartHeading(unit)) return unit
    const next = units[index + 1]
    return next && !isPartHeading(next) ? headingUnit(headingTextOf(unit)) : []
  })

const plain = (text: string): string => text.replace(/[\s*_`]+/g, '')

/**
 * Returns a function that tells whether a heading shows words that `texts` only contain in hidden form. A heading can quote a
 * piece of a hidden phrase or document, in which no rule finds anything.
 */
export function hiddenQuoteCheck(texts: readonly Checked[]): (heading: Checked) => boolean {
  let plainTexts: Checked[] | undefined
  return (heading) => {
    plainTexts ??= texts.map(({ text, redacted }) => ({ text: plain(text), redacted: plain(redacted) }))
    const [quote, pieces] = [plain(heading.text), heading.redacted.split(STAND_IN).map(plain)]
    const quoted = plainTexts.filter(({ text }) => text.includes(quote))
    return quoted.length > 0 && !quoted.some(({ redacted }) => pieces.every((piece) => redacted.includes(piece)))
  }
}
