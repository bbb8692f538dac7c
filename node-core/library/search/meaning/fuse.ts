/** Places matches by meaning among the hits by words. Pure. */
import type { Hit } from './source.ts'

/** A post or a conversation. Notes, messages and people have no vector. */
export const subjectOf = ({ conversation, social }: Hit): string | undefined => conversation?.id ?? social?.post

/**
 * Hits with all the words keep their places. The other places go to the nearest matches and to `close`, whose scores are their
 * closeness. `left` has the indexes of the `words` that no longer fit.
 */
export function fuse(words: readonly Hit[], close: readonly Hit[], limit: number): { items: Hit[]; left: number[] } {
  const complete = new Set(words.filter(({ nearest }) => !nearest).map(subjectOf))
  const matches = close
    .filter((hit) => !complete.has(subjectOf(hit)))
    .map((hit): Hit => {
      const byWords = words.find((other) => subjectOf(other) === subjectOf(hit))
      return { ...(byWords ?? hit), meaning: true }
    })
  const promoted = new Set(matches.map(subjectOf))
  const others = [...matches, ...words.filter((hit) => hit.nearest && !promoted.has(subjectOf(hit)))]
  const items: Hit[] = []
  for (let at = 0; at < limit; at++) {
    const word = words[at]
    const next = word && !word.nearest ? word : others.shift()
    if (next) items.push(next)
  }
  return { items, left: others.map((hit) => words.indexOf(hit)).filter((at) => at >= 0) }
}
