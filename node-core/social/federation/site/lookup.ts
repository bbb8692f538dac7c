/** Finds what a public request names. Missing, private, expired and revoked things are all `not-found`. */
import { entityPattern } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import type { ReplyBody } from '../../feed/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Author, findAuthor, found, homeAccounts } from '../local.ts'
import { originsOf } from '../moves.ts'
import type { SiteRequest } from './routes.ts'

export interface Entry {
  readonly author: Author
  readonly post: StoredPost
}
export const PAGE_SIZE = 20
const MAX_TIMELINE_ACCOUNTS = 100

export const authorOf = async (deps: BridgeDeps, { did, handle }: SiteRequest['params']): Promise<Author> =>
  found(await findAuthor(deps, handle === undefined ? did : await deps.people.accountByHandle(handle)))

/** The author under `host`, if that is the account's current or an earlier address. */
export async function authorAt(deps: BridgeDeps, { account }: Author, host: string): Promise<Author | undefined> {
  const origin = [deps.origin(), ...(await originsOf(deps.context, account))].find((url) => new URL(url).host === host)
  return origin ? findAuthor(deps, account, origin) : undefined
}

export const validId = (id = ''): string => found(entityPattern.exec(id)?.[0])

export async function postOrReply(deps: BridgeDeps, { account }: Author, id: string): Promise<StoredPost | ReplyBody> {
  return (await deps.sharing.publicPost(account, id)) ?? found(await deps.feed.publicReply(account, id))
}

/** The newest public posts on this node that `matches`, out of each account's newest page. */
export async function nodeTimeline(deps: BridgeDeps, matches: (post: StoredPost) => boolean = () => true): Promise<Entry[]> {
  const entries: Entry[] = []
  for (const account of await homeAccounts(deps, MAX_TIMELINE_ACCOUNTS)) {
    const author = await findAuthor(deps, account)
    if (!author) continue
    const { items } = await deps.sharing.publicPosts(account, { limit: PAGE_SIZE })
    entries.push(...items.filter(matches).map((post) => ({ author, post })))
  }
  return entries.sort((a, b) => b.post.published - a.post.published).slice(0, PAGE_SIZE)
}

/** The account whose public post this is. */
export async function ownerOfPost(deps: BridgeDeps, id: string): Promise<string | undefined> {
  for (const account of await homeAccounts(deps)) if (await deps.sharing.publicPost(account, id)) return account
  return undefined
}
