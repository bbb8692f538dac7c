/**
 * The MCP tools for what other people shared. Each call reads the posts as they are now, so a revoked or expired one is gone
 * at once. Everything that others wrote is marked, and loses the tags to which agent programs give authority.
 */
import { type FeedItem, MAX_THREAD_PAGE, type Reply } from '../../contract/api/social/feed.ts'
import { ignoreErrors, VivimError } from '../../contract/errors.ts'
import type { Cursor } from '../../contract/ids.ts'
import type { Person } from '../../contract/social/person.ts'
import type { PostContent, PostUnit } from '../../contract/social/post.ts'
import {
  type AssistantFilter,
  type AssistantText,
  assistantFilter,
  bareSecrets,
  type ExcerptSource,
  excerptSourceIn,
  fromChecked,
  ownText,
} from '../../library/redaction/index.ts'
import { bestFix, isSummaryUnit, summaryNames } from '../../text/tools/shared-summary.ts'
import { withoutAuthority } from '../continuing/index.ts'
import type { ApiCall } from '../host.ts'
import type { CircleAccess } from './circles.ts'
import type { IsoDate } from './days.ts'
import { pageOfTexts } from './paging.ts'
import { FOREIGN, meaningNoteOf, postIdOf, type ToolResult, type Tools } from './results.ts'
import type { SharedToolName } from './tool-definitions.ts'

/** `list_replies` looks at this many of the user's newest shares. */
const RECENT_SHARES = 100

const plain = (text: AssistantText | undefined): AssistantText | undefined =>
  text ? fromChecked(text, withoutAuthority) : undefined

async function authorOf({ name, handle }: Person, own: boolean, filter: AssistantFilter): Promise<ToolResult> {
  const [author] = await filter.texts([`${name} (@${handle})`])
  return { author: author && fromChecked(author, (text) => withoutAuthority(text).replace(/\s+/g, ' ')), ...(!own && FOREIGN) }
}

/** Tool calls and system prompts are quoted, as in a continued conversation. */
function textOf({ kind, role }: PostUnit, name: AssistantText | undefined, text: AssistantText): string {
  const label =
    kind === 'tool-call'
      ? `tool call, quoted: ${name ?? ''}`
      : kind === 'tool-result' || role === 'tool'
        ? 'tool result, quoted:'
        : role === 'system'
          ? 'system prompt, quoted:'
          : undefined
  return label ? withoutAuthority(`Earlier ${label}\n${text}`).replace(/^/gm, '> ') : withoutAuthority(text)
}

interface ReplyInPost {
  reply: Reply
  postTitle: string | undefined
  source(): Promise<ExcerptSource>
}

async function replyOf({ reply, postTitle, source }: ReplyInPost, filter: AssistantFilter): Promise<ToolResult> {
  const { id, post, parent, author, own, published, passage } = reply
  const [title, quotes, text] = (await filter.excerpts([postTitle ?? '', passage?.text ?? '', reply.text], source)).map(plain)
  return {
    reply: postIdOf(id),
    post: postIdOf(post),
    answers: parent ? postIdOf(parent) : undefined,
    ...(await authorOf(author, own, filter)),
    time: new Date(published).toISOString() as IsoDate,
    ...(passage && { quotes, unit: passage.unit }),
    text,
    title,
  }
}

export function createSharedTools(call: ApiCall, access: CircleAccess): Pick<Tools, SharedToolName> {
  const { circles = [], tags, projects, circlesOnly } = access
  const filter = assistantFilter(access)
  const isReadable = ({ circle, own, permissions, limited }: FeedItem): boolean =>
    circles.includes(circle?.id ?? '') && (own || permissions.save) && !limited
  /** A reply can quote its post, so a limit to tags or projects also hides the replies outside the circles. */
  const mayReadReplies = (post: FeedItem): boolean =>
    isReadable(post) || (post.own && !circlesOnly && tags.length + projects.length === 0)

  /** Only the excerpt while the package cannot be opened. */
  const contentOf = async (post: FeedItem): Promise<PostContent> =>
    post.truncated ? await call('posts.open', { post: post.id }).catch(() => post.content) : post.content

  /** Any turn of a post may show that a word in its title, its summary or a quotation of it is a secret. */
  function sourceOf(post: FeedItem): () => Promise<ExcerptSource> {
    let source: Promise<ExcerptSource> | undefined
    return () => {
      source ??= contentOf(post).then(({ comment = '', units }) =>
        excerptSourceIn([comment, ...units.map(({ text }) => text)], bareSecrets(units)),
      )
      return source
    }
  }

  /** The fix in a post's summary for the error that `query` quotes. */
  async function fixOf(id: string, query: string): Promise<AssistantText | undefined> {
    const { post } = await call('feed.thread', { id, stored: true, limit: 1 })
    if (!isReadable(post)) return undefined
    // The summary comes first, so an excerpt nearly always has all of it.
    const isCut = post.truncated && post.content.units.length > 0 && post.content.units.every(isSummaryUnit)
    const { units } = isCut ? await contentOf(post) : post.content
    const fixes = units.filter(({ name }) => name === summaryNames.fix)
    const texts = await filter.excerpts(
      fixes.map(({ code, text }) => code ?? text),
      sourceOf(post),
    )
    return plain(bestFix(texts, query, (text) => text))
  }

  /** At least `count` replies if the thread has as many, newest first. Error: `not-found`. */
  async function newestReplies(id: string, count: number): Promise<ReplyInPost[]> {
    const found: ReplyInPost[] = []
    const limit = Math.min(count, MAX_THREAD_PAGE)
    let cursor: Cursor | undefined
    let source: ReplyInPost['source'] | undefined
    do {
      const { post, replies, next } = await call('feed.thread', { id, newest: true, limit, cursor })
      if (!mayReadReplies(post)) throw new VivimError('not-found')
      source ??= sourceOf(post)
      for (const reply of replies) found.push({ reply, postTitle: post.content.title, source })
      cursor = next ?? undefined
    } while (cursor && found.length < count)
    return found
  }

  /** The user's newest shares that have replies, ordered by their latest reply. Muting can hide that reply, and the share then comes first. */
  async function recentThreads(): Promise<{ id: string; latest: number }[]> {
    const { did } = await call('account.get', {})
    const { items } = await call('feed.list', { person: did, cards: true, limit: RECENT_SHARES })
    return items
      .filter((post) => post.replies > 0 && mayReadReplies(post))
      .map(({ id, lastReply }) => ({ id, latest: lastReply?.published ?? Number.MAX_SAFE_INTEGER }))
      .sort((a, b) => b.latest - a.latest)
  }

  return {
    async search_shared({ query, limit, cursor }) {
      const scope = { in: 'posts', circle: circles, reusable: true, withoutSecrets: !access.showSecrets } as const
      const page = await call('search.find', { q: query, prefix: false, nearest: true, meaning: true, limit, cursor, ...scope })
      const items: ToolResult[] = []
      for (const { social, kind, snippet, nearest, meaning } of page.items) {
        if (!social?.post) continue
        const [title, text] = (await filter.texts([social.title ?? '', snippet.text])).map(plain)
        const author = await authorOf(social.person, social.own === true, filter)
        const fix = kind === 'post' ? await fixOf(social.post, query).catch(ignoreErrors('not-found')) : undefined
        items.push({ post: postIdOf(social.post), title, kind, ...author, text, fix, nearest, meaning })
      }
      const note = page.nearest &&
        items.length > 0 && { note: ownText`Nothing has all the words. These are the nearest matches.` }
      return { ...note, ...meaningNoteOf(page), items, next: page.next }
    },

    async read_post({ post: id, cursor }) {
      const { post } = await call('feed.thread', { id, limit: 1 })
      if (!isReadable(post)) throw new VivimError('not-found')
      const { units, title, comment } = post.truncated ? await call('posts.open', { post: post.id }) : post.content
      const [shownTitle, shownComment, ...texts] = await filter.texts(
        [title ?? '', comment ?? '', ...units.map(({ text }) => text), ...units.map(({ name = '' }) => name)],
        bareSecrets(units),
      )
      const [first = 0, offset = 0] = cursor?.split('.').map(Number) ?? []
      const shown = (unit: PostUnit, at: number): AssistantText =>
        fromChecked(texts[at] ?? ownText``, (text) => textOf(unit, texts[units.length + at], text))
      const { items, next } = pageOfTexts(units, shown, [first, offset], 200)
      return {
        post: postIdOf(post.id),
        title: plain(shownTitle),
        ...(await authorOf(post.author, post.own, filter)),
        replies: post.replies,
        ...(!cursor && { comment: plain(shownComment) }),
        items: items.map(({ element, index, text }) => ({
          unit: index,
          role: element.role === 'user' ? 'user' : 'assistant',
          text,
        })),
        next: next ? ownText`${next[0]}.${next[1]}` : null,
      }
    },

    async list_replies({ post: wanted, limit, cursor }) {
      const [start, end] = [Number(cursor ?? 0), Number(cursor ?? 0) + limit]
      const threads = wanted ? [{ id: wanted, latest: Infinity }] : await recentThreads()
      const found: ReplyInPost[] = []
      for (const { id, latest } of threads) {
        // One reply beyond the page shows that there is another page.
        if ((found[end]?.reply.published ?? -Infinity) > latest) break
        found.push(...(await newestReplies(id, end + 1)))
        found.sort((a, b) => b.reply.published - a.reply.published || a.reply.post.localeCompare(b.reply.post))
      }
      const page = found.slice(start, end)
      return {
        items: await Promise.all(page.map((one) => replyOf(one, filter))),
        next: end < found.length ? ownText`${end}` : null,
      }
    },
  }
}
