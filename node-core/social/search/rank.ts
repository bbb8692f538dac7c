/** Chooses and scores the documents for a query, with the library's stemming and its reading of questions. */
import { commonLanguage, languageOf, type Query, questionOf, withStemForms } from '../../library/search/index.ts'
import { clauseScorer, scorerOf, termsStartingWith } from './terms.ts'

export interface Ranking {
  query: Query
  /** Scores a document's terms; 0 is no match. */
  scoreOf(terms: string): number
}

/** The language of a few recent documents stands for that of all. */
export const LANGUAGE_SAMPLE = 200

/** `all` needs every word. `nearest` gives the ranking by some of the words, unless the query has none to give up. */
export async function rankingsFor(
  typed: Query,
  documents: readonly string[],
  vocabulary = documents,
): Promise<{ all: Ranking; nearest(): Promise<Ranking | undefined> }> {
  const sample = documents.slice(0, LANGUAGE_SAMPLE)
  const language = languageOf(
    typed,
    await commonLanguage((marker) => sample.filter((terms) => terms.includes(` ${marker} `)).length),
  )
  const stemmed = (query: Query): Promise<Query> =>
    withStemForms((start) => termsStartingWith(vocabulary, start), query, language)
  const query = await stemmed(typed)
  return {
    all: { query, scoreOf: scorerOf(query) },
    async nearest() {
      const question = questionOf(typed, language)
      if (!question) return undefined
      const loose = await stemmed(question)
      // A rare word says more about a document than a common one.
      const weighted = loose.required.map(clauseScorer).map((score) => {
        const matching = documents.filter((terms) => score(terms) > 0).length
        return { score, weight: Math.log(1 + documents.length / Math.max(1, matching)) }
      })
      return { query: loose, scoreOf: (terms) => weighted.reduce((sum, { score, weight }) => sum + weight * score(terms), 0) }
    },
  }
}

/** Whether any word of the query, in any form, is in `vocabulary`. `sample` has the first documents, which decide the language. */
export async function mayMatch(typed: Query, sample: readonly string[], vocabulary: readonly string[]): Promise<boolean> {
  const rankings = await rankingsFor(typed, sample, vocabulary)
  const clauses = [rankings.all, await rankings.nearest()].flatMap((ranking) => ranking?.query.required ?? [])
  return clauses.map(clauseScorer).some((score) => vocabulary.some((terms) => score(terms) > 0))
}
