/**
 * Finds the addresses in a text. The rules are those of GitHub's Markdown, which ends an address only at a space. Here one also
 * ends at the punctuation of other languages, and where a sentence goes on in a script without spaces.
 */
import { unspaced } from './markdown-spans.ts'

export interface Link {
  start: number
  end: number
}

/** U+FDD0 to U+FDEF stand for citations and formulas while Markdown is parsed. */
const stops = String.raw`\s<>"\x60()[\]\ufdd0-\ufdef“”„‘«»‹›…—，。、；：！？（）「」『』【】《》〈〉،؛؟।\u200b\u200e\u200f\u202a-\u202e\u2066-\u2069\p{ExtPict}`

/** Brackets belong to an address only in pairs. Two asterisks end bold text. */
function runWithout(characters: string): string {
  const plain = `[^${characters}]`
  const inner = String.raw`(?:${plain}|\(${plain}{0,200}\)){0,200}`
  return String.raw`(?:(?!\*\*)${plain}|\(${inner}\)|\[${inner}\]){0,20000}`
}
const opening = String.raw`(?<![a-z\d])(?:https?://|vivim://invite/|(?<![@./_-])www\.(?=[a-z\d]))`
/** Letters of a script without spaces may start a part of an address, or be in a wiki's title. Anywhere else they start a sentence. */
const beforeUnspaced = '(?<=[/=#_+-]|/wiki/[!-~]{1,100})'
const address = new RegExp(`(${opening})${runWithout(stops + unspaced)}(?:${beforeUnspaced}${runWithout(stops)})?`, 'giu')
const TRAILING = ".,:;!?'’*~|"

/** Web addresses and invites, in their order. */
export function linksIn(text: string): Link[] {
  const links: Link[] = []
  for (const { 0: found, 1: scheme = '', index: start } of text.matchAll(address)) {
    // The code in an invite may end with an underscore, so one is left out only if it closes emphasis.
    const trailing = text[start - 1] === '_' ? `${TRAILING}_` : TRAILING
    let { length } = found
    while (trailing.includes(found.charAt(length - 1))) length--
    if (length > scheme.length) links.push({ start, end: start + length })
  }
  return links
}

/** The bare web addresses in Markdown that its parser would extend into the text after them. */
export const linksBeforeText = (markdown: string): Link[] =>
  linksIn(markdown).filter(
    ({ start, end }) =>
      !/(?:[\w<="'/]|\]\()$/.test(markdown.slice(Math.max(0, start - 2), start)) &&
      !/^vivim/i.test(markdown.slice(start, start + 5)) &&
      /^[.,:;!?'*~|)]{0,9}[^\s\p{ASCII}]/u.test(markdown.slice(end, end + 11)),
  )

/** Where an address from {@link linksIn} leads. */
export const targetOf = (address: string): string => (/^www\./i.test(address) ? `http://${address}` : address)
