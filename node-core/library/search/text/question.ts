/** Reads a query as a question, for when no document has all its words. */

import {
  allowedTypos,
  type Clause,
  isIdeograph,
  MAX_CLAUSES,
  type Phrase,
  type Query,
  sequenceOf,
} from '../../../text/search/query.ts'
import { formsOf } from '../../../text/search/spellings.ts'
import { isStopWord, type Language } from './languages.ts'

/** The query without its stop words. Quoted words and `OR` groups stay whole. Undefined if there is no word to give up. */
export function questionOf(query: Query, language: Language): Query | undefined {
  const all = query.required.flatMap((clause) => wordsOf(clause, language))
  if (all.length < 2 && all[0] === query.required[0]) return undefined
  const isFiller = (clause: Clause): boolean => clause.kind === 'word' && isLoose(clause) && isStopWord(clause.term, language)
  const required = all.filter((clause) => !isFiller(clause))
  return { ...query, required: (required.length > 0 ? required : all).slice(0, MAX_CLAUSES) }
}

/** Adds the words of `text`, from which `query` was parsed, in their order. */
export function withSequence(query: Query, text: string, language: Language): Query {
  const words = sequenceOf(text).filter(({ term }) => !isStopWord(term, language))
  return { ...query, sequence: words.filter((_, at) => at < MAX_CLAUSES || at >= words.length - MAX_CLAUSES) }
}

/** Only unquoted clauses have `forms`. */
const isLoose = (clause: Clause): boolean => clause.forms !== undefined && !clause.or

/** Splits what only looks like a phrase: text without spaces, as in Japanese, and `Ada's` or `l'eau`. `snake_case` stays whole. */
function wordsOf(clause: Clause, language: Language): Clause[] {
  if (clause.kind === 'word' || !isLoose(clause)) return [clause]
  const terms = clause.parts.map(({ term }) => term)
  if ((terms.length === 2 && terms[1] === 's') || terms.some((term) => isIdeograph([...term][0] ?? '')))
    return clause.parts.map(wordOf)
  if (!language.contraction) return [clause]
  const rest = terms.join(' ').replace(language.contraction, '')
  return rest.includes(' ') ? [clause] : clause.parts.filter(({ term }) => term === rest).map(wordOf)
}

function wordOf({ term, prefix }: Phrase['parts'][number]): Clause {
  return { kind: 'word', term, prefix, typos: allowedTypos(term), forms: formsOf(term) }
}
