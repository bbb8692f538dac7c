/** Reads the first page of an actor's outbox. Nothing is fetched from, or believed about, another origin than the actor's. */
import { VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import type { Clock } from '../../../ports/clock.ts'
import { readFetched } from '../inbound/notes.ts'
import { type Document, hasType, idOf, isDocument, listOf, sameOrigin } from '../vocabulary.ts'
import type { Actors } from './actors.ts'
import type { Client } from './client.ts'

/**
 * The actor's own public posts, without replies and boosts. At most `limit` items that are only named are fetched. `skipped` counts
 * the items that could not be read, as far as `limit` left room for them.
 */
export type ReadOutbox = (account: Did, actor: string, limit: number) => Promise<{ posts: StoredPost[]; skipped: number }>

const itemsOf = (collection: Document): readonly unknown[] => listOf(collection['orderedItems'] ?? collection['items'])

export const createOutboxReader =
  (client: Pick<Client, 'get'>, actors: Pick<Actors, 'get'>, clock: Clock): ReadOutbox =>
  async (account, actor, limit) => {
    // The collection and its first page come on top of the items.
    let fetchesLeft = limit + 2
    async function resolve(value: unknown): Promise<Document> {
      if (isDocument(value) && value['type'] && !hasType(value, 'Link')) return value
      const url = idOf(value)
      if (!url || !sameOrigin(url, actor) || fetchesLeft-- <= 0) throw new VivimError('not-found')
      return await client.get(account, url)
    }
    async function postOf(item: unknown): Promise<StoredPost | undefined> {
      const activity = await resolve(item)
      if (hasType(activity, 'Announce')) return undefined
      const { object, post } = readFetched(
        hasType(activity, 'Create') ? await resolve(activity['object']) : activity,
        clock.now(),
      )
      return post.author === actor && !idOf(object['inReplyTo']) ? post : undefined
    }

    const outbox = await resolve((await actors.get(account, actor)).outbox)
    const page = itemsOf(outbox).length === 0 && outbox['first'] ? await resolve(outbox['first']) : outbox
    const read = await Promise.allSettled(itemsOf(page).map(postOf))
    const posts = read.flatMap((one) => (one.status === 'fulfilled' && one.value) || []).slice(0, limit)
    return { posts, skipped: Math.min(read.filter(({ status }) => status === 'rejected').length, limit - posts.length) }
  }
