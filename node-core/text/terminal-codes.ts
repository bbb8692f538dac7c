/** The codes with which a command colours its output or moves the cursor. */

/** A control sequence, or the choice of a character set. */
const code = String.raw`\x1b(?:\[[0-?]{0,64}[@-~]|\([0-B])`
const codeHere = new RegExp(code, 'y')
/** Also a window's title and a link's address. */
const codes = new RegExp(String.raw`${code}|\x1b\][^\x07\x1b\n]{0,2000}(?:\x07|\x1b\\)`, 'g')

export const ESCAPE = 0x1b

/** The end of the code that starts at `at`, or `at` if none does. */
export function endOfCode(text: string, at: number): number {
  codeHere.lastIndex = at
  return codeHere.test(text) ? codeHere.lastIndex : at
}

export const withoutTerminalCodes = (text: string): string => text.replace(codes, '')

/** The offset in `text` of what is at `offset` without its codes. */
export function offsetWithCodes(text: string, offset: number): number {
  let at = offset
  for (const { 0: found, index } of text.matchAll(codes)) {
    if (index > at) break
    at += found.length
  }
  return at
}
