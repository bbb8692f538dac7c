/** Turns a verified resource into a response, with its pages and files addressed at the edge. */
import { pagePolicy, postPage, profilePage } from '../pages/pages.ts'
import type { PostView, ProfileView } from '../pages/view.ts'
import { HTML, publicHeaders } from '../site/responses.ts'
import { ACTIVITY_JSON } from '../vocabulary.ts'
import type { Resource } from './statement.ts'

export interface Content {
  readonly headers: Readonly<Record<string, string>>
  readonly body: Buffer
}

export async function renderResource(
  resource: Extract<Resource, { kind: 'note' | 'post' | 'profile' }>,
  base: string,
  seconds: number,
): Promise<Content> {
  if (resource.kind === 'note')
    return { headers: publicHeaders(ACTIVITY_JSON, resource.json, seconds), body: Buffer.from(resource.json) }
  const here = (url: string): string => {
    const { pathname, search } = new URL(url)
    return base + pathname + search
  }
  const localPost = (post: Extract<Resource, { kind: 'post' }>['post']): PostView => ({
    ...post,
    units:
      post.units ??
      post.turns.map(({ prompt, label, markdown }) => ({
        role: prompt ? 'user' : 'assistant',
        kind: 'prose',
        text: markdown,
        first: true,
        model: label,
      })),
    truncated: post.units ? post.unitsTruncated : post.truncated,
    url: here(post.url),
    files: post.files.map((file) => ({ ...file, url: here(file.url) })),
  })
  const { url, avatar } = resource.author
  const author: ProfileView = { ...resource.author, url: here(url), avatar: avatar && here(avatar) }
  const html =
    resource.kind === 'post'
      ? await postPage(author, localPost(resource.post), {
          ...resource.thread,
          replies: resource.thread.replies.map((reply) => (reply.author.url === url ? { ...reply, author } : reply)),
        })
      : await profilePage(author, resource.counts, {
          posts: resource.posts.map((post) => ({ author, post: localPost(post) })),
          older: resource.older && here(resource.older),
        })
  return { headers: { ...publicHeaders(HTML, html, seconds), 'content-security-policy': pagePolicy }, body: Buffer.from(html) }
}
