import type { Did } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { FeedDeps } from './deps.ts'

const MAX_READERS = 500

/** The people to offer for a mention. Only the author knows the whole audience, unless it is a whole circle. */
export async function readersOf({ people, responses, sharing }: FeedDeps, account: Did, post: StoredPost): Promise<Person[]> {
  const isOwnPrivate = post.author === account && post.audience !== 'public'
  const audience = isOwnPrivate
    ? await sharing.recipients(account, post.id)
    : [...(await sharing.fellowReaders(account, post)).keys()]
  // Someone who replied may have been removed since, so replies count only where the audience is unknown.
  const replies = isOwnPrivate || audience.length > 0 ? [] : await responses.replies(account, post.id)
  const ids = [...new Set([post.author, account, ...replies.map(({ author }) => author), ...audience])].slice(0, MAX_READERS)
  const relationOf = await people.relations(account, ids)
  const shown = ids.filter((id) => !relationOf(id).blocked)
  return shown.map(await people.persons(account, shown))
}
