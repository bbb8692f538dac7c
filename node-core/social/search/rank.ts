/** Chooses and scores the documents for a query, with the library's stemming and its reading of questions. */
import { commonLanguage, languageOf, type Query, questionOf, withStemForms } from '../../library/search/index.ts'
import { clauseScorer, scorerOf, termsStartingWith } from './terms.ts'

export interface Ranking {
  query: Query
  /** Scores a document's terms; 0 is no match. */
  scoreOf(terms: string): number
}

/** The language of a few recent documents stands for that of all. */
const LANGUAGE_SAMPLE = 200

/** `all` needs every word. `nearest` gives the ranking by some of the words, unless the query has none to give up. */
export async function rankingsFor(
  typed: Query,
  documents: readonly string[],
): Promise<{ all: Ranking; nearest(): Promise<Ranking | undefined> }> {
  const sample = documents.slice(0, LANGUAGE_SAMPLE)
  const language = languageOf(
    typed,
    await commonLanguage((marker) => sample.filter((terms) => terms.includes(` ${marker} `)).length),
  )
  const stemmed = (query: Query): Promise<Query> => withStemForms((start) => termsStartingWith(documents, start), query, language)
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
