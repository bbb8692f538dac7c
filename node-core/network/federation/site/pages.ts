/** Loads the data for public pages, Atom feeds and media. */
import { Readable } from 'node:stream'
import { isVivimError } from '../../../contract/errors.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Author, found, postView, replyView } from '../local.ts'
import { atomFeed } from '../pages/atom.ts'
import { missingPage, pagePolicy, postPage, profilePage, timelinePage } from '../pages/pages.ts'
import { isImage, type ThreadView, type TimelineView } from '../pages/view.ts'
import { objectUrl } from '../urls.ts'
import { authorOf, type Entry, nodeTimeline, PAGE_SIZE, postOrReply, validId } from './lookup.ts'
import { cacheable, lifetime, publicHeaders, type RenderCache, redirect } from './responses.ts'
import type { Endpoint, Site, SiteRequest, SiteResponse } from './routes.ts'

type Names = 'profilePage' | 'postPage' | 'timelinePage' | 'atom' | 'avatar' | 'file'

const HTML = 'text/html; charset=utf-8'
const MAX_REPLIES = 40
const wantsActivity = ({ headers }: SiteRequest): boolean => /(?:activity|ld)\+json/.test(headers.accept ?? '')

export const missing = (deps: BridgeDeps): SiteResponse => ({
  status: 404,
  headers: { 'content-type': HTML, 'content-security-policy': pagePolicy },
  body: missingPage(deps.origin()),
})

/** Anything but an image, audio or video is a download, and nothing can run on the node's origin. */
function media(type: string, version: string, seconds: number | undefined, open: () => AsyncIterable<Uint8Array>): SiteResponse {
  const inline = isImage(type) || /^(?:audio|video)\/[a-z\d-]+$/.test(type)
  const headers = {
    ...publicHeaders(inline ? type : 'application/octet-stream', version, seconds),
    'content-disposition': inline ? 'inline' : 'attachment',
    'content-security-policy': "default-src 'none'; sandbox",
  }
  return { headers, body: () => Readable.from(open()) }
}

export function pageEndpoints(deps: BridgeDeps, render: RenderCache): Pick<Site, Names> {
  const { sharing, context } = deps
  const secondsFor = (posts: Parameters<typeof lifetime>[1]): number => lifetime(context.clock.now(), posts)
  const html = (body: string, seconds?: number): SiteResponse => ({
    headers: { ...publicHeaders(HTML, body, seconds), 'content-security-policy': pagePolicy },
    body,
  })
  const page =
    (endpoint: Endpoint): Endpoint =>
    (request) =>
      endpoint(request).catch((error: unknown) => {
        if (isVivimError(error, 'not-found')) return missing(deps)
        throw error
      })
  const cards = (entries: readonly Entry[]): Promise<TimelineView['posts']> =>
    Promise.all(entries.map(async ({ author, post }) => ({ author: author.view, post: await postView(deps, author, post) })))

  async function threadOf({ account, view }: Author, id: string): Promise<ThreadView> {
    const thread = await deps.feed.publicThread(account, id)
    const replies = thread.replies.slice(0, MAX_REPLIES).map(({ author, own, text, warning, published }) => ({
      author: own ? view : { name: author.name, address: author.handle },
      text: warning ? `Content warning: ${warning}` : text,
      published,
    }))
    return { ...thread, replies }
  }

  return {
    profilePage: page(async (request) => {
      const author = await authorOf(deps, request.params)
      const { account, view } = author
      if (wantsActivity(request)) return redirect(view.actor)
      const cursor = request.query.get('page') || undefined
      const { items, next, total } = await sharing.publicPosts(account, { cursor, limit: PAGE_SIZE })
      const counts = { posts: total, ...(await deps.people.counts(account)) }
      const older = next ? `${view.url}?${new URLSearchParams({ page: next })}` : undefined
      const body = await render(['profile', view, counts, items, older], async () =>
        profilePage(view, counts, { posts: await cards(items.map((post) => ({ author, post }))), older }),
      )
      return html(body, secondsFor(items))
    }),
    postPage: page(async (request) => {
      const author = await authorOf(deps, request.params)
      const id = validId(request.params.id)
      const item = await postOrReply(deps, author, id)
      if (wantsActivity(request)) return redirect(objectUrl(author.view.actor, 'content' in item ? 'posts' : 'replies', id))
      if (!('content' in item))
        return html(postPage(author.view, await replyView(deps, author, item), { likes: 0, reshares: 0, replies: [] }))
      const thread = await threadOf(author, id)
      const body = await render(['post', author.view, item, thread], async () => {
        const { content } = item.truncated ? await sharing.open(author.account, item) : item
        return postPage(author.view, await postView(deps, author, { ...item, content, truncated: false }), thread)
      })
      return html(body, secondsFor([item]))
    }),
    timelinePage: page(async ({ params }) => {
      const tag = params.tag && found(/^[\p{L}\p{M}\p{N}_]{1,64}$/u.exec(params.tag.toLowerCase())?.[0])
      const tagged = (text = ''): boolean => [...(text.toLowerCase().match(/#[\p{L}\p{M}\p{N}_]+/gu) ?? [])].includes(`#${tag}`)
      const entries = await nodeTimeline(deps, ({ content }) => !tag || tagged(content.comment))
      const url = deps.origin() + (tag ? `/hashtag/${encodeURIComponent(tag)}` : '/public')
      const body = await render([url, entries], async () =>
        timelinePage(tag ? `#${tag}` : 'Recent posts', url, { posts: await cards(entries) }),
      )
      return html(body, secondsFor(entries.map(({ post }) => post)))
    }),
    async atom({ params }) {
      const author = await authorOf(deps, params)
      const { items } = await sharing.publicPosts(author.account, { limit: PAGE_SIZE })
      const body = await render(['atom', author.view, items], async () =>
        atomFeed(author.view, await Promise.all(items.map((post) => postView(deps, author, post)))),
      )
      return cacheable('application/atom+xml; charset=utf-8', body, secondsFor(items))
    },
    async avatar({ params }) {
      const { account, profile } = await authorOf(deps, params)
      const { blob, mediaType } = found(profile.avatar?.blob === params.version ? profile.avatar : undefined)
      found(await context.blobs.size(account, blob))
      return media(mediaType, blob, 86_400, () => context.blobs.read(account, blob))
    },
    async file({ params }) {
      const { account } = await authorOf(deps, params)
      const post = found(await sharing.publicPost(account, validId(params.id)))
      const index = Number(found(/^\d{1,2}$/.exec(params.index ?? '')?.[0]))
      const file = found(await sharing.publicFile(account, post.id, index))
      return media(file.mediaType, `${post.id} ${post.revision} ${index}`, secondsFor([post]), () =>
        file.open(undefined, new AbortController().signal),
      )
    },
  }
}
