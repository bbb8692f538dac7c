/** Fits stand-ins into the Markdown around them, so that links, formulas and inline code stay what they were. */
import { linksIn } from '../../text/links.ts'
import { codeBlocksIn } from '../../text/markdown-fences.ts'
import { spansIn } from '../../text/markdown-spans.ts'
import { countUpTo, type Range } from './detect/decode.ts'
import { coveredBy, matchesOf, type Span } from './detect/spans.ts'
import type { Field } from './field.ts'
import type { Replacement } from './replace.ts'
import { asIdentifier, standsForName } from './stand-ins.ts'

type Hidden = Replacement & Pick<Span, 'kind'>
/** The marks that open or close something, with the range of the whole. */
type Delimiter = Range & { whole: Range }

const link = /\[(?:[^[\]\n]|\[[^[\]\n]{0,200}\]){0,1000}\]\(((?:[^\s()]|\([^\s()]{0,200}\)){1,2000})(?: "[^"\n]{0,300}")?\)/dg

/** The Markdown structure of a field's text. Positions are those of the share's whole text. */
function structureOf(source: string, offset: number) {
  const placed = (start: number, end: number): Range => ({ start: offset + start, end: offset + end })
  const delimiters: Delimiter[] = []
  const addDelimiters = (whole: Range, ...marks: Range[]): number => delimiters.push(...marks.map((mark) => ({ ...mark, whole })))
  const spans = spansIn(source).map(({ kind, start, end }) => {
    const { length } = /^(?:`+|\$+|\\[([])/.exec(source.slice(start, end))?.[0] ?? ''
    if (length > 0) addDelimiters(placed(start, end), placed(start, start + length), placed(end - length, end))
    return { kind, ...placed(start, end) }
  })
  const isInBlock = coveredBy(
    codeBlocksIn(source).blocks.map(({ open, close }) => placed(open.start, close?.end ?? source.length)),
  )
  const isInSpan = coveredBy(spans)
  const destinations = matchesOf(source, link).flatMap(({ 0: found, index, indices }) => {
    const [[start = 0, end = 0] = [], last] = [indices?.[1], index + found.length]
    const whole = placed(index, last)
    if (isInBlock(whole) || isInSpan(whole)) return []
    addDelimiters(whole, placed(index, index + 1), placed(start - 2, start), placed(last - 1, last))
    return placed(start, end)
  })
  const startsIn = (ranges: readonly Range[]) => {
    const isCovered = coveredBy(ranges)
    return ({ start }: Range): boolean => isCovered({ start, end: start + 1 })
  }
  return {
    delimiters: delimiters.sort((a, b) => a.start - b.start),
    isInBlock,
    isInCode: startsIn(spans.filter(({ kind }) => kind === 'code')),
    isInFormula: startsIn(spans.filter(({ kind }) => kind !== 'code')),
    isInDestination: startsIn(destinations),
    isInAddress: startsIn(linksIn(source).map(({ start, end }) => placed(start, end))),
  }
}
type Structure = ReturnType<typeof structureOf>

/** Whether a login stands among words, where its stand-in `user` would read as one of them. A file's owner in a listing does not. */
function isLoginInProse(text: string, { kind, start, end }: Hidden): boolean {
  const before = text.slice(Math.max(0, start - 40), start)
  if (kind !== 'user' || /[rwx-]{9}\S? +\d+ +(?:\S+ +)?$/.test(before)) return false
  return (
    /(?:[\s\0][("'*]{0,2}|\P{ASCII})$/u.test(before) &&
    /^(?:'s)?[.,:;!?)"'*]{0,3}(?:[\s\0]|\P{ASCII}|$)/u.test(text.slice(end, end + 6))
  )
}

function standInAt(text: string, span: Hidden, structure: Structure): string {
  const { start, end } = span
  const isName = standsForName(span)
  if (structure.isInCode(span))
    return isName && /[\w.(]/.test(text.charAt(start - 1) + text.charAt(end)) ? asIdentifier(text, span) : span.text
  // In TeX, a bracket after `\\` starts an argument, and `^` takes only one character.
  if (structure.isInFormula(span)) return /[\\^_]/.test(text.charAt(start - 1)) && span.text ? `{${span.text}}` : span.text
  // A space ends an address.
  if (structure.isInDestination(span) || (isName && structure.isInAddress(span)))
    return span.text.includes(' ') ? asIdentifier(text, span) : span.text
  return isLoginInProse(text, span) ? `[redacted user ${span.text.slice('user'.length) || 1}]` : span.text
}

/** Adds the delimiters that a span hides, unless it hides all that they enclose. */
function withDelimiters(
  text: string,
  span: Hidden,
  standIn: string,
  near: Delimiter[],
  isHidden: (range: Range) => boolean,
): string {
  let [before, after] = ['', '']
  for (const { start, end, whole } of near) {
    if (end <= span.start || (whole.start >= span.start && whole.end <= span.end)) continue
    // In a secret, such a mark may be one of its characters.
    const endsLongMark = end === span.end && end - start > 1 && !isHidden({ start: whole.start, end: whole.start + 1 })
    if ((span.kind === 'secret' || span.kind === 'uncertain') && !endsLongMark) continue
    const hidden = text.slice(Math.max(start, span.start), Math.min(end, span.end))
    if (start <= span.start && end < span.end) before += hidden
    else after += hidden
  }
  return before + standIn + after
}

/** `spans` are disjoint and in order, and so is the result. */
export function keepingMarkdown<One extends Hidden>(
  text: string,
  fields: readonly Field[],
  placed: readonly (Range & { json: boolean })[],
  spans: readonly One[],
): One[] {
  const fieldStarts = placed.map(({ start }) => start)
  const isHidden = coveredBy(spans)
  return [...Map.groupBy(spans, ({ start }) => countUpTo(fieldStarts, start) - 1)].flatMap(([index, own]) => {
    const [field, place] = [fields[index], placed[index]]
    const isCode = field?.isCode || (field?.language && field.language !== 'markdown') || field?.voice === 'tool'
    if (!field || !place || place.json || isCode) return own
    const structure = structureOf(field.text, place.start)
    const starts = structure.delimiters.map(({ start }) => start)
    return own.map((span) => {
      if (span.end > place.end || structure.isInBlock(span)) return span
      const near = structure.delimiters.slice(Math.max(0, countUpTo(starts, span.start) - 1), countUpTo(starts, span.end - 1))
      return { ...span, text: withDelimiters(text, span, standInAt(text, span, structure), near, isHidden) }
    })
  })
}
