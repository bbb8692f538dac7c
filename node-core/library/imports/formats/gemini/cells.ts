/** Cells of the HTML form of Gemini's activity log. */
import { Parser } from 'htmlparser2'
import { attempt } from '../../../../contract/attempt.ts'
import { baseName } from '../detect.ts'
import { parseActivityTime } from './times.ts'

/** A log entry. Line breaks separate its title, optional attachment list, timestamp and response. */
export interface Cell {
  /** The text of the header: the product's name. */
  header: string
  /** The title's lines, as text. */
  title: string
  /** Unix milliseconds, or undefined if unparseable. */
  time: number | undefined
  /** An unrecognized time zone name. If set, the time was parsed as UTC. */
  zone: string | undefined
  /** The time with its zone ignored. */
  wallClock: number | undefined
  /** HTML after the response, with the link to the chat. */
  details: string
  /** Response HTML, possibly with stray closing tags. Empty if there is no response. */
  answer: string
  /** Names of prompt attachments and response images in the log's folder. */
  attached: string[]
  pictures: string[]
}

const lineBreak = /<br\s*\/?>/gi

/** Parses the content of an `outer-cell` element in linear time. Returns undefined if it has none. */
export function readCell(html: string, parseTime = parseActivityTime): Cell | undefined {
  const [header = '', body, ...details] = contentCells(html)
  if (body === undefined) return undefined
  const lines: string[] = []
  let from = 0
  let when: ReturnType<typeof parseActivityTime>
  for (const { index, 0: mark } of body.matchAll(lineBreak)) {
    const line = body.slice(from, index)
    from = index + mark.length
    when = lines.length > 0 && line.length < 120 ? parseTime(scan(line).text) : undefined
    if (when !== undefined) break
    lines.push(line)
  }
  // Only the timestamp separates the prompt from the response.
  const answer = when === undefined ? '' : body.slice(from)
  if (when === undefined) lines.push(body.slice(from))

  const scanned = lines.map(scan)
  const firstFile = scanned.findIndex(({ links }) => links.length > 0)
  const title = (firstFile < 0 ? scanned : scanned.slice(0, Math.max(1, firstFile))).map(({ text }) => text)
  // Drop the “Attached 1 file.” line above the file list.
  const note = title.at(-1) ?? ''
  if (firstFile > 0 && title.length > 1 && /\d/.test(note) && note.length < 60) title.pop()
  const shown = scan(answer)
  return {
    header: scan(header).text,
    title: title.join('\n'),
    time: when?.time,
    zone: when?.zone,
    wallClock: when?.wallClock,
    details: details.join(''),
    answer: shown.text.trim() === '' ? '' : answer,
    attached: [...new Set(scanned.flatMap(({ links }) => links))],
    pictures: shown.pictures,
  }
}

/** Splits a cell at its `content-cell` elements. Uses `indexOf` to avoid regex backtracking on malicious input. */
function contentCells(cell: string): string[] {
  const parts: string[] = []
  let from = 0
  for (let at = cell.indexOf('content-cell'); at >= 0; at = cell.indexOf('content-cell', at + 1)) {
    const near = Math.max(from, at - 400)
    const tag = near + cell.slice(near, at).lastIndexOf('<')
    const end = cell.indexOf('>', at)
    if (end < 0) break
    if (tag < near || !cell.startsWith('<div', tag) || cell.slice(tag, at).includes('>')) continue
    parts.push(cell.slice(from, tag))
    from = end + 1
  }
  parts.push(cell.slice(from))
  return parts
}

/** Extracts text, local links and local images from an HTML fragment. */
function scan(html: string): { text: string; links: string[]; pictures: string[] } {
  if (!html.includes('<') && !html.includes('&')) return { text: html, links: [], pictures: [] }
  const pieces: string[] = []
  const links: string[] = []
  const pictures: string[] = []
  const parser = new Parser({
    ontext: (piece) => void pieces.push(piece),
    onopentag: (name, { href, src }) => {
      if (name === 'a' && href && isLocal(href)) links.push(fileOf(href))
      if (name === 'img' && src && isLocal(src)) pictures.push(fileOf(src))
    },
  })
  parser.end(html)
  return { text: pieces.join(''), links: [...new Set([...links, ...pictures])], pictures: [...new Set(pictures)] }
}

const isLocal = (url: string) =>
  !/^[a-z][a-z\d+.-]{0,20}:/i.test(url) && !url.startsWith('//') && !url.startsWith('#') && url.includes('.')

function fileOf(url: string): string {
  return baseName(attempt(() => decodeURIComponent(url)) ?? url)
}
