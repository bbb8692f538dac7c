/** Cuts Markdown so that the piece renders as it did in its place. Pure. */

/** What has no meaning in part: a link, a provider's marker, a formula, a stand-in for redacted text, or a surrogate pair. */
const indivisible =
  /\ue200[^\ue200\ue201]{0,300}\ue201|!?\[[^[\]\n]{0,200}\]\([^()\s]{0,300}\)|\[redacted[ a-z\d]{0,40}\]|\$\$[^$]{1,300}\$\$|\\\(.{1,200}?\\\)|\\\[[\s\S]{1,300}?\\\]|\$(?![\s\d])[^$\n]{1,100}\$|[\ud800-\udbff][\udc00-\udfff]/g
const NEARBY = 600

/** Moves a position that is inside something indivisible to its start or its end. */
export function outsideSpans(text: string, at: number, side: 'start' | 'end'): number {
  const from = Math.max(0, at - NEARBY)
  for (const { 0: span, index } of text.slice(from, at + NEARBY).matchAll(indivisible))
    if (from + index < at && at < from + index + span.length) return from + index + (side === 'end' ? span.length : 0)
  return at
}

/** Where to end `text` within `room` characters: after a line or a sentence if one is near, or else after a word. */
export function breakWithin(text: string, room: number): number {
  if (text.length <= room) return text.length
  const start = text.slice(0, room + 1)
  const ends = [/(?<![:：\s]|:\*\*)[ \t]*\n|(?<=[^\d\s]{2}[.!?؟]) |(?<=[。！？])./g, /\s/g].map(
    (pattern) => [...start.matchAll(pattern)].at(-1)?.index ?? 0,
  )
  return outsideSpans(text, ends.find((end) => end > room / 3) ?? room, 'start') || room
}

const lineStart = (text: string, at: number): number => (at === 0 ? 0 : text.lastIndexOf('\n', at - 1) + 1)
const isOdd = (text: string, pattern: RegExp): boolean => (text.match(pattern)?.length ?? 0) % 2 === 1

const FENCE = '\n```\n'

/** The marks that are open at a position, outermost first. */
function openMarks(text: string, at: number): string[] {
  if (isOdd(text.slice(0, at), /^[ \t]*```/gm)) return [FENCE]
  const line = text.slice(lineStart(text, at), at).replace(/```|`[^`]*`/g, '')
  const rest = text.slice(at).split('\n', 1)[0] ?? ''
  const marks = [isOdd(line, /\*\*/g) ? '**' : [], isOdd(line, /(?<!\*)\*(?=[^\s*])|(?<=[^\s*])\*(?!\*)/g) ? '*' : []]
  return [...marks, line.includes('`') ? '`' : []].flat().filter((mark) => rest.includes(mark))
}

/** The text from `start` to `end`, with its list marker and with the emphasis or code that the cuts divide. */
export function sliceMarkdown(text: string, start: number, end: number): string {
  const before = text.slice(lineStart(text, start), start)
  const from = /^[\s>#]*(?:[-*+] |\d+[.)] )?[*`]*$/.test(before) ? start - before.length : start
  const piece = text.slice(from, end).trimEnd()
  const indent = /^ */.exec(piece)?.[0].length ?? 0
  const body = indent > 0 ? piece.replace(new RegExp(`^ {1,${indent}}`, 'gm'), '') : piece
  // In a list, a closing fence without the indentation of the opening one would start another block.
  const fenceIndent = body.match(/^[ \t]*(?=```)/gm)?.at(-1) ?? ''
  const closing = openMarks(text, from + piece.length).map((mark) => (mark === FENCE ? `\n${fenceIndent}\`\`\`` : mark))
  return [...openMarks(text, from), body, ...closing.reverse()].join('').trim()
}

/** The rows of a table that the range touches, below its head. */
export function sliceTable(text: string, start: number, end: number): string {
  const head = text.split('\n', 2).join('\n')
  const rows = text.slice(Math.max(head.length, lineStart(text, start)), `${text}\n`.indexOf('\n', end - 1))
  return `${head}\n${rows.trim()}`.trim()
}
