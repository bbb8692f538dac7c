/** Finds recovery phrases by their word list. */

import { wordlist } from '@scure/bip39/wordlists/english.js'
import type { Span } from './spans.ts'

export const commonWords: ReadonlySet<string> = new Set(wordlist)
const PHRASE_WORDS = 12
/** A phrase needs this many different words besides function words. That rules out a repeated sentence or a table column. */
const DISTINCT_WORDS = 8
/** The word list's function words, which are common in prose. A random phrase hardly ever has more than two. */
const functionWords = new Set(
  `about above again all also always another any because before below between can during either have into just more much must
  need now off often once only other over same such that then there they this under until upon very want what when where will you`.split(
    /\s+/,
  ),
)
const betweenWords = /^[\s\d.,:;)|"'`*-]{1,16}$/

/** Wallets' seed phrases and VIVIM's recovery phrase. Their word list lacks "the", "a" and "of", so prose seldom matches. */
export function findPhrases(text: string): Span[] {
  const spans: Span[] = []
  let [start, end, words] = [0, 0, 0]
  const close = (): void => {
    const all =
      (words >= PHRASE_WORDS &&
        text
          .slice(start, end)
          .toLowerCase()
          .match(/[a-z]+/g)) ||
      []
    if (new Set(all.filter((word) => !functionWords.has(word))).size >= DISTINCT_WORDS) spans.push({ kind: 'secret', start, end })
    words = 0
  }
  for (const { 0: word, index } of text.matchAll(/\b[a-z]{3,8}\b/gi)) {
    if (!commonWords.has(word.toLowerCase())) continue
    if (index - end > 16 || !betweenWords.test(text.slice(end, index))) close()
    if (words++ === 0) start = index
    end = index + word.length
  }
  close()
  return spans
}
