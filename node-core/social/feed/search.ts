/** Makes posts and replies searchable. */

import type { Did } from '../../contract/ids.ts'
import type { StoredPost } from '../../contract/social/post.ts'
import type { PostSource } from '../search/index.ts'
import type { FeedDeps } from './deps.ts'
import { isReply, loggedResponses, type Response } from './responses.ts'
import { storedContent } from './stored-content.ts'
import { loggedPosts, type TimelineEntry } from './timeline.ts'

export function feedSearchSources(deps: FeedDeps): PostSource[] {
  const { context, people, timeline, responses } = deps
  async function visiblePost(account: Did, id: string): Promise<StoredPost | undefined> {
    const post = await timeline.find(account, id)
    return post && !(await people.isHidden(account, post.author)) ? post : undefined
  }

  const posts: PostSource<TimelineEntry> = {
    kind: 'post',
    collection: loggedPosts,
    async document(account, { post, at, browsed }, isCached) {
      const { id, author, revision, circle, expires, limited, content } = post
      // The cache's limits bound the index too, as long as it holds only what the cache does.
      const whole = isCached ? content : await storedContent(deps, account, post)
      const facts = {
        id,
        author,
        revision,
        time: Math.min(post.published, at),
        ...(circle && { circle: circle.id }),
        ...(expires !== undefined && { expires }),
        ...(content.quote && { quotes: content.quote.id }),
        isReusable: author === account || (post.permissions.save && !limited),
        isSuggestible:
          author !== account && !browsed && !limited && !content.warning && (content.units.length > 0 || post.truncated === true),
      }
      return { facts, content: whole ?? content, partial: !whole }
    },
    async view(account, id) {
      const post = await visiblePost(account, id)
      return (
        post && {
          id,
          post: id,
          own: post.author === account,
          title: post.content.title ?? null,
          person: await people.person(account, post.author),
        }
      )
    },
  }
  const replies: PostSource<Response> = {
    kind: 'reply',
    collection: loggedResponses,
    async document(_, reply) {
      if (!isReply(reply)) return undefined
      const { id, author, revision, post, body } = reply
      const time = Math.min(body.published, context.clock.now())
      return { facts: { id, author, revision, time, post: post.id }, content: { comment: body.text, units: [] } }
    },
    async view(account, id) {
      const reply = await responses.get(account, id)
      const post =
        isReply(reply) && !(await people.isHidden(account, reply.author)) && (await visiblePost(account, reply.post.id))
      if (!post) return undefined
      return {
        id,
        post: post.id,
        own: reply.author === account,
        title: post.content.title ?? null,
        person: await people.person(account, reply.author),
      }
    },
  }
  return [posts, replies]
}
