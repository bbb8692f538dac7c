/** Turns a verified resource into a response, with its pages and files addressed at the edge. Pure. */
import { pagePolicy, postPage, profilePage } from '../pages/pages.ts'
import type { PostView, ProfileView } from '../pages/view.ts'
import { HTML, publicHeaders } from '../site/responses.ts'
import { ACTIVITY_JSON } from '../vocabulary.ts'
import type { Resource } from './statement.ts'

export interface Content {
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

export function renderResource(
  resource: Extract<Resource, { kind: 'note' | 'post' | 'profile' }>,
  base: string,
  seconds: number,
): Content {
  if (resource.kind === 'note')
    return { headers: publicHeaders(ACTIVITY_JSON, resource.json, seconds), body: Buffer.from(resource.json) }
  const here = (url: string): string => {
    const { pathname, search } = new URL(url)
    return base + pathname + search
  }
  const localPost = (post: PostView): PostView => ({
    ...post,
    url: here(post.url),
    files: post.files.map((file) => ({ ...file, url: here(file.url) })),
  })
  const { url, avatar } = resource.author
  const author: ProfileView = { ...resource.author, url: here(url), avatar: avatar && here(avatar) }
  const html =
    resource.kind === 'post'
      ? postPage(author, localPost(resource.post), {
          ...resource.thread,
          replies: resource.thread.replies.map((reply) => (reply.author.url === url ? { ...reply, author } : reply)),
        })
      : profilePage(author, resource.counts, {
          posts: resource.posts.map((post) => ({ author, post: localPost(post) })),
          older: resource.older && here(resource.older),
        })
  return { headers: { ...publicHeaders(HTML, html, seconds), 'content-security-policy': pagePolicy }, body: Buffer.from(html) }
}
