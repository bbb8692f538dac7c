/** Decodes escaped text into what a reader sees, and maps positions back. */
import { decodeHTMLStrict } from 'entities/decode'
import { attempt } from '../../../contract/attempt.ts'

export interface Decoded {
  text: string
  /** The same span in the encoded text. It never splits an escape. */
  source<One extends Range>(span: One): One
  /** The same position in the encoded text. */
  position(at: number): number
}
export interface Range {
  start: number
  end: number
}

/** The number of `sorted` values that are at most `value`. */
export function countUpTo(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    if ((sorted[middle] ?? 0) <= value) low = middle + 1
    else high = middle
  }
  return low
}

/** `plainOf` returns at most one character, or the escape itself to leave it. */
function decode(encoded: string, ranges: readonly Range[], pattern: RegExp, plainOf: (found: string) => string): Decoded {
  const pieces: string[] = []
  /** From each decoded position on, the source is `shifts` characters further. */
  const positions: number[] = []
  const shifts: number[] = []
  let [copied, shift] = [0, 0]
  for (const { start, end } of ranges)
    for (const { 0: found, index } of encoded.slice(start, end).matchAll(pattern)) {
      const plain = plainOf(found)
      if (plain === found) continue
      pieces.push(encoded.slice(copied, start + index), plain)
      copied = start + index + found.length
      shift += found.length - plain.length
      positions.push(copied - shift)
      shifts.push(shift)
    }
  const map = (at: number): number => at + (shifts[countUpTo(positions, at) - 1] ?? 0)
  return {
    text: pieces.join('') + encoded.slice(copied),
    position: map,
    source: (span) => (positions.length === 0 ? span : { ...span, start: map(span.start), end: map(span.end) }),
  }
}

/** Turns the quotes around each string of several lines into line breaks, so that its first and last lines read like the others. */
function unquoteBlocks(text: string, ranges: readonly Range[]): string {
  const unquote = (string: string): string => (/(?<!\\)(?:\\\\)*\\n[^"]/.test(string) ? `\n${string.slice(1, -1)}\n` : string)
  let result = ''
  let copied = 0
  for (const { start, end } of ranges) {
    result += text.slice(copied, start) + text.slice(start, end).replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"/g, unquote)
    copied = end
  }
  return result + text.slice(copied)
}

/** Decodes the strings of the JSON documents at `ranges`. Keys stay beside their values, as context. */
export const decodeJson = (text: string, ranges: readonly Range[]): Decoded =>
  decode(unquoteBlocks(text, ranges), ranges, /\\(?:u.{4}|.)/g, (found) => JSON.parse(`"${found}"`))

const urlAndHtml =
  /%(?:[cdCD][\da-fA-F]|[eE][\da-fA-F]%[89abAB][\da-fA-F])%[89abAB][\da-fA-F]|%(?:25)?[0-7][\da-fA-F]|&(?:#\d{1,7}|#[xX][\da-fA-F]{1,6}|[A-Za-z][A-Za-z\d]{1,30});/
    .source
const escapes = new RegExp(
  [
    /'\\''|'"'"'|\\\r?\n|\\{1,8}(?:u[\da-fA-F]{4}|u\{[\da-fA-F]{1,4}\}|x[\da-fA-F]{2}|[nrt"'/_*.#!$@&+~`|()[\]<>-])/.source,
    urlAndHtml,
    /[\u00ad\u200b-\u200f\u2060\ufeff\u00a0\u2002-\u200a\u202f\u2010\u2011]|[^\t\n\r\P{Cc}]\[[\d;]{0,20}m/u.source,
  ].join('|'),
  'gu',
)
const pathEscapes = new RegExp(String.raw`(?<=\p{L})[\\^\x60] (?=\p{L})|\\u0[\da-fA-F]{3}|${urlAndHtml}`, 'gu')
const named: Record<string, string> = { n: '\n', r: '\r', t: '\t' }

/** A character as it looks: a special space or hyphen as the plain one, and an invisible one as nothing. */
const asSeen = (character: string): string =>
  character
    .replace(/[\u00ad\u200b-\u200f\u2060\ufeff]/, '')
    .replace(/[\u00a0\u2002-\u200a\u202f]/, ' ')
    .replace(/[\u2010\u2011]/, '-')
const hexCharacter = (digits: string): string => String.fromCharCode(Number.parseInt(digits, 16))

function unescapeAny(found: string): string {
  // A quote inside a shell string must not end the string.
  if (found[0] === "'") return '’'
  if (found[0] === '%')
    return found.length > 5 ? asSeen(attempt(() => decodeURIComponent(found)) ?? found) : hexCharacter(found.slice(-2))
  if (found[0] === '&') return asSeen(decodeHTMLStrict(found))
  if (found[0] !== '\\') return found.length === 1 ? asSeen(found) : ''
  if (found.endsWith('\n')) return ''
  const rest = found.slice(found.lastIndexOf('\\') + 1)
  return rest.length > 1 ? asSeen(hexCharacter(rest.slice(1).replace('{', ''))) : (named[rest] ?? rest)
}

/** Like `decodeEscapes` for paths, in which a backslash before a letter is a separator. */
export const decodePaths = (text: string): Decoded =>
  decode(text, [{ start: 0, end: text.length }], pathEscapes, (found) => (/^[\\`^] $/.test(found) ? ' ' : unescapeAny(found)))

/** The prefix that `cat -n`, `grep -n`, a diff and the agents' own tools put before a line of a file. */
const lineNumber = /(?<=[\n\0])(?: {0,6}L?\d{1,6}(?:[\t→]|[:|-])|[\w./-]{0,200}[./]\w{1,40}[:-]\d{1,6}[:-]|\+(?= ))/g

export const withoutLineNumbers = (text: string): Decoded => decode(text, [{ start: 0, end: text.length }], lineNumber, () => '')

/** HTML and SVG tags that do not break the text around them. */
export const inlineTag =
  /<\/?(?:a|abbr|b|bdi|code|del|em|font|i|ins|kbd|mark|s|small|span|strong|sub|sup|tspan|u|wbr)(?:\s[^<>\0]{0,500}|\/)?>|<!-- ?-->/gi

export const withoutInlineTags = (text: string): Decoded => decode(text, [{ start: 0, end: text.length }], inlineTag, () => '')

/** A letter with separate accents, or a Korean syllable in parts, as in file names from macOS. */
const decomposed = /\p{L}\p{M}{1,3}|[\u1100-\u1112][\u1161-\u11c2]{1,2}/gu

/** Decodes string, shell, Markdown, URL and HTML escapes, joins continued lines, drops invisible characters and composes accents. */
export function decodeEscapes(text: string): Decoded {
  const plain = decode(text, [{ start: 0, end: text.length }], escapes, unescapeAny)
  if (!/\p{M}|[\u1161-\u11c2]/u.test(plain.text)) return plain
  const composed = decode(plain.text, [{ start: 0, end: plain.text.length }], decomposed, (found) => {
    // An accent that has no composed form is dropped.
    const letter = found.normalize().replaceAll(/[\u0300-\u036f]/g, '')
    return letter.length === 1 ? letter : found
  })
  return {
    text: composed.text,
    source: (span) => plain.source(composed.source(span)),
    position: (at) => plain.position(composed.position(at)),
  }
}

/** Replaces Arabic, Persian and full-width digits. Positions stay the same. */
export const withAsciiDigits = (text: string): string =>
  text.replaceAll(/[\u0660-\u0669\u06f0-\u06f9\uff10-\uff19]/g, (digit) => String(digit.charCodeAt(0) % 16))
