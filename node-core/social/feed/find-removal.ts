/** Finds the removal from a circle that applies to a post or a reply. */
import type { FeedItem } from '../../contract/api/social/feed.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { Removal, Removals } from '../circles/index.ts'
import type { FeedDeps } from './deps.ts'

const indexes = new WeakMap<Removals, Map<string, Removal[]>>()

/** The waiting and confirmed removals of a post or a reply, in any circle. */
async function removalsOf({ circles }: Pick<FeedDeps, 'circles'>, account: Did, id: string): Promise<Removal[]> {
  const all = await circles.removals(account)
  const index = indexes.getOrInsertComputed(all, () => Map.groupBy(all.values(), (removal) => removal.id))
  return index.get(id)?.filter(({ state }) => state !== 'refused') ?? []
}

/** A received post is stored under one circle. An own post may be for several. */
export const circlesOf = async ({ sharing }: Pick<FeedDeps, 'sharing'>, account: Did, post: StoredPost): Promise<string[]> =>
  post.author === account ? await sharing.circlesOf(account, post.id) : post.circle ? [post.circle.id] : []

/** `id` is that of `post` or of a reply under it. A circle has no say over what is stored under another audience. */
export async function findRemoval(
  deps: Pick<FeedDeps, 'circles' | 'sharing'>,
  account: Did,
  post: StoredPost,
  id: string,
): Promise<Removal | undefined> {
  const found = await removalsOf(deps, account, id)
  const circles = found.length > 0 ? await circlesOf(deps, account, post) : []
  return found.find(({ circle }) => circles.includes(circle))
}

/** What the writer of a removed post or reply is shown beside it. */
export async function removalView(
  deps: Pick<FeedDeps, 'circles' | 'people'>,
  account: Did,
  { id, author }: { id: string; author: string },
): Promise<Pick<FeedItem, 'removal'>> {
  const [removal] = author === account ? await removalsOf(deps, account, id) : []
  if (!removal) return {}
  const { circle, by, request } = removal
  return { removal: { circle, by: await deps.people.person(account, by), reason: request?.reason ?? '' } }
}
