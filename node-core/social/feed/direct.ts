import type { Did } from '../../contract/ids.ts'
import type { FeedDeps } from './deps.ts'
import { isClosed } from './rules.ts'
import { lists, type TimelineEntry } from './timeline.ts'

/** Of each side. The account's own list also has its posts to other people. */
const POSTS_READ = 100

/** The ids of the latest posts that the account and `person` shared directly with each other, newest first. */
export async function sharedWith(
  { timeline, sharing }: FeedDeps,
  account: Did,
  person: string,
  closed: ReadonlySet<string>,
): Promise<string[]> {
  const found: TimelineEntry[] = []
  for (const author of new Set([person, account]))
    for (const { entry } of await timeline.scan(account, lists.direct(author), undefined, POSTS_READ)) {
      if (entry?.post.audience !== 'direct' || isClosed(entry.post, closed)) continue
      if (author === person || (await sharing.authorize(account, entry.post.id, person, 'view')).allowed) found.push(entry)
    }
  return found.sort((a, b) => b.at - a.at).map(({ post }) => post.id)
}
