import { LRUCache } from 'lru-cache'
import type { Did } from '../../contract/ids.ts'
import { entryLimit } from '../../util/lru-limit.ts'
import type { FeedDeps } from './deps.ts'
import { isClosed } from './rules.ts'
import { lists, listsOf, type TimelineEntry } from './timeline.ts'

/** Of each side. The account's own list also has its posts to other people. */
const POSTS_READ = 100

/** Returns a function that lists the ids of the latest posts that the account and a person shared directly with each other, newest first. */
export function createSharedWith({ timeline, sharing }: FeedDeps) {
  // Releases up to 0.6.0 kept no list of direct posts, so an author's latest posts are searched once for them.
  const unlisted = new LRUCache<string, string[]>(entryLimit(1000))

  async function directPosts(account: Did, author: string): Promise<TimelineEntry[]> {
    const list = lists.direct(author)
    const isDirect = (entry: TimelineEntry | undefined): entry is TimelineEntry => !!entry && listsOf(entry.post).includes(list)
    const read = async (from: string): Promise<TimelineEntry[]> =>
      (await timeline.scan(account, from, undefined, POSTS_READ)).map(({ entry }) => entry).filter(isDirect)
    const key = `${account} ${author}`
    const earlier = unlisted.get(key) ?? (await read(lists.person(author))).map(({ post }) => post.id)
    unlisted.set(key, earlier)
    const listed = await read(list)
    const others = earlier.filter((id) => !listed.some(({ post }) => post.id === id))
    return [...listed, ...(await timeline.getMany(account, others)).filter(isDirect)]
  }

  return async (account: Did, person: string, closed: ReadonlySet<string>): Promise<string[]> => {
    const found: TimelineEntry[] = []
    for (const author of new Set([person, account]))
      for (const entry of await directPosts(account, author)) {
        if (isClosed(entry.post, closed)) continue
        if (author === person || (await sharing.authorize(account, entry.post.id, person, 'view')).allowed) found.push(entry)
      }
    return found.sort((a, b) => b.at - a.at).map(({ post }) => post.id)
  }
}
