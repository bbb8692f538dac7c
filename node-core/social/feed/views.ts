/** Builds feed pages and threads for the API. Each step reads for all posts at once, so a page takes a fixed number of queries. */

import type { FeedItem, Reply } from '../../contract/api/social/feed.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import { asOwner } from '../../contract/owner-scope.ts'
import type { Person } from '../../contract/social/person.ts'
import { type PostContent, type ProjectLink, type StoredPost, textOf, withoutEndedQuote } from '../../contract/social/post.ts'
import { foldTag } from '../../contract/social/post-text.ts'
import { deliveryStateOf, type Relation } from '../people/index.ts'
import { quotedText } from '../sharing/index.ts'
import { asCard, createCardFields } from './cards.ts'
import type { FeedDeps } from './deps.ts'
import { removalView } from './find-removal.ts'
import { canBeOutcome, isNamedBy } from './outcome.ts'
import { passagesOf } from './passages.ts'
import { isEditable, isReply, isShareable, outcomeId, type StoredReply } from './responses.ts'
import { belongsInLibrary, isClosed, isExpired, isOfProject, tagsOf } from './rules.ts'
import { createStats, type PostStats } from './stats.ts'
import { pageAfter, type ThreadPage } from './thread-pages.ts'
import { belongsInLog, lists, listsOf, type TimelineEntry } from './timeline.ts'

/** A page ends early, with a cursor, after skipping this many hidden posts. */
const MAX_SKIPPED = 1000
/** A page that is still short reads on in steps that grow by this factor. */
const STEP_GROWTH = 4

export interface FeedQuery {
  person?: string | undefined
  circle?: string | undefined
  tag?: string | undefined
  cards?: boolean | undefined
  project?: ProjectLink
  library?: boolean
  /** The posts that are outside the caller's scope. */
  closed: ReadonlySet<string>
  cursor?: string | undefined
  limit: number
}
export type Views = ReturnType<typeof createViews>
type RelationOf = (id: string) => Relation

const peopleIn = ({ post, via = [] }: TimelineEntry): string[] => [post.author, ...via, post.content.quote?.author ?? post.author]

const resharerOf = ({ post, via }: TimelineEntry, relationOf: RelationOf): string | undefined =>
  post.permissions.reshare ? via?.find((id) => relationOf(id).subscribed && !relationOf(id).hidden) : undefined

function isListed(account: Did, entry: TimelineEntry, byPerson: boolean, relationOf: RelationOf): boolean {
  const { post } = entry
  const { blocked, hidden, subscribed } = relationOf(post.author)
  if (byPerson) return !blocked
  if (hidden) return false
  if (belongsInLog(account, post) || post.mentions?.includes(account)) return true
  return subscribed || resharerOf(entry, relationOf) !== undefined
}

/** More of the last answer counts as one. Earlier releases do not count messages. */
function unreadOf({ post: { extent }, read }: TimelineEntry): FeedItem['unread'] {
  if (!read || !extent || extent.units <= read.units) return undefined
  const messages = extent.messages && read.messages ? Math.max(1, extent.messages - read.messages) : undefined
  return { turns: Math.max(1, extent.turns - read.turns), messages, unit: read.units }
}

/** A quote is only the quoter's claim. If the quoted post is stored here and lacks the passage, its start is shown instead. */
function quoteOf(
  account: Did,
  { author, content, quoteExpires }: StoredPost,
  quoted: StoredPost | undefined,
  relationOf: RelationOf,
  now: number,
): { quote?: PostContent['quote']; verified?: boolean } {
  const { quote } = withoutEndedQuote(content, quoteExpires, now)
  if (!quote || relationOf(quote.author).blocked) return {}
  if (quoted && (quoted.author !== quote.author || (quoted.author !== author && !quoted.permissions.quote))) return {}
  if (author === account || author === quote.author) return { quote, verified: true }
  if (!quoted) return { quote, verified: false }
  const start = quotedText(quoted.content)
  // The quote may be redacted, so compare only the text before the first redaction.
  const [opening = ''] = quote.text.split(/\[redacted|…$/)
  const isPassage = !quoted.content.warning && !quoted.limited && !start.startsWith(opening)
  if (isPassage && textOf(quoted.content).includes(quote.text.replace(/…$/, ''))) return { quote, verified: true }
  // A passage may lie beyond the excerpt that is stored here.
  return isPassage && quoted.truncated ? { quote, verified: false } : { quote: { ...quote, text: start }, verified: true }
}

/** A reply may give away what a content warning or a view limit covers. */
function outcomeOnCard(post: StoredPost, outcome: PostStats['outcome'], relationOf: RelationOf): PostStats['outcome'] {
  if (!outcome || post.content.warning || post.limited || outcome.warning) return undefined
  return isShareable(post, outcome) && !relationOf(outcome.author).hidden ? outcome : undefined
}

export function createViews(deps: FeedDeps) {
  const { clock, accountOf } = deps.context
  const { library, people, timeline, responses } = deps
  const statsOf = createStats(deps)
  const cardFieldsOf = createCardFields(deps)

  async function items(account: Did, entries: readonly TimelineEntry[]): Promise<FeedItem[]> {
    const ids = entries.map(({ post }) => post.id)
    const quotedIds = entries.flatMap(({ post }) => post.content.quote?.id ?? [])
    const [stats, quoted] = await Promise.all([statsOf(account, ids), timeline.getMany(account, quotedIds)])
    const repliers = stats.flatMap((one) => [...one.repliers.keys()])
    const relationOf = await people.relations(account, [...entries.flatMap(peopleIn), ...repliers])
    const shown = entries.map((entry, n) => ({
      entry,
      last: stats[n]?.latest.find(({ author }) => !relationOf(author).hidden),
      outcome: outcomeOnCard(entry.post, stats[n]?.outcome, relationOf),
      resharer: resharerOf(entry, relationOf),
      ...quoteOf(
        account,
        entry.post,
        quoted[quotedIds.indexOf(entry.post.content.quote?.id ?? '')]?.post,
        relationOf,
        clock.now(),
      ),
    }))
    // Looking a person up may contact their node, so it is done only for those who are shown.
    const named = shown.flatMap(({ entry, resharer, quote, last, outcome }) =>
      [entry.post.author, resharer ?? [], quote?.author ?? [], last?.author ?? [], outcome?.author ?? []].flat(),
    )
    const copies = stats.flatMap(({ saved }) => saved ?? [])
    const [personOf, kept] = await Promise.all([
      people.persons(account, named),
      library.existing(asOwner(accountOf(account)), copies),
    ])
    const pins = entries.some(({ post }) => post.circle) ? await deps.circles.pins(account) : undefined
    // One at a time, because each may open a package.
    const cardFields = await Array.fromAsync(entries, ({ post }) => cardFieldsOf(account, post))
    const removals = await Array.fromAsync(entries, ({ post }) => removalView(deps, account, post))
    return shown.map(({ entry, resharer, quote, verified, last, outcome }, n) => {
      const {
        key: _key,
        revision: _revision,
        package: _package,
        edits: _edits,
        needsApproval: _asks,
        group: _group,
        projects: _projects,
        quoteExpires: _quoteExpires,
        ...post
      } = entry.post
      const {
        saved,
        latest: _latest,
        outcome: _outcome,
        cursors: _cursors,
        lastNotable: _lastNotable,
        repliers: byWriter,
        ...counts
      } = stats[n] ?? missing()
      const hidden = [...byWriter].reduce((sum, [who, count]) => sum + (relationOf(who).hidden ? count : 0), 0)
      return {
        ...post,
        ...cardFields[n],
        ...removals[n],
        content: { ...post.content, quote },
        published: Math.min(post.published, entry.at),
        author: personOf(post.author),
        own: post.author === account,
        text: textOf(post.content),
        tags: tagsOf(entry.post),
        pinned: pins?.get(post.circle?.id ?? '')?.includes(post.id) ?? false,
        unread: unreadOf(entry),
        resharedBy: resharer ? personOf(resharer) : null,
        quoteAuthor: quote ? personOf(quote.author) : null,
        ...(quote && { quoteVerified: verified }),
        ...counts,
        replies: counts.replies - hidden,
        ...(last && { lastReply: { ...last, author: personOf(last.author), published: Math.min(last.published, clock.now()) } }),
        ...(outcome && { outcome: { id: outcome.id, author: personOf(outcome.author), text: outcome.text } }),
        saved: saved && kept.has(saved) ? saved : null,
      }
    })
  }

  async function list(
    account: Did,
    { person, circle, tag, project, library: onlyLibrary, closed, cursor, limit, cards }: FeedQuery,
  ): Promise<{ items: FeedItem[]; next: Cursor | null }> {
    const [source, ...filters] = [
      circle && lists.circle(circle),
      tag && lists.tag(foldTag(tag)),
      person && lists.person(person),
    ].flatMap((name) => name || [])
    const matches = ({ post }: TimelineEntry): boolean =>
      !isExpired(post, clock.now()) &&
      !isClosed(post, closed) &&
      (!onlyLibrary || belongsInLibrary(post)) &&
      (!project || isOfProject(post, project)) &&
      (!source || [source, ...filters].every((name) => listsOf(post).includes(name)))
    const listed: TimelineEntry[] = []
    const page = async (next: Cursor | null) => ({
      items: (await items(account, listed)).map((item) => (cards ? asCard(item) : item)),
      next,
    })
    let skipped = 0
    for (let size = limit, from = cursor; ; size = Math.min(size * STEP_GROWTH, MAX_SKIPPED - skipped + limit)) {
      const rows = await timeline.scan(account, source, from, size)
      const candidates = new Set(rows.flatMap(({ entry }) => (entry && matches(entry) ? entry : [])))
      const relationOf = await people.relations(account, [...candidates].flatMap(peopleIn))
      for (const { entry, next } of rows) {
        if (entry && candidates.has(entry) && isListed(account, entry, person !== undefined, relationOf)) listed.push(entry)
        else skipped++
        if (next === null || listed.length === limit || skipped >= MAX_SKIPPED) return await page(next)
        from = next
      }
      if (rows.length === 0) return await page(null)
    }
  }

  const deliveryOf = async (account: Did, messages: readonly string[]): Promise<Reply['delivery']> =>
    messages.length > 0 ? deliveryStateOf(people, account, (await deps.delivery.recipients(account, messages)).states) : null

  async function replyOf(
    account: Did,
    { id, post, body, unverified, queued, relayed, approval, remote }: StoredReply,
    author: Person,
  ): Promise<Reply> {
    const delivery = await deliveryOf(account, [relayed ?? [], queued ?? []].flat())
    const editedAt = body.edited ?? remote?.edited
    const reviewer = (body.parent ?? post).author
    const wasRefused = delivery?.outstanding.some(({ person, state }) => person.id === reviewer && state === 'failed')
    return {
      id,
      post: post.id,
      parent: body.parent?.id ?? null,
      author,
      own: author.id === account,
      text: body.text,
      warning: body.warning,
      published: Math.min(body.published, clock.now()),
      edited: editedAt ? Math.min(editedAt, clock.now()) : undefined,
      public: body.public,
      verified: !unverified,
      // Nobody will decide on a reply that never arrived.
      approval: approval === 'pending' && wasRefused ? undefined : approval,
      permissions: remote?.permissions,
      ...(await removalView(deps, account, { id, author: author.id })),
      delivery,
    }
  }

  /** Returns a function that tells whether a reply to this post is its outcome, and what the account can do with the reply. */
  async function statesIn(
    account: Did,
    id: string,
  ): Promise<(reply: StoredReply) => Pick<Reply, 'outcome' | 'editable' | 'pinnable'>> {
    const [post, pin] = await Promise.all([timeline.find(account, id), responses.get(account, outcomeId(id))])
    if (!post) return () => ({})
    const isOwn = post.author === account
    return (reply) => ({
      ...(canBeOutcome(post, reply) && isNamedBy(pin, reply) && { outcome: true }),
      ...(reply.author === account && (isOwn || post.permissions.comment) && isEditable(post, reply) && { editable: true }),
      ...(isOwn && canBeOutcome(post, reply) && { pinnable: true }),
    })
  }

  async function shownReplies(account: Did, post: string, stored: readonly StoredReply[]): Promise<Reply[]> {
    const authorsOf = (some: readonly StoredReply[]): string[] => some.map(({ author }) => author)
    const relationOf = await people.relations(account, authorsOf(stored))
    const shown = stored.filter(({ author }) => !relationOf(author).hidden)
    const personOf = await people.persons(account, authorsOf(shown))
    const passages = await passagesOf(deps, account, post, shown)
    const stateOf = await statesIn(account, post)
    const counts = await responses.countsOf(
      account,
      shown.map(({ id }) => id),
    )
    return await Promise.all(
      shown.map(async (reply, n) => ({
        ...(await replyOf(account, reply, personOf(reply.author))),
        ...stateOf(reply),
        likes: counts[n]?.likes,
        liked: counts[n]?.liked,
        passage: passages.get(reply.id),
      })),
    )
  }

  return {
    list,
    /** These posts in order, without those that are gone or whose author is hidden. */
    async listed(account: Did, ids: readonly string[]): Promise<FeedItem[]> {
      const entries = (await timeline.getMany(account, ids)).flatMap((one) =>
        one && !isExpired(one.post, clock.now()) ? one : [],
      )
      const relationOf = await people.relations(account, entries.flatMap(peopleIn))
      return await items(
        account,
        entries.filter(({ post }) => !relationOf(post.author).hidden),
      )
    },
    replies: async (account: Did, post: string): Promise<Reply[]> =>
      await shownReplies(account, post, await responses.replies(account, post)),
    /** Replies of hidden people are left out, so a page can have fewer than `limit` replies. */
    async replyPage(
      account: Did,
      post: string,
      page: ThreadPage,
    ): Promise<{ replies: Reply[]; next: Cursor | null; hasNotableLater?: boolean }> {
      const [stats] = await statsOf(account, [post])
      const { ids, next } = pageAfter(stats?.cursors ?? [], page)
      const replies = await shownReplies(account, post, (await responses.getMany(account, ids)).filter(isReply))
      if (page.newest) return { replies, next }
      return { replies, next, hasNotableLater: next !== null && (stats?.lastNotable ?? '') > next }
    },
    item: async (account: Did, entry: TimelineEntry): Promise<FeedItem> => (await items(account, [entry]))[0] ?? missing(),
    reply: async (account: Did, reply: StoredReply): Promise<Reply> => ({
      ...(await replyOf(account, reply, await people.person(account, reply.author))),
      ...(await statesIn(account, reply.post.id))(reply),
      passage: (await passagesOf(deps, account, reply.post.id, [reply])).get(reply.id),
    }),
  }
}

function missing(): never {
  throw new VivimError('internal')
}
