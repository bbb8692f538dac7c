// biome-ignore-all lint/style/noNonNullAssertion: hot loops over indexes that are in bounds by construction
/** Compares two texts by their most telling words: those that a text repeats and the library seldom has. */

import { Tokenizer } from '../../../text/search/tokenize.ts'
import { TermTable } from '../segments/terms.ts'
import { commonLanguage, isStopWord, type Language, languageOf, languageOfTerm } from '../text/languages.ts'

export interface Profile {
  /** By stem, the most telling first. The squares of the weights add up to 1. */
  words: Map<string, { word: string; weight: number }>
  /** A hash of every run of {@link RUN_LENGTH} words. */
  runs: Set<number>
}
export interface Similarity {
  /** The cosine of the two profiles, adjusted by that of the vectors. */
  score: number
  /** The words that add most to it. */
  words: string[]
}
/** How rare each word is in the library. */
export type RarityOf = (words: readonly string[]) => Promise<number[]>

/** The most frequent words of a text, whose rarity is looked up, and the most telling ones, which are kept. */
const WORDS_WEIGHED = 150
const WORDS_KEPT = 40
const WORDS_SHOWN = 3
const MIN_SCORE = 0.3
/** Two texts with fewer telling words in common share a name or a phrase, not a subject. */
const MIN_SHARED = { alone: 4, withVectors: 2 }
/** The vectors' cosine adds to the score above this value, and takes from it below. So words and meaning must agree, or one be strong. */
const NEUTRAL_COSINE = 0.79
const COSINE_WEIGHT = 2.5
/** A text with fewer words, such as “Please continue”, has no subject. */
const MIN_WORDS = 10
const RUN_LENGTH = 8
/** A text repeats another if it has this part of the shorter one's runs of words. */
const COPIED_PART = 0.25

const tokenizer = new Tokenizer()
const decoder = new TextDecoder()
/** Numbers, hashes and single letters name no subject. Chinese and Japanese are indexed as pairs of characters. */
const isWord = /^(?:\p{L}[\p{L}\p{M}]{2,}\d{0,3}|\p{Lo}{2}|[cf][+#]+)$/u

/** How often the text has each word, and the hashes of its runs. */
function wordsOf(text: string): { counts: Map<string, number>; runs: Set<number> } {
  const terms = new TermTable(1024)
  const hashes: number[] = []
  tokenizer.open(text, true)
  for (let count = tokenizer.fill(); count > 0; count = tokenizer.fill())
    for (let at = 0; at < count; at++) {
      terms.intern(tokenizer.bytes, tokenizer.from[at]!, tokenizer.to[at]!, tokenizer.hash[at]!)
      hashes.push(tokenizer.hash[at]!)
    }
  const counts = new Map<string, number>()
  for (let id = 0; id < terms.count; id++)
    counts.set(decoder.decode(terms.arena.subarray(terms.starts[id], terms.starts[id + 1])), terms.uses[id]!)
  const runs = new Set<number>()
  for (let end = RUN_LENGTH; end <= hashes.length; end++) {
    let run = 0
    for (let at = end - RUN_LENGTH; at < end; at++) run = (Math.imul(run, 31) + hashes[at]!) | 0
    runs.add(run)
  }
  return { counts, runs }
}

/** The stems that earlier texts needed. */
export type Stems = Map<Language, Map<string, string>>

export async function profileOf(
  text: string,
  ofLibrary: Language | undefined,
  rarityOf: RarityOf,
  known: Stems,
): Promise<Profile> {
  const { counts, runs } = wordsOf(text)
  const language =
    (await commonLanguage((marker) => counts.get(marker) ?? 0)) ?? languageOf({ required: [], excluded: [] }, ofLibrary)
  const stemOf = known.getOrInsertComputed(language, () => new Map())
  const stems = new Map<string, { word: string; count: number }>()
  for (const [word, count] of [...counts].sort((a, b) => b[1] - a[1])) {
    // Stemming is the costly part, and the rarer words would not be weighed.
    if (stems.size === 2 * WORDS_WEIGHED) break
    if (!isWord.test(word) || isStopWord(word, language)) continue
    const stem = stemOf.getOrInsertComputed(word, () => languageOfTerm(word, language)?.stem(word) ?? word)
    const earlier = stems.get(stem)
    stems.set(stem, { word: earlier?.word ?? word, count: (earlier?.count ?? 0) + count })
  }
  const frequent = [...stems].sort((a, b) => b[1].count - a[1].count).slice(0, WORDS_WEIGHED)
  const rarities = await rarityOf(frequent.map(([, { word }]) => word))
  const telling = frequent
    .map(([stem, { word, count }], at) => ({ stem, word, weight: Math.sqrt(count) * rarities[at]! }))
    .sort((a, b) => b.weight - a.weight)
    .slice(0, WORDS_KEPT)
  const length = Math.hypot(...telling.map(({ weight }) => weight))
  return { words: new Map(telling.map(({ stem, word, weight }) => [stem, { word, weight: weight / length }])), runs }
}

/** A copy, a fork, a continuation and a share all repeat their original word for word. */
export function isCopy({ runs: one }: Profile, { runs: other }: Profile): boolean {
  const shared = one.intersection(other).size
  return shared > 0 && shared >= COPIED_PART * Math.min(one.size, other.size)
}

/** Undefined for a weak match and for a copy. */
export function similarityOf(subject: Profile, other: Profile, cosine?: number): Similarity | undefined {
  const shared = [...subject.words]
    .map(([stem, { word, weight }]) => ({ word, part: weight * (other.words.get(stem)?.weight ?? 0) }))
    .filter(({ part }) => part > 0)
    .sort((a, b) => b.part - a.part)
  const score = shared.reduce((sum, { part }) => sum + part, COSINE_WEIGHT * ((cosine ?? NEUTRAL_COSINE) - NEUTRAL_COSINE))
  if (Math.min(subject.words.size, other.words.size) < MIN_WORDS) return undefined
  if (score < MIN_SCORE || shared.length < MIN_SHARED[cosine === undefined ? 'alone' : 'withVectors'] || isCopy(subject, other))
    return undefined
  return { score, words: shared.slice(0, WORDS_SHOWN).map(({ word }) => word) }
}
