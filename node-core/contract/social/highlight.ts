/** A post's highlight: the passage for which it was shared. It is always derived from a range of the shared units. Pure. */

import { breakVisible, fitTable, itemsAfter, unmasked } from '../../text/card-text.ts'
import { outsideSpans, sliceMarkdown, sliceTable } from '../../text/markdown-slice.ts'
import { quotableText } from '../../text/passages.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { isSummaryUnit } from '../../text/tools/shared-summary.ts'
import { withoutMarkers } from '../library/inline-markers.ts'
import { isSlight, subjectOf } from '../library/title.ts'
import { aboutCode, aboutFault, cardText, defaultRange, passageOf, remarkOf } from './default-highlight.ts'
import { summarizeParts } from './parts.ts'
import { type Highlight, type HighlightRange, highlightLimits, type PostContent, type PostUnit } from './post.ts'
import { escapeMarkdown } from './post-messages.ts'
import { lastResult, openingOf, paragraphIn, resultAt } from './results.ts'
import { isPrompt, isSaid, saidMessages } from './turns.ts'

/** The rest of the limit is for fences, a table's head and the marks that a cut divides. */
const PASSAGE_CHARACTERS = 700
/** A table of this many lines is fitted to the card by shortening its cells. */
const TABLE_LINES = 6
/** A shorter question, such as “Can you help?”, needs the sentences before it. */
const SHORTEST_QUESTION = 50
const verbatimKinds: readonly PostUnit['kind'][] = ['code', 'html', 'tool-call', 'tool-result', 'unknown']

const rule = /^\s*[-*_]{3,}$/
const closingFence = /\n([ \t]*)```$/
const greeting = /^(?:hey|hi|hello|hola|hallo)(?: \p{L}+)?[,.!]+\s+(?=\S)/iu

export const withoutGreeting = (line: string): string => line.replace(greeting, '')

function fenced(code: string, language = ''): string {
  const fence = '`'.repeat(Math.max(3, ...[...code.matchAll(/`+/g)].map(([run]) => run.length + 1)))
  return `${fence}${/^[\w+#-]{0,20}/.exec(language)?.[0]}\n${code.trimEnd()}\n${fence}`
}

function markdownOf(unit: PostUnit, text: string, start: number, end: number, isCut: boolean, room: number): string {
  const isCode = verbatimKinds.includes(unit.kind) || (unit.kind === 'artifact' && unit.language && unit.language !== 'markdown')
  const whole = unit.kind === 'table' ? sliceTable(text, start, end) : unit.kind === 'math' ? text.trim() : undefined
  const most = room + highlightLimits.text - PASSAGE_CHARACTERS - 2
  const fitted = whole && (unit.kind === 'table' ? fitTable(whole, most) : whole.length <= most && whole)
  if (fitted) return fitted
  if (whole || isCode) return fenced(text.slice(start, Math.min(end, start + room)) + (isCut ? '\n…' : ''), unit.language)
  const piece = sliceMarkdown(text, outsideSpans(text, start, 'start'), outsideSpans(text, end, 'end'))
  if (isCut && closingFence.test(piece)) return piece.replace(closingFence, '\n$1…$&')
  return isCut && text[end] !== '\n' && /[\p{L}\p{N},]$/u.test(piece) ? `${piece}…` : piece
}

/** A plan is named by its heading. A long prompt often gives its background first, so its line is the sentence that asks. */
function lineOf(prompt: string, subject: string): string {
  const isHeading = prompt.split('\n').some((line) => line.startsWith('#') && line.includes(subject))
  const text = isHeading ? subject : withoutGreeting(prompt.slice(prompt.indexOf(subject)))
  const [paragraph = ''] = text.split('\n', 1)
  const sentences = paragraph.length > highlightLimits.question ? paragraph.split(/(?<=[.!?؟])\s+|(?<=[。？])/) : []
  const asking = sentences.find((sentence) => sentence.length >= SHORTEST_QUESTION && /[?؟？]$/.test(sentence))
  return plainLine(asking ?? text, highlightLimits.question)
}

/**
 * The prompt that the unit at `index` answers, as one line. If that prompt is like “continue”, or `skips` matches it, the prompt
 * before it is used.
 */
function questionAt(units: readonly PostUnit[], index: number, skips?: (subject: string) => boolean): string | undefined {
  if (units[index]?.role === 'user') return undefined
  let prompt = ''
  for (const unit of units.slice(0, index).reverse()) {
    if (unit.role !== 'user' || unit.step) continue
    if (!verbatimKinds.includes(unit.kind)) prompt = `${unit.text.slice(0, 1000)}\n${prompt}`.slice(0, 2000)
    if (!isPrompt(unit) && unit !== units[0]) continue
    const subject = subjectOf(prompt)
    if (subject && !skips?.(subject)) return lineOf(prompt, subject)
    // A picture or pasted code is a question of its own, which has no line.
    if (!prompt.trim()) return undefined
    prompt = ''
  }
  return undefined
}

/** The highlight for a range, which is cut to what a card holds. Undefined if the range is out of bounds or has no text. */
export function highlightAt(units: readonly PostUnit[], range: HighlightRange): Highlight | undefined {
  const [first, last] = [units[range.unit], units[range.lastUnit]]
  if (!first || !last || range.start >= quotableText(first).length || range.end > quotableText(last).length) return undefined
  const found: Highlight = { unit: range.unit, start: range.start, lastUnit: range.unit, end: range.start, text: '' }
  for (const [offset, unit] of units.slice(range.unit, range.lastUnit + 1).entries()) {
    const index = range.unit + offset
    const text = cardText(unit)
    const start = offset === 0 ? range.start : 0
    const wanted = text.slice(start, index === range.lastUnit ? range.end : undefined).trimEnd()
    const room = PASSAGE_CHARACTERS - found.text.length
    // A card has one speaker, so that nobody's words pass for the other's.
    if (unit.role !== first.role || room < Math.min(wanted.length, 60)) break
    if (!wanted || rule.test(wanted)) continue
    const isShortTable = unit.kind === 'table' && wanted.split('\n').length <= TABLE_LINES
    const end = start + (isShortTable ? wanted.length : breakVisible(wanted, room))
    const isCut = end < start + wanted.length
    const piece = markdownOf(
      unit,
      text,
      start,
      end,
      isCut || (index === range.lastUnit && unmasked(text.slice(end)).trim() !== ''),
      room,
    )
    Object.assign(found, {
      lastUnit: index,
      end,
      text: unmasked(`${found.text}\n\n${withoutMarkers(piece)}`).trim(),
    })
    if (isCut) break
  }
  if (!found.text) return undefined
  // A summary stands before the session's first prompt.
  const answer = isSummaryUnit(first) ? units.findIndex((unit) => unit.role === 'assistant' && isSaid(unit)) : range.unit
  const question = questionAt(units, answer)
  const ending = units[found.lastUnit] ?? last
  const more = itemsAfter(ending.kind, ending.text, found.end)
  return {
    ...found,
    text: found.text.slice(0, highlightLimits.text).toWellFormed(),
    ...(question && { question }),
    ...(more > 0 && { more }),
    ...(first.role === 'user' && { prompt: true }),
  }
}

/** An empty range stands for its unit as a whole: a picture, a diagram or a document. */
export const wholeUnit = (unit: number): HighlightRange => ({ unit, start: 0, lastUnit: unit, end: 0 })
export const isWholeUnit = ({ unit, lastUnit, end }: HighlightRange): boolean => unit === lastUnit && end === 0

function startOf(units: readonly PostUnit[], indexes: readonly number[], rangeOf = passageOf): Highlight | undefined {
  const range = rangeOf(units, indexes)
  return range && highlightAt(units, range)
}

/** What the assistant says about the result at `index`: after it in the same turn, or else before it. */
function captionOf(content: PostContent, index: number): Highlight | undefined {
  const { units } = content
  const start = units.findLastIndex((unit, at) => at <= index && isPrompt(unit))
  const end = units.findIndex((unit, at) => at > index && isPrompt(unit))
  const said = saidMessages(units)
    .flat()
    .filter((at) => at > start && (end < 0 || at < end) && units[at]?.role === 'assistant')
  const isWords = (at: number): boolean => units[at]?.kind !== 'code' && !resultAt(content, at)
  const wordsOf = (side: number[]): number[] => side.slice(0, [...side.map(isWords), false].indexOf(false))
  const later = said.filter((at) => at > index)
  const [after, before] = [wordsOf(later), wordsOf(said.filter((at) => at < index).reverse()).reverse()]
  // Words between two blocks of code introduce the second.
  const sides = units[later[after.length] ?? -1]?.kind === 'code' ? [before, after] : [after, before]
  return sides.map((side) => startOf(units, side, remarkOf)).find(Boolean)
}

/** Whether two units are versions of one result. A page in a code block has no name, so its title is compared. */
function isVersionOf(content: PostContent, earlier: number, later: number): boolean {
  const [a, b] = [content.units[earlier], content.units[later]]
  if (a?.kind !== b?.kind || a?.step) return false
  if (a?.kind === 'artifact' && a.name) return a.name === b?.name
  const title = a?.kind === 'code' ? resultAt(content, earlier)?.title : undefined
  return title !== undefined && title === resultAt(content, later)?.title
}

/** Whether a prompt is only a yes, a report of a fault, or a short request for the code. */
const isCorrection = (line: string): boolean =>
  isSlight(line) || aboutFault.test(line) || (line.length < SHORTEST_QUESTION && aboutCode.test(line))

/** The highlight for a whole result. Its `text` also serves readers that cannot show the result. */
function resultHighlight(content: PostContent, index: number): Highlight | undefined {
  const [unit, found] = [content.units[index], resultAt(content, index)]
  if (!unit || !found) return undefined
  const { heading, blocks } = openingOf(
    found.kind === 'document' ? unit.text : unit.language === 'html' ? paragraphIn(unit.text) : '',
  )
  const title = heading || found.title
  // Later turns are mostly about corrections, so the words come from the turn that made the first version.
  const first = content.units.findIndex((one, at) => at === index || (one.role === unit.role && isVersionOf(content, at, index)))
  const caption = (): Highlight | undefined => captionOf(content, first) ?? captionOf(content, index)
  const passage = startOf(blocks, [...blocks.keys()]) ?? (unit.role === 'user' ? undefined : caption())
  // After the first turn, the title describes the result better than the prompt does.
  const isFirstTurn = content.units.slice(0, index).filter(isPrompt).length <= 1
  const question = isFirstTurn || !title || !passage ? questionAt(content.units, first, isCorrection) : undefined
  const text = [title && `**${escapeMarkdown(title)}**`, passage?.text].filter(Boolean).join('\n\n')
  return {
    ...wholeUnit(index),
    // Release 0.7.0 shows a copy's text only if its range is not empty.
    end: Math.min(1, unit.text.length),
    text: text.slice(0, highlightLimits.text).toWellFormed(),
    result: { kind: found.kind, ...(title && { title }) },
    ...(question && { question }),
    ...(passage?.more && { more: passage.more }),
    ...(found.kind === 'picture' && { picture: unit.attachment }),
  }
}

function defaultHighlight(content: PostContent): Highlight | undefined {
  const result = content.units.some(isSummaryUnit) ? undefined : lastResult(content)
  if (result !== undefined) return resultHighlight(content, result)
  const range = defaultRange(content)
  return range && highlightAt(content.units, range)
}

/** The highlight that the author chose, or else the default. `content` must be whole, unless `isExcerpt`. */
export function highlightIn(content: PostContent, chosen?: HighlightRange, isExcerpt = false): Highlight | undefined {
  const { units, attachments } = content
  const found = chosen && (isWholeUnit(chosen) ? resultHighlight(content, chosen.unit) : highlightAt(units, chosen))
  const highlight = found ? { ...found, chosen: true } : defaultHighlight(content)
  // A picture in no unit is one that the author added to the post. An excerpt lacks the units that would tell.
  const added = attachments.findIndex(({ kind }, index) => kind === 'image' && !units.some((unit) => unit.attachment === index))
  if (!highlight || isExcerpt) return highlight
  const parts = summarizeParts(units)
  return { ...(added >= 0 && { picture: added }), ...highlight, ...(parts && { parts }) }
}

/** The range of a highlight that its author chose. A default is not stored in a package, because it follows from the content. */
export function chosenRange(highlight: Highlight | undefined): HighlightRange | undefined {
  if (!highlight?.chosen) return undefined
  const { unit, start, lastUnit, end } = highlight
  return highlight.result ? wholeUnit(unit) : { unit, start, lastUnit, end }
}

/** A range's text as it is written, by which a share's `highlight` names it. */
export const textIn = (units: readonly PostUnit[], { unit, start, lastUnit, end }: HighlightRange): string =>
  units
    .slice(unit, lastUnit + 1)
    .map((one, offset) => quotableText(one).slice(offset === 0 ? start : 0, unit + offset === lastUnit ? end : undefined))
    .join('\n\n')
