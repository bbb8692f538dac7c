/** Loads the data for public pages, Atom feeds and media. */

import { Readable } from 'node:stream'
import { isVivimError } from '../../../contract/errors.ts'
import { foldTag, hashtagsIn } from '../../../contract/social/post-text.ts'
import type { BridgeDeps } from '../deps.ts'
import { found, postView, replyView } from '../local.ts'
import { atomFeed } from '../pages/atom.ts'
import { missingPage, pagePolicy, postPage, profilePage, timelinePage } from '../pages/pages.ts'
import { objectUrl } from '../urls.ts'
import { authorOf, nodeTimeline, PAGE_SIZE, postOrReply, validId } from './lookup.ts'
import { cacheable, HTML, lifetime, mediaHeaders, publicHeaders, type RenderCache, redirect } from './responses.ts'
import { type Endpoint, type Site, type SiteRequest, type SiteResponse, wantsHtml } from './routes.ts'
import { avatarOf, cardsOf, NO_THREAD, postFile, profileData, threadOf, wholePostView } from './views.ts'

type Names = 'profilePage' | 'postPage' | 'timelinePage' | 'atom' | 'avatar' | 'file'

const wantsActivity = ({ headers }: SiteRequest): boolean => /(?:activity|ld)\+json/.test(headers.accept ?? '')

export const missing = (deps: BridgeDeps): SiteResponse => ({
  status: 404,
  headers: { 'content-type': HTML, 'content-security-policy': pagePolicy },
  body: missingPage(deps.origin()),
})

/** Gives a browser a page instead of the JSON error while a post waits for its author's confirmation. */
export const withWaitingPage =
  (deps: BridgeDeps, endpoint: Endpoint): Endpoint =>
  (request) =>
    endpoint(request).catch((error: unknown) => {
      if (!isVivimError(error, 'unavailable') || !wantsHtml(request.headers)) throw error
      return { ...missing(deps), status: 503, body: missingPage(deps.origin(), 'Try again later.') }
    })

const media = (type: string, version: string, seconds: number, open: () => AsyncIterable<Uint8Array>): SiteResponse => ({
  headers: mediaHeaders(type, version, seconds),
  body: () => Readable.from(open()),
})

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
      withWaitingPage(
        deps,
        endpoint,
      )(request).catch((error: unknown) => {
        if (isVivimError(error, 'not-found')) return missing(deps)
        throw error
      })

  return {
    profilePage: page(async (request) => {
      const author = await authorOf(deps, request.params)
      const { view } = author
      if (wantsActivity(request)) return redirect(view.actor)
      const { items, counts, older } = await profileData(deps, author, request.query)
      const body = await render(['profile', view, counts, items, older], async () =>
        profilePage(view, counts, {
          posts: await cardsOf(
            deps,
            items.map((post) => ({ author, post })),
          ),
          older,
        }),
      )
      return html(body, secondsFor(items))
    }),
    postPage: page(async (request) => {
      const author = await authorOf(deps, request.params)
      const id = validId(request.params.id)
      const item = await postOrReply(deps, author, id)
      if (wantsActivity(request)) return redirect(objectUrl(author.view.actor, 'content' in item ? 'posts' : 'replies', id))
      if (!('content' in item)) return html(await postPage(author.view, await replyView(deps, author, item), NO_THREAD))
      const thread = await threadOf(deps, author, id)
      const body = await render(['post', author.view, item, thread], async () =>
        postPage(author.view, await wholePostView(deps, author, item), thread),
      )
      return html(body, secondsFor([item]))
    }),
    timelinePage: page(async ({ params }) => {
      const tag = params.tag && found(hashtagsIn(`#${params.tag}`).find((one) => one === foldTag(params.tag ?? '')))
      const entries = await nodeTimeline(deps, ({ content }) => !tag || hashtagsIn(content.comment ?? '').includes(tag))
      const url = deps.origin() + (tag ? `/hashtag/${encodeURIComponent(tag)}` : '/public')
      const body = await render([url, entries], async () =>
        timelinePage(tag ? `#${tag}` : 'Recent posts', url, { posts: await cardsOf(deps, entries) }),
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
      const author = await authorOf(deps, params)
      const { blob, mediaType } = await avatarOf(deps, author, params.version)
      return media(mediaType, blob, 86_400, () => context.blobs.read(author.account, blob))
    },
    async file({ params }) {
      const { post, index, file } = await postFile(deps, await authorOf(deps, params), params)
      return media(file.mediaType, `${post.id} ${post.revision} ${index}`, secondsFor([post]), () =>
        file.open(undefined, new AbortController().signal),
      )
    },
  }
}
