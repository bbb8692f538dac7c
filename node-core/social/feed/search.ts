/** Makes posts and replies searchable. */

import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { type PostContent, type StoredPost, textOf } from '../../contract/social/post.ts'
import type { SearchSource } from '../search/index.ts'
import type { FeedDeps } from './deps.ts'
import { isReply, loggedResponses, type Response } from './responses.ts'
import { loggedPosts, type TimelineEntry } from './timeline.ts'

export function feedSearchSources({ context, people, sharing, timeline, responses }: FeedDeps): SearchSource[] {
  /** Undefined while a long post's package is not stored here. Indexing downloads nothing, and never uses up a counted view. */
  async function wholeContent(account: Did, post: StoredPost): Promise<PostContent | undefined> {
    if (!post.truncated || post.limited || !post.package) return post.content
    if ((await context.blobs.size(account, post.package.blob)) !== post.package.size) return undefined
    return ((await sharing.open(account, post).catch(ignoreErrors())) ?? post).content
  }
  async function visiblePost(account: Did, id: string): Promise<StoredPost | undefined> {
    const post = await timeline.find(account, id)
    return post && !(await people.isHidden(account, post.author)) ? post : undefined
  }

  const posts: SearchSource<TimelineEntry> = {
    kind: 'post',
    collection: loggedPosts,
    cached: true,
    async document(account, { value: { post, at } }) {
      const whole = await wholeContent(account, post)
      return { id: post.id, time: Math.min(post.published, at), text: textOf(whole ?? post.content), partial: !whole }
    },
    async view(account, id) {
      const post = await visiblePost(account, id)
      return post && { id, post: id, title: post.content.title ?? null, person: await people.person(account, post.author) }
    },
  }
  const replies: SearchSource<Response> = {
    kind: 'reply',
    collection: loggedResponses,
    cached: true,
    document: (_, { value }) =>
      isReply(value)
        ? { id: value.id, time: Math.min(value.body.published, context.clock.now()), text: value.body.text }
        : undefined,
    async view(account, id) {
      const reply = await responses.get(account, id)
      const post =
        isReply(reply) && !(await people.isHidden(account, reply.author)) && (await visiblePost(account, reply.post.id))
      if (!post) return undefined
      return { id, post: post.id, title: post.content.title ?? null, person: await people.person(account, reply.author) }
    },
  }
  return [posts, replies]
}
