/** Picks the sentences that say the most from a prompt or an answer. It only selects and cuts, and adds no words. Pure. */

import { subjectOf } from '../../contract/library/title.ts'
import { aside, intention, substanceOf } from '../../text/substance.ts'

/** Longer texts are read only this far. */
const READ_CHARACTERS = 12_000
/** A gist takes further sentences until it is this long. */
const ENOUGH = 130
export const LINE_CHARACTERS = 220

/** One line of at most `length` characters. It is cut between words, so that no token is left in part. */
export function oneLine(text: string, length = LINE_CHARACTERS): string {
  const line = text
    .slice(0, READ_CHARACTERS)
    .replace(/[\p{Cc}\u202a-\u202e\u2066-\u2069\s]+/gu, ' ')
    .trim()
  if (line.length <= length) return line.toWellFormed()
  const start = line.slice(0, length)
  // Scripts without spaces are cut at any character that is not part of a token.
  const end = start.search(/[ \P{ASCII}][!-~]*$/u)
  return `${start.slice(0, Math.max(0, end)).replace(/[,;:]$/, '')}…`.toWellFormed()
}

interface Piece {
  text: string
  /** A heading or a lead-in: it means little without what follows. */
  isLabel: boolean
}

const path = /(?<![\w:/.~-])[\w.~-]*(?:\/[\w.@-]+)+\/([\w-]+\.\w+)/g
const plain = (markdown: string): string =>
  markdown
    .replace(/!?\[([^\]\n]{1,300})\]\([^)\n]{1,1000}\)/g, '$1')
    .replace(/\*\*|`|[✅✓✔🎉]/gu, '')
    .replace(path, '$1')
    .trim()

function* piecesOf(text: string): Generator<Piece> {
  const lines = text.slice(0, READ_CHARACTERS).split('\n')
  let isFenced = false
  for (const [at, written] of lines.entries()) {
    const line = written.trim()
    if (/^(?:```|~~~)/.test(line)) isFenced = !isFenced
    // A quotation is someone else's words.
    if (isFenced || /^(?:```|~~~|>)/.test(line) || !/\p{L}/u.test(line) || line.includes('───')) continue
    if (line.startsWith('|')) {
      const cells = line.split('|').map(plain)
      const isHead = /^[\s|:-]+$/.test(lines[at + 1] ?? 'last')
      if (!isHead) yield { text: cells.filter((cell) => /\p{L}/u.test(cell)).join(' – '), isLabel: false }
      continue
    }
    const bare = line.replace(/^(?:#+ +)?(?:\*\*)?(?:[-*+•] +|\d+[.)] +)?/, (mark) => (mark.includes('**') ? '**' : ''))
    const isHeading = line.startsWith('#') || /^\*\*[^*]+\*\*(?: \([^)]*\))?:?$/.test(bare)
    for (const sentence of plain(bare).split(/(?<=[.!?])(?<!\b(?:e\.g|i\.e|vs)\.) +(?=[^a-z])|(?<=[。！？])/))
      yield { text: sentence, isLabel: isHeading || /[:：]$/.test(sentence) }
  }
}

const remedy = /^(?:the )?(?:solution|fix(?:es)?)(?: applied)?(?::|$)/i
const leadIn = /^here(?:['’]s| is| are)\b/i

function joined(pieces: readonly Piece[], length: number): string {
  let line = ''
  for (const [at, { text, isLabel }] of pieces.entries()) {
    if (isLabel && line.endsWith(':') && pieces[at + 1]?.isLabel) continue
    if (line.length >= (ENOUGH * length) / LINE_CHARACTERS && !line.endsWith(':')) break
    const next = isLabel ? `${text.replace(/[:：]$/, '')}:` : text
    line += line === '' ? next : `${/[.!:。]$/.test(line) ? '' : ';'} ${next}`
  }
  return oneLine(line.replace(/:$/, ''), length)
}

const saysSomething = ({ text, isLabel }: Piece): boolean =>
  substanceOf(text) >= (isLabel ? 1 : 2) && !/[?？]$/.test(text) && !(isLabel && leadIn.test(text) && substanceOf(text) < 3)

/** The sentences in which an answer reports its result. Empty if it only says that the work is done. */
export function gistOf(answer: string): string {
  const pieces = [...piecesOf(answer)].map((piece) => ({ ...piece, text: piece.text.replace(/^summary: +/i, '') }))
  const isKept = (piece: Piece): boolean => saysSomething(piece) && !intention.test(piece.text)
  const opening = pieces.findIndex((piece) => saysSomething(piece) && !piece.isLabel)
  const fix = pieces.findIndex(({ text }) => remedy.test(text))
  // A report that opens with the problem tells the change further down.
  const opensWithProblem = pieces
    .slice(0, opening + 1)
    .some(({ text }) => /^(?:the )?(?:problem|bug|issue|root cause)(?::|$)/i.test(text))
  const kept = pieces.slice(opensWithProblem ? Math.max(0, fix) : 0).filter(isKept)
  const telling = kept.filter(({ text }) => !aside.test(text))
  return joined(telling.length > 0 ? telling : kept, LINE_CHARACTERS)
}

/** The main sentences of an agent's remark between its steps. Here an intention counts, because the step that follows carries it out. */
export const remarkOf = (text: string): string => joined([...piecesOf(text)].filter(saysSomething), 1.5 * LINE_CHARACTERS)

/** The sentences that state a prompt's request. */
export function requestOf(prompt: string): string {
  const start = prompt.slice(0, READ_CHARACTERS)
  const subject = subjectOf(start) ?? ''
  const isHeading = subject !== '' && start.split('\n').some((line) => line.startsWith('#') && line.includes(subject))
  return oneLine(isHeading ? subject : start.slice(Math.max(0, start.indexOf(subject))))
}
