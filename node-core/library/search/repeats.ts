/** A chat that came by its share link and in an export is stored twice. Search shows each of its passages once. */
import type { ConversationId } from '../../contract/ids.ts'
import type { Hit } from './meaning/source.ts'

/** A link and an export space their text differently. */
const keyOf = ({ conversation }: Hit, { snippet }: Pick<Hit, 'snippet'>): string =>
  `${conversation?.source} ${snippet.text.replace(/\s+/g, '')}`

/** Leaves out a hit in one of the link `copies` if another conversation on the same page shows its passage. */
export function withoutRepeats(hits: readonly Hit[], copies: ReadonlySet<ConversationId | undefined>): Hit[] {
  const isCopy = ({ conversation }: Hit): boolean => copies.has(conversation?.id)
  const shown = new Set(hits.flatMap((hit) => (isCopy(hit) ? [] : [hit, ...(hit.also ?? [])].map((one) => keyOf(hit, one)))))
  return hits.filter((hit) => !isCopy(hit) || !shown.has(keyOf(hit, hit)))
}
