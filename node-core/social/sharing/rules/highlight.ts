/** Finds the passage that an author chose as the highlight, and follows it through redaction and edits. Only its range is stored. */
import { diffArrays } from 'diff'
import { type SharePreview, unitsBeforeRedaction } from '../../../contract/api/social/share-preview.ts'
import { HIGHLIGHT_MISSING, type ShareSource } from '../../../contract/api/social/shares.ts'
import { VivimError } from '../../../contract/errors.ts'
import { maskSourceLinks } from '../../../contract/library/source-links.ts'
import { highlightAt, highlightIn, isWholeUnit, wholeUnit } from '../../../contract/social/highlight.ts'
import type { Highlight, HighlightRange, PostContent, PostUnit } from '../../../contract/social/post.ts'
import { resultAt } from '../../../contract/social/results.ts'
import type { SharePackage } from '../../../contract/social/share-package.ts'
import { quotableText, rangeIn } from '../../../text/passages.ts'
import { STAND_IN } from './compare-units.ts'

type Units = readonly PostUnit[]

const MAX_CHANGED_WORDS = 1000
/** What a selection may have or lack beside the source: fences, link targets, list numbers and all punctuation. */
const ignored = /^[ \t]{0,20}(?:```[\w+#-]*|\d{1,9}[.)] )|\]\([^()\s]{0,2000}\)|[^\p{L}\p{M}\p{N}]/gmu
const token = new RegExp(`${STAND_IN.source}|[\\p{sc=Latin}\\d]+|[^]`, 'gu')

/** The first place of `passage` at or after the unit `from`. It may span units. */
function find(units: Units, passage: string, from: number): HighlightRange | undefined {
  const texts = units.slice(from).map((unit) => `${maskSourceLinks(quotableText(unit)).trimEnd()}\n\n`)
  const whole = texts.join('')
  const found = rangeIn(whole, maskSourceLinks(passage), ignored)
  if (!found) return undefined
  function placeOf(position: number): [unit: number, offset: number] {
    let [index, offset] = [0, position]
    while (offset >= (texts[index]?.length ?? Infinity)) offset -= texts[index++]?.length ?? 0
    return [from + index, offset]
  }
  const closing = /[^\p{L}\p{N}]$/u.test(passage) ? /^[^\s\p{L}\p{N}\ufffc]*/u.exec(whole.slice(found[1], found[1] + 8))?.[0] : ''
  const [[unit, start], [lastUnit, last]] = [placeOf(found[0]), placeOf(found[1] - 1 + (closing?.length ?? 0))]
  return { unit, start, lastUnit, end: last + 1 }
}

/** Where a position is once words of its unit were replaced. Inside those, it moves to that `side` of the replacement. */
function movedPosition(before: PostUnit, after: PostUnit, position: number, side: 'start' | 'end'): number {
  const [old, now] = [quotableText(before), quotableText(after)]
  if (now.startsWith(old)) return position
  const changes = diffArrays(old.match(token) ?? [], now.match(token) ?? [], { maxEditLength: MAX_CHANGED_WORDS })
  let [read, written, lastKept] = [0, 0, 0]
  for (const { added, removed, value } of changes ?? []) {
    const { length } = value.join('')
    if (!added && !removed) {
      if (position < read) return side === 'start' ? lastKept : written
      if (position <= read + length) return written + position - read
      lastKept = written + length
    }
    if (!added) read += length
    if (!removed) written += length
  }
  return side === 'start' ? lastKept : now.length
}

/** `range` in `after`, as far as its units are still there and adjacent. `indexOf` gives a unit's new index. */
function moved(
  before: Units,
  after: Units,
  range: HighlightRange,
  indexOf: (unit: PostUnit, expected: number) => number | undefined,
): HighlightRange | undefined {
  let found: HighlightRange | undefined
  for (const [offset, old] of before.slice(range.unit, range.lastUnit + 1).entries()) {
    const index = indexOf(old, found ? found.lastUnit + 1 : range.unit + offset) ?? -1
    const now = after[index]
    if (!now || (found && index !== found.lastUnit + 1)) continue
    const isLast = range.unit + offset === range.lastUnit
    found = {
      ...(found ?? { unit: index, start: offset === 0 ? movedPosition(old, now, range.start, 'start') : 0 }),
      lastUnit: index,
      end: isLast ? movedPosition(old, now, range.end, 'end') : quotableText(now).length,
    }
  }
  return found
}

/** Whether `text` begins as `pattern` does, with anything in the place of its stand-ins. */
function fits(pattern: string, text: string): boolean {
  const pieces = pattern.trim().split(STAND_IN)
  let at = 0
  const isNext = (piece: string, index: number): boolean => {
    const found = text.trimStart().indexOf(piece, at)
    at = found + piece.length
    return index === 0 ? found === 0 : found >= 0
  }
  return pieces.some((piece) => /[\p{L}\p{N}]/u.test(piece)) && pieces.every(isNext)
}

/** The file or document at `index` in `before`, as a range of `after`. A document may have a later version there. */
function sameResult(before: PostContent, after: PostContent, index: number): HighlightRange | undefined {
  const identity = ({ attachments }: PostContent, { kind, name, text, attachment = -1 }: PostUnit): string =>
    JSON.stringify([kind, attachments[attachment]?.name ?? name ?? text, attachments[attachment]?.size])
  const old = before.units[index]
  const found = old ? after.units.findLastIndex((unit) => identity(after, unit) === identity(before, old)) : -1
  return found < 0 ? undefined : wholeUnit(found)
}

/** A highlight of which every word is hidden would show nothing. */
function ifVisible(units: Units, range: HighlightRange | undefined): HighlightRange | undefined {
  const pieces = (range && highlightAt(units, range))?.text.split(STAND_IN) ?? []
  return pieces.length === 1 || pieces.some((piece) => /[\p{L}\p{N}]/u.test(piece)) ? range : undefined
}

/**
 * The highlight of new content: the passage or the unit that is `given`, or else what is left of the `earlier` choice, or else the default.
 * Error: `bad-request` if the given passage is not shared.
 */
export function chooseHighlight(
  composed: Pick<SharePreview, 'content' | 'marked' | 'unitIds'>,
  given: Pick<ShareSource, 'highlight' | 'highlightUnit' | 'cardUnit'>,
  earlier?: Pick<SharePackage, 'content' | 'highlight'>,
): Highlight | undefined {
  const { content, unitIds = [] } = composed
  const { units } = content
  const written = unitsBeforeRedaction(composed)
  const passage = given.highlight?.trim()
  if (passage) {
    for (const from of new Set([Math.max(0, given.highlightUnit ? unitIds.indexOf(given.highlightUnit) : 0), 0])) {
      const asWritten = find(written, passage, from)
      const range = ifVisible(
        units,
        asWritten ? moved(written, units, asWritten, (_, index) => index) : find(units, passage, from),
      )
      if (range) return highlightIn(content, range)
    }
    throw new VivimError('bad-request', HIGHLIGHT_MISSING)
  }
  if (given.cardUnit) {
    const index = unitIds.indexOf(given.cardUnit)
    if (!resultAt(content, index)) throw new VivimError('bad-request', HIGHLIGHT_MISSING)
    return highlightIn(content, wholeUnit(index))
  }
  if (passage === '' || !earlier?.highlight) return highlightIn(content)
  if (isWholeUnit(earlier.highlight)) return highlightIn(content, sameResult(earlier.content, content, earlier.highlight.unit))
  const nearest = (old: PostUnit, expected: number): number | undefined =>
    written
      .flatMap(({ role, kind, text }, index) => (role === old.role && kind === old.kind && fits(old.text, text) ? index : []))
      .sort((a, b) => Math.abs(a - expected) - Math.abs(b - expected))[0]
  return highlightIn(content, ifVisible(units, moved(earlier.content.units, units, earlier.highlight, nearest)))
}
