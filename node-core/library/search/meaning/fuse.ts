/** Places matches by meaning among the hits by words. Pure. */
import type { Hit } from './source.ts'

/** A post or a conversation. Notes, messages and people have no vector. */
export const subjectOf = ({ conversation, social }: Hit): string | undefined => conversation?.id ?? social?.post

/** Long conversations have most of the words by chance, so such hits keep only the first places. */
const STRONG_PLACES = 4

/** The hits up to the last one with all or most of the words keep their places. */
export const keptOf = (words: readonly Hit[]): Hit[] =>
  words.slice(0, words.findLastIndex(({ nearest, isStrong }, at) => !nearest || (isStrong && at < STRONG_PLACES)) + 1)

/**
 * After the hits that are kept, the matches in `close` and the weaker hits
 * alternate. `left` has the indexes of the `words` that no longer fit.
 */
export function fuse(words: readonly Hit[], close: readonly Hit[], limit: number): { items: Hit[]; left: number[] } {
  const kept = keptOf(words)
  const listed = new Set(kept.map(subjectOf))
  const matches = close
    .filter((hit) => !listed.has(subjectOf(hit)))
    .slice(0, Math.ceil((limit - kept.length) / (words.length > kept.length ? 2 : 1)))
    .map((hit): Hit => ({ ...(words.find((other) => subjectOf(other) === subjectOf(hit)) ?? hit), meaning: true }))
  const promoted = new Set(matches.map(subjectOf))
  const weaker = words.slice(kept.length).filter((hit) => !promoted.has(subjectOf(hit)))
  const all = [...kept, ...matches.flatMap((match, at) => [match, weaker[at] ?? []].flat()), ...weaker.slice(matches.length)]
  return {
    items: all.slice(0, limit).map(({ isStrong: _, ...hit }) => hit),
    left: all.slice(limit).map((hit) => words.indexOf(hit)),
  }
}
