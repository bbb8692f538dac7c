/** TeX as MathML, which needs no script, stylesheet or font file. */
import katex from 'katex'
import 'katex/contrib/mhchem'
import { attempt } from '../contract/attempt.ts'
import { LONGEST_FORMULA, texOptions } from '../view/markdown/tex.ts'

/** The code points of "A" and "0" in each of Unicode's mathematical alphabets. */
const alphabets: Readonly<Record<string, readonly [letter: number, digit?: number]>> = {
  'bold': [0x1d400, 0x1d7ce],
  'bold-italic': [0x1d468, 0x1d7ce],
  'script': [0x1d49c],
  'fraktur': [0x1d504],
  'double-struck': [0x1d538, 0x1d7d8],
  'sans-serif': [0x1d5a0, 0x1d7e2],
  'monospace': [0x1d670, 0x1d7f6],
}
/** Letters that Unicode encoded before those alphabets. */
const older: Readonly<Record<string, string>> = { 'script': 'ℬℰℱℋℐℒℳℛℯℊℴ', 'fraktur': 'ℭℌℑℜℨ', 'double-struck': 'ℂℍℕℙℚℝℤ' }

function styled(character: string, variant: string): string {
  const [letter, digit] = alphabets[variant] ?? []
  const code = character.charCodeAt(0)
  if (code <= 57) return digit ? String.fromCodePoint(digit + code - 48) : character
  if (!letter) return character
  const known = [...(older[variant] ?? '')].find((one) => one.normalize('NFKC') === character)
  return known ?? String.fromCodePoint(letter + (code <= 90 ? code - 65 : code - 71))
}

/** The `math` element as KaTeX writes it. Undefined if `source` is not valid TeX. */
export function plainMathml(source: string, display: boolean): string | undefined {
  if (source.length > LONGEST_FORMULA) return undefined
  const html = attempt(() => katex.renderToString(source, { ...texOptions, displayMode: display, output: 'mathml' }))
  // A content security policy would block the styles.
  return html?.slice(html.indexOf('<math'), html.lastIndexOf('</span>')).replace(/ style="[^"]*"/g, '')
}

/** The same for a browser. Chromium ignores `mathvariant`, and would show ℝ as R. */
export const mathml = (source: string, display: boolean): string | undefined =>
  plainMathml(source, display)?.replace(
    /(mathvariant="([a-z-]+)">)([A-Za-z\d]+)(?=<)/g,
    (_, tag: string, variant: string, text: string) => tag + [...text].map((one) => styled(one, variant)).join(''),
  )
