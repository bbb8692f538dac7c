/** ActivityPub documents. None needs a signature, so servers that require signed fetches can always get our keys. */
import type { BridgeDeps } from '../deps.ts'
import { found, urlOfPost } from '../local.ts'
import { actorDocument, createActivity, policyDocument, postNote, proved, replyNote, withContext } from '../outbound/objects.ts'
import { approvalOf, authorizationDocument } from '../quotes.ts'
import type { Readers } from '../readers.ts'
import { actorUrl, objectUrl } from '../urls.ts'
import { ACTIVITY_JSON, type Document } from '../vocabulary.ts'
import { authorAt, authorOf, type Entry, nodeTimeline, ownerOfPost, PAGE_SIZE, postOrReply, validId } from './lookup.ts'
import { missing, withWaitingPage } from './pages.ts'
import { cacheable, json, lifetime, type RenderCache, redirect } from './responses.ts'
import { type Endpoint, type Site, type SiteResponse, wantsHtml } from './routes.ts'

const REPLIES_PER_PAGE = 50

type Names =
  | 'actor'
  | 'outbox'
  | 'followers'
  | 'following'
  | 'note'
  | 'creation'
  | 'replies'
  | 'policy'
  | 'quoteAuthorization'
  | 'unit'
  | 'nodeOutbox'
  | 'inbox'
  | 'feed'

export function documentEndpoints(deps: BridgeDeps, render: RenderCache, readers: Readers): Pick<Site, Names> {
  const { clock } = deps.context

  async function collection(fields: Document, entries: readonly Entry[]): Promise<SiteResponse> {
    const body = await render(['collection', fields, entries], async () => {
      const notes = await Promise.all(entries.map(({ author, post }) => postNote(deps, author, post)))
      return JSON.stringify(withContext({ ...fields, orderedItems: notes.map(createActivity) }))
    })
    return cacheable(
      ACTIVITY_JSON,
      body,
      lifetime(
        clock.now(),
        entries.map(({ post }) => post),
      ),
    )
  }

  async function timeline(path: string): Promise<SiteResponse> {
    const entries = await nodeTimeline(deps)
    return collection({ id: deps.origin() + path, type: 'OrderedCollection', totalItems: entries.length }, entries)
  }

  /** Only the size is public. */
  const people =
    (name: 'followers' | 'following'): Endpoint =>
    async ({ params }) => {
      const { account, view } = await authorOf(deps, params)
      const totalItems = (await deps.people.counts(account))[name]
      return json(withContext({ id: `${view.actor}/${name}`, type: 'OrderedCollection', totalItems }))
    }

  const object =
    (type: 'Note' | 'Create'): Endpoint =>
    async ({ method, url, host, params, headers }) => {
      const current = await authorOf(deps, params)
      const id = validId(params.id)
      if (wantsHtml(headers)) return redirect(`${current.view.url}/${id}`)
      // Under an earlier address, the object keeps its earlier id.
      const author = (await authorAt(deps, current, host)) ?? current
      const { account, view } = author
      const item = await postOrReply(deps, author, id)
      const request = { method, url: new URL(view.actor).origin + url, headers: { ...headers, host } }
      if ('content' in item) readers.fetched(account, objectUrl(view.actor, 'posts', id), request)
      const authorization = 'content' in item && (await approvalOf(deps, account, item))
      const { sequence } = await deps.delivery.card(author.account)
      const body = await render([type, author, item, sequence, authorization], async () => {
        const note = await ('content' in item ? postNote(deps, author, item) : replyNote(deps, author, item))
        return JSON.stringify(await proved(deps, author, type === 'Note' ? note : createActivity(note)))
      })
      return cacheable(ACTIVITY_JSON, body, lifetime(clock.now(), 'content' in item ? [item] : []))
    }

  /** Received posts are private, so the API authenticates the caller and lists them. */
  const inbox: Endpoint = async ({ query }) => redirect(`/api/v1/feed${query.size > 0 ? `?${query}` : ''}`, 307)

  return {
    async actor({ params, headers, host }) {
      const current = await authorOf(deps, params)
      if (wantsHtml(headers)) return redirect(current.view.url)
      const author = (await authorAt(deps, current, host)) ?? current
      const document = await actorDocument(deps, author)
      const { sequence } = await deps.delivery.card(author.account)
      return cacheable(
        ACTIVITY_JSON,
        await render([document, sequence], async () => JSON.stringify(await proved(deps, author, document))),
      )
    },
    async outbox({ params, query }) {
      const author = await authorOf(deps, params)
      const outbox = `${author.view.actor}/outbox`
      const pageUrl = (page: string): string => `${outbox}?${new URLSearchParams({ page })}`
      const page = query.get('page')
      const cursor = page && page !== 'first' ? page : undefined
      const { items, next, total } = await deps.sharing.publicPosts(author.account, { cursor, limit: page ? PAGE_SIZE : 1 })
      if (!page) return json(withContext({ id: outbox, type: 'OrderedCollection', totalItems: total, first: pageUrl('first') }))
      const fields = { id: pageUrl(page), type: 'OrderedCollectionPage', partOf: outbox, ...(next && { next: pageUrl(next) }) }
      return collection(
        fields,
        items.map((post) => ({ author, post })),
      )
    },
    followers: people('followers'),
    following: people('following'),
    note: object('Note'),
    creation: object('Create'),
    async replies({ params, host, query }) {
      const current = await authorOf(deps, params)
      const { account, view } = (await authorAt(deps, current, host)) ?? current
      const { id } = found(await deps.sharing.publicPost(account, validId(params.id)))
      const collection = `${objectUrl(view.actor, 'posts', id)}/replies`
      const replies = await deps.feed.publicReplies(account, id)
      const page = Number(/^[1-9]\d?$/.exec(query.get('page') ?? '')?.[0] ?? 1)
      const shown = replies.slice((page - 1) * REPLIES_PER_PAGE, page * REPLIES_PER_PAGE)
      const first = {
        id: `${collection}?page=${page}`,
        type: 'CollectionPage',
        partOf: collection,
        ...(replies.length > page * REPLIES_PER_PAGE && { next: `${collection}?page=${page + 1}` }),
        items: (await Promise.all(shown.map((reply) => urlOfPost(deps, account, reply, 'replies')))).filter(Boolean),
      }
      return json(withContext(query.has('page') ? first : { id: collection, type: 'Collection', first }))
    },
    async policy({ params, host }) {
      const current = await authorOf(deps, params)
      const author = (await authorAt(deps, current, host)) ?? current
      const post = found(await deps.sharing.publicPost(author.account, validId(params.id)))
      const document = await proved(deps, author, policyDocument(objectUrl(author.view.actor, 'posts', post.id), author, post))
      return cacheable(ACTIVITY_JSON, JSON.stringify(document), lifetime(clock.now(), [post]))
    },
    async quoteAuthorization({ params, host }) {
      const current = await authorOf(deps, params)
      const { account, view } = (await authorAt(deps, current, host)) ?? current
      const origin = (): string => new URL(view.actor).origin
      return json(withContext(await authorizationDocument({ ...deps, origin }, account, validId(params.id), params['*'] ?? '')))
    },
    unit: withWaitingPage(deps, async ({ params, headers }) => {
      const id = validId(params.id)
      const account = await ownerOfPost(deps, id)
      if (!account) return missing(deps)
      // Link-preview crawlers accept any type, and need the page.
      if (!headers.accept?.includes('json')) return redirect(`${(await authorOf(deps, { did: account })).view.url}/${id}`)
      return redirect(objectUrl(actorUrl(deps.origin(), account), 'posts', id))
    }),
    nodeOutbox: async ({ headers }) => (wantsHtml(headers) ? redirect('/public') : timeline('/outbox')),
    inbox,
    async feed(request) {
      if (request.headers.authorization) return inbox(request)
      const response = await timeline('/feed')
      // The same URL serves the app and the owner's feed.
      return { ...response, headers: { 'content-type': ACTIVITY_JSON } }
    },
  }
}
