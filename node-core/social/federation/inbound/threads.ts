/** Places replies whose parent is not stored: it may be on its way, or older than the follow. */

import { LRUCache } from 'lru-cache'
import { HOUR } from '../../../contract/durations.ts'
import { isVivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { PostContent, StoredPost } from '../../../contract/social/post.ts'
import { createRateLimiter } from '../../../util/rate-limiter.ts'
import { type Feed, type ReplyBody, replyMessage } from '../../feed/index.ts'
import type { BridgeDeps } from '../deps.ts'
import { remoteHtmlToMarkdown } from '../markup/from-html.ts'
import { excerpt, markup } from '../markup/html.ts'
import { parseUrl } from '../urls.ts'
import { idOf } from '../vocabulary.ts'
import type { FetchPost } from './notes.ts'

export type Place = Pick<ReplyBody, 'post' | 'parent'>
export type Threads = ReturnType<typeof createThreads>

const MAX_REPLY_LENGTH = 20_000
const MAX_ANCESTORS = 8
const FETCHES_PER_ACTOR_AND_HOUR = 300
const MAX_WAITING_PER_PARENT = 20
const MAX_WAITING_CHARACTERS = 4_000_000
const WAIT_MS = HOUR

export const locate = ({ feed }: BridgeDeps, account: Did, url: string): ReturnType<Feed['locate']> =>
  feed.locate(account, parseUrl(url)?.key ?? url)

export function replyBodyOf(post: Omit<StoredPost, 'id' | 'author'>, { post: root, parent }: Place, isEdit = false) {
  const { key, published, content, audience, unlisted, permissions } = post
  const remote = {
    edited: isEdit || post.updated !== undefined ? post.revision : 0,
    permissions: { comment: permissions.comment, react: permissions.react },
    approvesReplies: post.needsApproval?.includes('comment') ?? false,
  }
  const text = replyText(content)
  return { post: root, parent, key, published, text, warning: content.warning, public: audience === 'public', unlisted, remote }
}

/** Replies have no attachments, so their files become links. */
function replyText({ comment, attachments }: PostContent): string {
  const links = attachments.map(({ url, alt, name }) => remoteHtmlToMarkdown(markup`<a href="${url}">${alt ?? name}</a>`.text))
  return excerpt([comment, ...links].filter(Boolean).join('\n\n'), MAX_REPLY_LENGTH)
}

/** Ignores another server's failure or refusal. */
export function ignoreRefusal(error: unknown): undefined {
  if (!isVivimError(error)) throw error
  return undefined
}

export function createThreads(deps: BridgeDeps, fetchPost: FetchPost) {
  const { clock } = deps.context
  const limiter = createRateLimiter(clock, FETCHES_PER_ACTOR_AND_HOUR)
  const waiting = new LRUCache<string, { size: number; retry(): Promise<void> }[]>({
    maxSize: MAX_WAITING_CHARACTERS,
    sizeCalculation: (replies) => replies.reduce((sum, { size }) => sum + size, 0),
    ttl: WAIT_MS,
  })
  /** Counts a fetch that `actor` has caused. False if they have caused too many. */
  const mayFetch = (actor: string): boolean => limiter(new URL(actor).host, actor)

  /**
   * Stores the public ancestors of a reply by `actor`, whom the account follows, and returns the reply's place. In a very deep
   * thread, the oldest fetched ancestor stands in for the first post.
   */
  async function fetchAncestors(account: Did, actor: string, parentUrl: string): Promise<Place | undefined> {
    const chain: StoredPost[] = []
    let place: Place | undefined
    for (let url: string | undefined = parentUrl; url && !place && chain.length < MAX_ANCESTORS;) {
      // A VIVIM post has another identity than its ActivityPub copy.
      if (parseUrl(url) || !mayFetch(actor)) break
      const fetched: Awaited<ReturnType<FetchPost>> | undefined = await fetchPost(account, url).catch(ignoreRefusal)
      if (!fetched || chain.some(({ id }) => id === fetched.post.id)) break
      chain.unshift(fetched.post)
      url = idOf(fetched.object['inReplyTo'])
      if (url) place = await locate(deps, account, url)
    }
    for (const post of chain) {
      const ref = { id: post.id, author: post.author, url: post.key }
      if (place) {
        const body = { ...replyBodyOf(post, place), via: actor }
        const message = { account, from: post.author, id: `${post.key}#${post.revision}`, time: clock.now(), body }
        await deps.delivery.accept(replyMessage, message).catch(ignoreRefusal)
      }
      // The feed fetches the first post when a reply names it.
      place = place ? { post: place.post, parent: ref } : { post: ref }
    }
    return place
  }

  return {
    mayFetch,
    fetchAncestors,
    /** Keeps a reply of `size` characters in memory, and calls `retry` if its parent arrives within an hour. */
    hold(account: Did, parent: string, size: number, retry: () => Promise<void>): void {
      const key = `${account} ${parent}`
      waiting.set(key, [...(waiting.get(key) ?? []), { size, retry }].slice(-MAX_WAITING_PER_PARENT))
    },
    async arrived(account: Did, url: string): Promise<void> {
      const key = `${account} ${url}`
      const replies = waiting.get(key) ?? []
      waiting.delete(key)
      for (const { retry } of replies) await retry().catch(ignoreRefusal)
    },
  }
}
