/** Prepares a formula for a Markdown file. A viewer that knows no formulas reads it as Markdown, so it must be harmless as that too. */
import { texOf } from './tex.ts'

/** The reader refuses these, and other viewers may load an address or apply a style for them. */
const activeCommand = /\\(?:href|url|includegraphics|style|class|cssId|require|mmlToken|html[A-Z])|url\s*\(/
/** The places within a tag's start, a picture, a link, an address, a definition or a formula's delimiter. TeX ignores a space there. */
const withinMarkup =
  /(?<=<)(?=[!/?A-Za-z])|(?<=!)(?=\[)|(?<=\])(?=[(:[])|(?<=\[)(?=\[)|(?<=\$)(?=\$)|(?<=:)(?=\/\/)|(?<=www)(?=\.)/gi
const blockStart = /^(?:[#>~]|\d+[.)](?:\s|$)|[-+*=_](?:[-*=_\s]|$))/

/** Undefined if the formula must be written as code. */
export function portableTex(source: string, place: 'block' | 'line' | 'cell'): string | undefined {
  const lines = texOf(source)
    .split(/[\r\n]+/)
    .map((line) => line.replace(/(?<!\\)%.*/, '').trim())
    .filter((line) => line !== '')
  // A line that begins with any other character could start a list, a heading or a code block.
  const joined = lines
    .map((line, at) => (at === 0 ? '' : place === 'block' && /^[\p{L}\\&{}(]/u.test(line) ? '\n' : ' ') + line)
    .join('')
  if (joined === '' || activeCommand.test(joined)) return undefined
  // TeX draws a backtick as this quotation mark.
  const tex = joined.replaceAll('`', '‘').replace(withinMarkup, ' ').replace(/\\$/, '\\ {}')
  if (place === 'cell')
    return tex.replace(/\\[\s\S]|\|/g, (sign) => (sign === '|' ? '\\vert ' : sign === '\\|' ? '\\Vert ' : sign)).trim()
  if (place === 'line') return tex
  const signed = tex.replace(/^([-+])\s+(?=[\w\\({])/, '$1')
  return blockStart.test(signed) ? `{}${signed}` : signed
}
