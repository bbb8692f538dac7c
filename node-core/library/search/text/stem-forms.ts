/**
 * Stems at query time: finds the indexed words that share a query word's stem. An index holds words as written, so phrases
 * stay exact, and a change of stemmer needs no rebuild.
 */

import type { Clause, Query } from '../../../text/search/query.ts'
import { type Language, languageOfTerm } from './languages.ts'

/** The indexed words that begin with `start`. Those of more than `longest` bytes may be left out. */
export type Vocabulary = (start: string, longest: number) => Iterable<string> | Promise<Iterable<string>>

/** Maximum forms per word, the shortest first. */
const MAX_FORMS = 32
/** Maximum letters by which a form is longer than its stem. */
const MAX_ENDING = 8
/** Shorter stems are shared by unrelated words. */
const MIN_STEM = 3

/** Adds the indexed words with the same stem to the `forms` of each unquoted word. */
export async function withStemForms(vocabulary: Vocabulary, query: Query, ofLatin: Language): Promise<Query> {
  async function expand(clause: Clause): Promise<Clause> {
    const expanded = { ...clause }
    if (clause.or) expanded.or = await Promise.all(clause.or.map(expand))
    if (clause.kind === 'phrase' || !clause.forms) return expanded
    const language = languageOfTerm(clause.term, ofLatin)
    if (language) expanded.forms = [...new Set([...clause.forms, ...(await sameStem(vocabulary, clause.term, language))])]
    return expanded
  }
  return { ...query, required: await Promise.all(query.required.map(expand)) }
}

async function sameStem(vocabulary: Vocabulary, word: string, language: Language): Promise<string[]> {
  const stem = language.stem(word)
  if (stem.length < MIN_STEM) return []
  // A stemmer may rewrite the last vowel: `study` and `studies` become `studi`, and `making` becomes `make`.
  const start = stem.length > MIN_STEM ? stem.replace(/[eiy]$/, '') : stem
  const longest = (Buffer.byteLength(start) / start.length) * (stem.length + MAX_ENDING)
  return [...(await vocabulary(start, longest))]
    .filter(
      (term) =>
        term !== word &&
        language.letters.test(term) &&
        (language.mayEnd?.(term.slice(stem.length)) ?? true) &&
        language.stem(term) === stem,
    )
    .sort((a, b) => a.length - b.length || (a < b ? -1 : 1))
    .slice(0, MAX_FORMS)
}
