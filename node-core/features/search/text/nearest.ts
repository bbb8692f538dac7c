/** Builds the fallback query for when no document has all the words. */
import type { Query } from './query.ts'

/** English words that frame a question without saying what it is about. */
const fillers = new Set(
  'a about an and are did do does for from how i in is it me my of on or that the this to was we were what when where which who why with you'.split(
    ' ',
  ),
)

/** Undefined if the query has no word to give up. */
export function nearestQuery(query: Query): Query | undefined {
  if (query.required.length < 2) return undefined
  const required = query.required.filter((clause) => clause.kind === 'phrase' || clause.or || !fillers.has(clause.term))
  return required.length > 0 ? { ...query, required } : query
}
