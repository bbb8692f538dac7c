/** Builds feed pages and threads for the API. Mutes, blocks and expiry apply on every read. */
import type { FeedItem, Reply } from '../../contract/api/feed.ts'
import type { Cursor, Did } from '../../contract/ids.ts'
import { type StoredPost, textOf } from '../../contract/social/post.ts'
import { foldTag } from '../../contract/social/post-text.ts'
import { quotedText } from '../sharing/index.ts'
import type { FeedDeps } from './deps.ts'
import type { StoredReply } from './responses.ts'
import { isExpired, tagsOf } from './rules.ts'
import { savedCopy } from './save.ts'
import { belongsInLog, lists, listsOf, type TimelineEntry } from './timeline.ts'

/** A page ends early, with a cursor, after skipping this many hidden posts. */
const MAX_SKIPPED = 1000

interface Query {
  person?: string | undefined
  circle?: string | undefined
  tag?: string | undefined
  cursor?: string | undefined
  limit: number
}
export type Views = ReturnType<typeof createViews>

export function createViews(deps: FeedDeps) {
  const { clock } = deps.context
  const { people, timeline, responses } = deps

  async function resharerOf(account: Did, { post, via = [] }: TimelineEntry): Promise<string | undefined> {
    for (const id of post.permissions.reshare ? via : [])
      if ((await people.isSubscribed(account, id)) && !(await people.isHidden(account, id))) return id
    return undefined
  }

  async function isListed(account: Did, entry: TimelineEntry, byPerson: boolean): Promise<boolean> {
    const { post } = entry
    if (isExpired(post, clock.now())) return false
    if (byPerson) return !(await people.isBlocked(account, post.author))
    if (await people.isHidden(account, post.author)) return false
    if (belongsInLog(account, post) || post.mentions?.includes(account)) return true
    return (await people.isSubscribed(account, post.author)) || (await resharerOf(account, entry)) !== undefined
  }

  /** A quote is only the quoter's claim. If the quoted post is stored here, its own author and text are shown instead. */
  async function quoteOf(account: Did, { author, content: { quote } }: StoredPost) {
    if (!quote || (await people.isBlocked(account, quote.author))) return {}
    const quoted = (await timeline.get(account, quote.id))?.post
    if (quoted && (quoted.author !== quote.author || (quoted.author !== author && !quoted.permissions.quote))) return {}
    if (author === account || author === quote.author) return { quote, verified: true }
    return quoted ? { quote: { ...quote, text: quotedText(quoted.content) }, verified: true } : { quote, verified: false }
  }

  async function item(account: Did, entry: TimelineEntry): Promise<FeedItem> {
    const { key: _key, revision: _revision, package: _package, ...post } = entry.post
    const { id, content } = post
    const counted = await responses.reactions(account, id)
    const reported = await responses.totals.get(account, id)
    const resharer = await resharerOf(account, entry)
    const { quote, verified } = await quoteOf(account, entry.post)
    return {
      ...post,
      content: { ...content, quote },
      published: Math.min(post.published, entry.at),
      author: await people.person(account, post.author),
      own: post.author === account,
      text: textOf(content),
      tags: tagsOf(entry.post),
      resharedBy: resharer ? await people.person(account, resharer) : null,
      quoteAuthor: quote ? await people.person(account, quote.author) : null,
      ...(quote && { quoteVerified: verified }),
      replies: await responses.count(account, id, 'reply'),
      likes: Math.max(counted.likes, reported?.likes ?? 0),
      reshares: Math.max(counted.reshares, reported?.reshares ?? 0),
      liked: counted.likes > 0 && (await responses.hasReacted(account, 'like', id)),
      reshared: counted.reshares > 0 && (await responses.hasReacted(account, 'reshare', id)),
      saved: await savedCopy(deps, account, id),
    }
  }

  async function list(
    account: Did,
    { person, circle, tag, cursor, limit }: Query,
  ): Promise<{ items: FeedItem[]; next: Cursor | null }> {
    const filters = [circle && lists.circle(circle), tag && lists.tag(foldTag(tag)), person && lists.person(person)].flatMap(
      (name) => name || [],
    )
    const items: FeedItem[] = []
    for (let skipped = 0, from = cursor; ; ) {
      const page = await timeline.page(account, filters[0], from, limit - items.length)
      for (const entry of page.items) {
        const matches = filters.every((name) => listsOf(entry.post).includes(name))
        if (matches && (await isListed(account, entry, person !== undefined))) items.push(await item(account, entry))
        else skipped++
      }
      if (page.next === null || items.length === limit || skipped >= MAX_SKIPPED) return { items, next: page.next }
      from = page.next
    }
  }

  const reply = async (account: Did, { id, post, author, body, unverified }: StoredReply): Promise<Reply> => ({
    id,
    post: post.id,
    parent: body.parent?.id ?? null,
    author: await people.person(account, author),
    own: author === account,
    text: body.text,
    warning: body.warning,
    published: Math.min(body.published, clock.now()),
    public: body.public,
    verified: !unverified,
  })

  async function replies(account: Did, post: string): Promise<Reply[]> {
    const shown: Reply[] = []
    for (const stored of await responses.replies(account, post))
      if (!(await people.isHidden(account, stored.author))) shown.push(await reply(account, stored))
    return shown
  }

  return { item, list, reply, replies }
}
