/** `/edge` followed by a public path returns the author's signed statement of what is at that path. */
import { createHash } from 'node:crypto'
import type { Did } from '../../../contract/ids.ts'
import type { StoredPost } from '../../../contract/social/post.ts'
import type { BridgeDeps } from '../deps.ts'
import { type Resource, STATEMENT_PREFIX, type Statement } from '../edge/statement.ts'
import { type Author, found, replyView } from '../local.ts'
import { postNote, proved } from '../outbound/objects.ts'
import { leadingUnits, turnsOf } from '../pages/content.ts'
import { forCard, forPage } from '../pages/pages.ts'
import type { PostView } from '../pages/view.ts'
import { authorOf, ownerOfPost, postOrReply, validId } from './lookup.ts'
import { MAX_AGE_SECONDS } from './responses.ts'
import type { Endpoint, Site, SiteRequest } from './routes.ts'
import { avatarOf, cardsOf, NO_THREAD, postFile, profileData, threadOf, wholePostView } from './views.ts'

type Names = 'edgeIndex' | 'edgeNote' | 'edgeFile' | 'edgeAvatar' | 'edgeProfile' | 'edgePost'
type Description = Pick<Statement, 'resource' | 'versions' | 'expires'>

/** An edge drops older posts at each poll, so it cannot serve them while the node is offline. */
const MAX_INDEXED_POSTS = 500

const TURN_CHARACTERS = 200_000

/** Adds the fields that edges of the first release render. */
function withTurns(post: PostView): Extract<Resource, { kind: 'post' }>['post'] {
  const { units, cut } = leadingUnits(post.units, TURN_CHARACTERS)
  return { ...post, turns: turnsOf(units, post.model), truncated: cut || post.truncated, unitsTruncated: post.truncated }
}

const versionsOf = (posts: readonly StoredPost[]): Statement['versions'] =>
  Object.fromEntries(posts.map(({ id, revision }) => [id, String(revision)]))

function showing(posts: readonly StoredPost[], resource: Resource): Description {
  const expiries = posts.flatMap(({ expires }) => expires ?? [])
  return { resource, versions: versionsOf(posts), expires: expiries.length > 0 ? Math.min(...expiries) : undefined }
}

async function describeFile(mediaType: string, bytes: AsyncIterable<Uint8Array>): Promise<Resource> {
  const digest = createHash('sha256')
  for await (const piece of bytes) digest.update(piece)
  return { kind: 'file', mediaType, sha256: digest.digest('hex') }
}

export function edgeEndpoints(deps: BridgeDeps): Pick<Site, Names> {
  const { context, sharing } = deps
  /** By local account number. Dropped at each commit, because an edge polls every few seconds. */
  const indexes = new Map<number, { opened: object; until: number; versions: Promise<Statement['versions']> }>()
  context.onCommit((account) => indexes.delete(account))

  function indexOf(account: Did): Promise<Statement['versions']> {
    const opened = context.accountOf(account)
    const { id } = opened
    const now = context.clock.monotonic()
    const known = indexes.get(id)
    // Another process may have changed an account that was closed in between.
    if (known?.opened === opened && now < known.until) return known.versions
    const versions = sharing.publicPosts(account, { limit: MAX_INDEXED_POSTS }).then(({ items }) => versionsOf(items))
    versions.catch(() => indexes.delete(id))
    indexes.set(id, { opened, until: now + MAX_AGE_SECONDS * 1000, versions })
    return versions
  }

  const signed =
    (describe: (author: Author, request: SiteRequest) => Promise<Description>): Endpoint =>
    async (request) => {
      // Taken first, so that a statement never claims to be newer than its data.
      const issued = context.clock.now()
      const { did, handle, id } = request.params
      const author = await authorOf(deps, did || handle ? request.params : { did: found(await ownerOfPost(deps, validId(id))) })
      const path = request.url.slice(STATEMENT_PREFIX.length)
      const statement: Statement = { path, issued, ...(await describe(author, request)) }
      const document = await deps.delivery.prove(author.account, { edgeStatement: JSON.stringify(statement) })
      return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(document) }
    }

  return {
    edgeIndex: signed(async ({ account, profile }) => ({
      resource: { kind: 'index' },
      versions: { ...(await indexOf(account)), ...(profile.avatar && { avatar: profile.avatar.blob }) },
    })),
    edgeProfile: signed(async (author, { query }) => {
      const { items, counts, older } = await profileData(deps, author, query)
      const cards = await cardsOf(
        deps,
        items.map((post) => ({ author, post })),
      )
      return showing(items, {
        kind: 'profile',
        author: author.view,
        counts,
        posts: cards.map(({ post }) => withTurns(forCard(post))),
        older,
      })
    }),
    edgePost: signed(async (author, { params }) => {
      const id = validId(params.id)
      const item = await postOrReply(deps, author, id)
      if (!('content' in item)) {
        const post = withTurns(await replyView(deps, author, item))
        // The index lists no replies, so the edge drops this page at its next poll.
        return { resource: { kind: 'post', author: author.view, post, thread: NO_THREAD }, versions: { [id]: 'reply' } }
      }
      const post = withTurns(forPage(await wholePostView(deps, author, item)))
      return showing([item], { kind: 'post', author: author.view, post, thread: await threadOf(deps, author, id) })
    }),
    edgeNote: signed(async (author, { params }) => {
      const post = found(await sharing.publicPost(author.account, validId(params.id)))
      const json = JSON.stringify(await proved(deps, author, await postNote(deps, author, post)))
      return showing([post], { kind: 'note', json })
    }),
    edgeFile: signed(async (author, { params }) => {
      const { post, file } = await postFile(deps, author, params)
      return showing([post], await describeFile(file.mediaType, file.open(undefined, new AbortController().signal)))
    }),
    edgeAvatar: signed(async (author, { params }) => {
      const { blob, mediaType } = await avatarOf(deps, author, params.version)
      return { resource: await describeFile(mediaType, context.blobs.read(author.account, blob)), versions: { avatar: blob } }
    }),
  }
}
