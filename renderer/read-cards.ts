import type { z } from 'zod'
import { type FeedItem, feed, MAX_KNOWN_CARDS } from '../node-core/contract/api/social/feed.ts'
import type { Output } from '../node-core/contract/method.ts'
import type { Call } from './client.ts'

const list = feed['feed.list']
export type CardsInput = z.input<typeof list.input>
export type Cards = Output<typeof list>

/** Reads a page of the feed as cards. Of those in `held`, only the ones that have changed are transferred. */
export async function readCards(
  call: Call,
  input: CardsInput,
  held: readonly FeedItem[] | undefined,
  signal: AbortSignal,
): Promise<Cards> {
  const known = held
    ?.slice(0, MAX_KNOWN_CARDS)
    .flatMap(({ version }) => version ?? [])
    .join('.')
  const { ids, ...page } = await call(list, { ...input, cards: true, ...(known && { known }) }, signal)
  const byId = new Map([...(held ?? []), ...page.items].map((item) => [item.id, item]))
  return ids ? { ...page, items: ids.flatMap((id) => byId.get(id) ?? []) } : page
}
