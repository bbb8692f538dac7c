/** Runs the model on a passage, and scores each word as part of a person's or an organization's name. */

import { Tokenizer } from '@huggingface/tokenizers'
import { fold, type Lexicon, lexiconFor, rarelyNames } from '../people/lexicon.ts'
import { isUsedAsName } from '../people/name-forms.ts'

/** A word's position in its passage, and two probabilities in percent. */
export type ScoredWord = [start: number, end: number, person: number, organization: number]

/** With the two tokens around it, a window has 128. */
const WINDOW = 126
const OVERLAP = 16
const [FIRST_TOKEN, LAST_TOKEN] = [101, 102]
const LABELS = 9
/** The label of a name's first word. The next label is that of its other words. */
const [PERSON, ORGANIZATION] = [1, 3]
const LEAST_SCORE = 20
/** A word, or a run of one other character, such as a line of dashes. */
const wordPattern = /(?:(?!\p{sc=Han})[\p{L}\p{M}\d])+|(\S)\1*/gu
const contraction = /^(?:ll|ve|re|im|ive|(?:do|does|did|is|was|are|were|has|have|had|could|would|should)nt?)$/

/** The model learnt from newspapers, and misses most names that are typed in lower case or in capitals. */
function recased(word: string, standsAsName: () => boolean, { english, givenNames, words }: Lexicon): string {
  const lower = word.toLowerCase()
  if (word === 'i') return 'I'
  if (word.length < 2 || /\d/.test(word) || (word !== lower && /\p{Ll}/u.test(word.slice(1)))) return word
  const key = fold(word)
  const isGivenName = givenNames.has(key) && !rarelyNames.has(key) && (!words.has(key) || standsAsName())
  const isWord = contraction.test(key) || (english.has(key) && !isGivenName)
  return isWord ? lower : lower.charAt(0).toUpperCase() + lower.slice(1)
}

/** Gives the function that reads a passage. `run` runs the model's graph. */
export async function loadNameModel(
  run: (inputs: Record<string, Int32Array>) => Promise<Float32Array>,
  vocabulary: Buffer,
): Promise<(passage: string) => Promise<ScoredWord[]>> {
  const tokenizer = new Tokenizer(JSON.parse(vocabulary.toString()), {})
  const lexicon = await lexiconFor(true)

  async function probabilitiesOf(ids: readonly number[]): Promise<Float32Array> {
    const all = Int32Array.of(FIRST_TOKEN, ...ids, LAST_TOKEN)
    return (await run({ ids: all, positions: all.map((_, at) => at) })).subarray(LABELS)
  }

  return async (passage) => {
    // The tokenizer reports no positions, so each word is encoded on its own.
    const tokens = [...passage.matchAll(wordPattern)].flatMap(({ 0: written, 1: repeated, index }) => {
      const word: ScoredWord = [index, index + written.length, 0, 0]
      const text =
        repeated ?? recased(written.normalize(), () => isUsedAsName(passage, { start: word[0], end: word[1] }), lexicon)
      const ids: number[] = tokenizer.encode(text, { add_special_tokens: false }).ids
      return ids.map((id) => ({ id, word }))
    })
    for (let from = 0; from === 0 || from + OVERLAP < tokens.length; from += WINDOW - OVERLAP) {
      const window = tokens.slice(from, from + WINDOW)
      const probabilities = await probabilitiesOf(window.map(({ id }) => id))
      const percent = (at: number): number => Math.round(100 * ((probabilities[at] ?? 0) + (probabilities[at + 1] ?? 0)))
      for (const [at, { word }] of window.entries()) {
        word[2] = Math.max(word[2], percent(at * LABELS + PERSON))
        word[3] = Math.max(word[3], percent(at * LABELS + ORGANIZATION))
      }
    }
    return [...new Set(tokens.map(({ word }) => word))].filter(([, , ...scores]) => Math.max(...scores) >= LEAST_SCORE)
  }
}
