/** Loads what a public page shows. The node renders it, or signs it for an edge. */
import type { StoredPost } from '../../../contract/social/post.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Author, found, postView } from '../local.ts'
import type { PostView, ThreadView, TimelineView } from '../pages/view.ts'
import { type Entry, PAGE_SIZE, validId } from './lookup.ts'
import type { SiteRequest } from './routes.ts'

const MAX_REPLIES = 40
export const NO_THREAD: ThreadView = { likes: 0, reshares: 0, replies: [] }

export const cardsOf = (deps: BridgeDeps, entries: readonly Entry[]): Promise<TimelineView['posts']> =>
  Promise.all(entries.map(async ({ author, post }) => ({ author: author.view, post: await postView(deps, author, post) })))

export async function profileData({ sharing, people }: BridgeDeps, { account, view }: Author, query: URLSearchParams) {
  const { items, next, total } = await sharing.publicPosts(account, { cursor: query.get('page') || undefined, limit: PAGE_SIZE })
  return {
    items,
    counts: { posts: total, ...(await people.counts(account)) },
    older: next ? `${view.url}?${new URLSearchParams({ page: next })}` : undefined,
  }
}

export async function wholePostView(deps: BridgeDeps, author: Author, post: StoredPost): Promise<PostView> {
  const { content } = post.truncated ? await deps.sharing.open(author.account, post) : post
  return postView(deps, author, { ...post, content, truncated: false })
}

export async function threadOf({ feed }: BridgeDeps, { account, view }: Author, id: string): Promise<ThreadView> {
  const thread = await feed.publicThread(account, id)
  const replies = thread.replies.slice(0, MAX_REPLIES).map(async ({ id, author, own, text, warning, published, passage }) => {
    const body = passage && (await feed.reply(account, id))
    const quotation = body && (await feed.quotation(account, body))
    // The post's warning covers its passages too.
    const shown = quotation && !quotation.warning ? `${quotation.text}\n\n${text}` : text
    return {
      author: own ? view : { name: author.name, address: author.handle },
      text: warning ? `Content warning: ${warning}` : shown,
      published,
    }
  })
  return { ...thread, replies: await Promise.all(replies) }
}

export async function avatarOf({ context }: BridgeDeps, { account, profile }: Author, version: string | undefined) {
  const avatar = found(profile.avatar?.blob === version ? profile.avatar : undefined)
  found(await context.blobs.size(account, avatar.blob))
  return avatar
}

export async function postFile({ sharing }: BridgeDeps, { account }: Author, params: SiteRequest['params']) {
  const post = found(await sharing.publicPost(account, validId(params.id)))
  const index = Number(found(/^\d{1,2}$/.exec(params.index ?? '')?.[0]))
  return { post, index, file: found(await sharing.publicFile(account, post.id, index)) }
}
