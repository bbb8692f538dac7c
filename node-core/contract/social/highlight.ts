/** A post's highlight: the passage for which it was shared. It is always derived from a range of the shared units. Pure. */

import { breakWithin, outsideSpans, sliceMarkdown, sliceTable } from '../../text/markdown-slice.ts'
import { quotableText } from '../../text/passages.ts'
import { plainLine } from '../../text/strip-markdown.ts'
import { isSummaryUnit } from '../../text/tools/shared-summary.ts'
import { withoutMarkers } from '../library/inline-markers.ts'
import { subjectOf } from '../library/title.ts'
import { defaultRange } from './default-highlight.ts'
import { type Highlight, type HighlightRange, highlightLimits, type PostContent, type PostUnit } from './post.ts'
import { isPrompt, isSaid } from './turns.ts'

/** The rest of the limit is for fences, a table's head and the marks that a cut divides. */
const PASSAGE_CHARACTERS = 700
/** A shorter question, such as “Can you help?”, needs the sentences before it. */
const SHORTEST_QUESTION = 50
const verbatimKinds: readonly PostUnit['kind'][] = ['code', 'html', 'tool-call', 'tool-result', 'unknown']

const rule = /^\s*[-*_]{3,}$/
const greeting = /^(?:hey|hi|hello|hola|hallo)(?: \p{L}+)?[,.!]+\s+(?=\S)/iu

export const withoutGreeting = (line: string): string => line.replace(greeting, '')

function fenced(code: string, language = ''): string {
  const fence = '`'.repeat(Math.max(3, ...[...code.matchAll(/`+/g)].map(([run]) => run.length + 1)))
  return `${fence}${/^[\w+#-]{0,20}/.exec(language)?.[0]}\n${code.trimEnd()}\n${fence}`
}

function markdownOf(unit: PostUnit, text: string, start: number, end: number, isCut: boolean): string {
  const isCode = verbatimKinds.includes(unit.kind) || (unit.kind === 'artifact' && unit.language && unit.language !== 'markdown')
  const whole = unit.kind === 'table' ? sliceTable(text, start, end) : unit.kind === 'math' ? text.trim() : undefined
  if (whole && whole.length <= end - start + highlightLimits.text - PASSAGE_CHARACTERS) return whole
  if (whole || isCode) return fenced(text.slice(start, end) + (isCut ? '\n…' : ''), unit.language)
  const piece = sliceMarkdown(text, outsideSpans(text, start, 'start'), outsideSpans(text, end, 'end'))
  if (isCut && piece.endsWith('\n```')) return `${piece.slice(0, -3)}…\n\`\`\``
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

/** The prompt that the unit at `index` answers, as one line. A prompt such as “continue” stands for the one before it. */
function questionAt(units: readonly PostUnit[], index: number): string | undefined {
  if (units[index]?.role === 'user') return undefined
  let prompt = ''
  for (const unit of units.slice(0, index).reverse()) {
    if (unit.role !== 'user' || unit.step) continue
    if (!verbatimKinds.includes(unit.kind)) prompt = `${unit.text.slice(0, 1000)}\n${prompt}`.slice(0, 2000)
    if (!isPrompt(unit) && unit !== units[0]) continue
    const subject = subjectOf(prompt)
    if (subject) return lineOf(prompt, subject)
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
    const text = quotableText(unit)
    const start = offset === 0 ? range.start : 0
    const wanted = text.slice(start, index === range.lastUnit ? range.end : undefined).trimEnd()
    const room = PASSAGE_CHARACTERS - found.text.length
    // A card has one speaker, so that nobody's words pass for the other's.
    if (unit.role !== first.role || room < Math.min(wanted.length, 60)) break
    if (!wanted || rule.test(wanted)) continue
    const end = start + breakWithin(wanted, room)
    const isCut = end < start + wanted.length
    const piece = markdownOf(unit, text, start, end, isCut || (index === range.lastUnit && text.slice(end).trim() !== ''))
    Object.assign(found, {
      lastUnit: index,
      end,
      text: `${found.text}\n\n${withoutMarkers(piece)}`.replaceAll('\ufffc', '').trim(),
    })
    if (isCut) break
  }
  if (!found.text) return undefined
  // A summary stands before the session's first prompt.
  const answer = isSummaryUnit(first) ? units.findIndex((unit) => unit.role === 'assistant' && isSaid(unit)) : range.unit
  const question = questionAt(units, answer)
  return {
    ...found,
    text: found.text.slice(0, highlightLimits.text).toWellFormed(),
    ...(question && { question }),
    ...(first.role === 'user' && { prompt: true }),
  }
}

/** The highlight that the author chose, or else the default. */
export function highlightIn(content: PostContent, chosen?: HighlightRange): Highlight | undefined {
  const found = chosen && highlightAt(content.units, chosen)
  if (found) return { ...found, chosen: true }
  const range = defaultRange(content)
  return range && highlightAt(content.units, range)
}

/** The range of a highlight that its author chose. A default is not stored in a package, because it follows from the content. */
export function chosenRange(highlight: Highlight | undefined): HighlightRange | undefined {
  if (!highlight?.chosen) return undefined
  const { unit, start, lastUnit, end } = highlight
  return { unit, start, lastUnit, end }
}

/** A range's text as it is written, by which a share's `highlight` names it. */
export const textIn = (units: readonly PostUnit[], { unit, start, lastUnit, end }: HighlightRange): string =>
  units
    .slice(unit, lastUnit + 1)
    .map((one, offset) => quotableText(one).slice(offset === 0 ? start : 0, unit + offset === lastUnit ? end : undefined))
    .join('\n\n')
