/** Reads from other servers. It needs only delivery, so the social features can build on it. Loaded on first use. */

import type { ContextWith } from '../../base/feature.ts'
import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { RemoteProfile } from '../people/index.ts'
import type { Reading, ReadingDeps } from './remote/reading.ts'
import { actorUrl, parseUrl } from './urls.ts'

export interface Fediverse {
  reading(): Promise<Reading>
  profile(account: Did, actor: string): Promise<RemoteProfile>
  /** The confirmed domain of the actor's address. */
  addressHost(actor: string, handle: string): Promise<string>
  /** The id of the actor that a link leads to, as that actor spells it. */
  identify(account: Did, url: string): Promise<string>
  /** Fetches a public post from its origin. */
  post(account: Did, url: string): Promise<StoredPost>
  /** Up to `limit` public posts from the first page of an actor's outbox. */
  outbox(account: Did, actor: string, limit: number): Promise<{ posts: StoredPost[]; skipped: number }>
  /** The ids of the posts there, for a VIVIM account. */
  outboxIds(account: Did, origin: string, author: Did, limit: number): Promise<string[]>
}

export function createFediverse(context: ContextWith<'clock' | 'storage'>, delivery: ReadingDeps): Fediverse {
  let loading: Promise<Reading> | undefined
  const reading = (): Promise<Reading> => {
    loading ??= import('./remote/reading.ts').then(({ createReading }) => createReading(context, delivery))
    return loading
  }
  const browse = async (account: Did) => await (await reading()).browse(account)
  return {
    reading,
    addressHost: async (actor, handle) => (await import('./remote/address.ts')).addressHost(delivery.http, actor, handle),
    profile: async (account, actor) => (await browse(account)).profile(account, actor),
    post: async (account, url) => (await (await browse(account)).post(account, url)).post,
    outbox: async (account, actor, limit) => (await browse(account)).outbox(account, actor, limit),
    async outboxIds(account, origin, author, limit) {
      const { posts } = await (await browse(account)).outbox(account, actorUrl(origin, author), limit)
      return posts.flatMap(({ key }) => parseUrl(key)?.key ?? [])
    },
    identify: async (account, url) => (await browse(account)).identify(account, url),
  }
}
