/** Decides what a phone keeps of the social screens, fetches it, and erases every other copy. */

import type { z } from 'zod'
import { anonymousPosts } from '../../../node-core/contract/api/social/anonymous-posts.ts'
import { type Chat, chats } from '../../../node-core/contract/api/social/chats.ts'
import { circles } from '../../../node-core/contract/api/social/circles.ts'
import { type FeedItem, feed, inCards } from '../../../node-core/contract/api/social/feed.ts'
import { notifications } from '../../../node-core/contract/api/social/notifications.ts'
import { people } from '../../../node-core/contract/api/social/people.ts'
import { posts } from '../../../node-core/contract/api/social/posts.ts'
import { shares } from '../../../node-core/contract/api/social/shares.ts'
import { ignoreErrors, isVivimError } from '../../../node-core/contract/errors.ts'
import type { Method, Output, ReadMethod } from '../../../node-core/contract/method.ts'
import type { Person } from '../../../node-core/contract/social/person.ts'
import { textOf } from '../../../node-core/contract/social/post.ts'
import { everything, isOutdated, occursIn, type Subject } from '../../../node-core/contract/subjects.ts'
import type { Call, Client } from '../../client.ts'
import { readCards } from '../../read-cards.ts'
import { eachInParallel, inParallel, together } from '../in-parallel.ts'
import { requestTimeoutMs, withTimeout } from '../timeout.ts'
import { type Copies, type CopyFacts, copyId } from './copies.ts'

export const keptLimits = { posts: 60, opened: 20, chats: 50, messages: 50, people: 200, pictureBytes: 8 * 1024 * 1024 } as const
export const relations = ['following', 'followers', 'muted', 'blocked'] as const

const kinds = ['list', 'text', 'content', 'avatar', 'picture'] as const
/** When space runs out, later kinds go first, and the oldest within a kind. */
const rankOf = (kind: (typeof kinds)[number], time = 0): number => kinds.indexOf(kind) * 1e13 - Math.min(time, 9e12)
const quotesPost = (kind: string): boolean => /^(share|reply|like|reshare|quote|mention|consent-request)$/.test(kind)

export interface PrefetchDeps {
  readonly call: Call
  readonly download: Client['download']
  readonly copies: Copies
  readonly self: Person
  /** Posts that the user opened lately. They are kept even if they are not among the newest. */
  readonly opened: readonly string[]
  /** The lists that show these subjects are fetched again, and with them the threads and chats that a list shows to have changed. */
  readonly changed: readonly Subject[]
  /** The threads, chats and profiles that show these are fetched again. No list shows that an older message was edited or deleted. */
  readonly recheck: readonly Subject[]
  readonly signal: AbortSignal
}
type Facts = Omit<CopyFacts, 'id'>

/** One refresh. Call `text` and then `content`, which can be slow because the node may have to ask other nodes. */
export async function startPrefetch({ call, download, copies, self, opened, changed, recheck, signal }: PrefetchDeps) {
  const before = new Map((await copies.rows()).map((row) => [row.id, row]))
  const wanted = new Set<string>()
  const persons = new Map([[self.id, self]])
  const later: { rank: number; from: string; run(): Promise<void> }[] = []
  const meet = (all: readonly Person[]): void => {
    for (const person of all) if (persons.size < keptLimits.people) persons.set(person.id, person)
  }

  /** Undefined if it is gone, or if this device may not read it. */
  const ask = <M extends Method>(method: M, input: z.input<M['input']>): Promise<Output<M> | undefined> =>
    call(method, input, signal).catch((error: unknown) => {
      if (isVivimError(error, 'not-found', 'forbidden')) return undefined
      throw error
    })

  /** Returns the copy, and first replaces it if it is missing, of another version, or shows one of `subjects`. */
  async function keep<M extends ReadMethod>(
    method: M,
    input: z.input<M['input']>,
    facts: Facts,
    subjects: readonly Subject[],
    load: () => Promise<Output<M> | undefined> = () => ask(method, input),
  ): Promise<Output<M> | undefined> {
    signal.throwIfAborted()
    const id = copyId(method, input)
    const kept = before.get(id)?.version === facts.version ? await copies.get(method, input) : undefined
    const value = kept && !isOutdated(method.shows, subjects, (named) => occursIn([input, kept], named)) ? kept : await load()
    if (!value) return undefined
    wanted.add(id)
    if (value !== kept && JSON.stringify(value) !== JSON.stringify(kept)) await copies.put({ ...facts, id }, value)
    return value
  }
  const list = <M extends ReadMethod>(
    method: M,
    input: z.input<M['input']>,
    trim: (answer: Output<M>) => Output<M> = (answer) => answer,
    subjects = changed,
  ): Promise<Output<M> | undefined> =>
    keep(method, input, { rank: rankOf('list') }, subjects, async () => {
      const answer = await ask(method, input)
      return answer && trim(answer)
    })

  function picture<M extends Method>(from: string, method: M, input: z.input<M['input']>, given: Facts, size: number): void {
    const facts = { ...given, id: copyId(method, input) }
    async function run(): Promise<void> {
      if (!(await copies.fits(facts, size))) return
      const read = async (limited: AbortSignal) => (await download(method, input, limited)).arrayBuffer()
      const bytes = new Uint8Array(await withTimeout(requestTimeoutMs, signal, read))
      if (bytes.length <= keptLimits.pictureBytes) await copies.putBytes(facts, bytes)
    }
    if (before.get(facts.id)?.version === facts.version) wanted.add(facts.id)
    else if (size <= keptLimits.pictureBytes) later.push({ rank: facts.rank, from, run })
  }

  async function keepPost(post: FeedItem): Promise<void> {
    const { id, expires, published, author } = post
    const facts = { post: id, expires, version: `${post.updated} ${expires} ${post.extent?.units}` }
    const version = `${facts.version} ${post.replies} ${post.likes} ${post.liked} ${post.unread?.turns} ${post.version}`
    const thread = await keep(
      feed['feed.thread'],
      { id },
      { ...facts, version, rank: rankOf('text', published) },
      post.replies > 0 || !post.version ? recheck : [],
      async () =>
        post.replies === 0 && !post.truncated
          ? { post: { ...post, text: textOf(post.content) }, replies: [] }
          : await ask(feed['feed.thread'], { id, stored: true }),
    )
    meet([author, ...(thread?.replies ?? []).map((reply) => reply.author)])
    // A view limit may be newer than the list.
    if (!thread || thread.post.limited) return
    // `post` may be only a card.
    const { truncated, content: start } = thread.post
    async function keepContent(): Promise<void> {
      const content = truncated ? await keep(posts['posts.open'], { post: id }, whole, []) : start
      for (const [index, { kind, size }] of content?.attachments.entries() ?? [])
        if (kind === 'image')
          picture(author.id, posts['posts.file'], { post: id, index }, { ...facts, rank: rankOf('picture', published) }, size)
    }
    const whole = { ...facts, rank: rankOf('content', published) }
    if (!truncated || before.get(copyId(posts['posts.open'], { post: id }))?.version === facts.version) await keepContent()
    else later.push({ rank: whole.rank, from: author.id, run: keepContent })
  }

  async function keepPosts(): Promise<void> {
    // The author's own card does not say that views are limited.
    const own = await list(shares['shares.list'], { limit: keptLimits.posts }, (page) => ({
      ...page,
      items: page.items.map((share) =>
        share.policy.maxViews === null && share.state !== 'revoked'
          ? { ...share, expires: share.policy.expires ?? undefined }
          : { ...share, title: null, summary: '', link: null },
      ),
    }))
    const mayKeep = (post: FeedItem): boolean =>
      !post.limited && (!post.own || own?.items.find(({ id }) => id === post.id)?.policy.maxViews === null)
    const newest = await keep(feed['feed.list'], {}, { rank: rankOf('list') }, changed, async () => {
      const held = await copies.get(feed['feed.list'], {})
      const page = await readCards(call, { limit: keptLimits.posts }, held?.items, signal).catch(ignoreErrors('forbidden'))
      return page && { ...page, items: page.items.filter(mayKeep) }
    })
    const kept = new Map(newest?.items.map((post) => [post.id, post]))
    for (const id of opened.filter((one) => !kept.has(one))) {
      const copy = await copies.get(feed['feed.thread'], { id })
      const known = isOutdated(inCards, changed, (named) => occursIn(copy, named)) ? undefined : copy
      const post = (known ?? (await ask(feed['feed.thread'], { id, stored: true })))?.post
      if (post && mayKeep(post)) kept.set(id, post)
    }
    // Erase first, because the contact may be brief.
    await copies.drop([...before.values()].filter(({ post }) => post && !kept.has(post)))
    // A notice quotes a post only while that post is kept.
    const mayQuoteOthers = changed.some(({ kind }) => kind === 'timeline' || kind === 'shares')
    await list(
      notifications['notifications.list'],
      {},
      (page) => ({
        ...page,
        items: page.items.map((notice) => {
          const post = kept.get(notice.subject ?? '')
          return post ? { ...notice, expires: post.expires } : quotesPost(notice.kind) ? { ...notice, text: '' } : notice
        }),
      }),
      mayQuoteOthers ? everything : changed,
    )
    await eachInParallel(kept.values(), keepPost)
  }

  async function keepChat({ id: chat, last, members }: Chat): Promise<void> {
    meet(members)
    const facts = { rank: rankOf('text', last?.time), version: `${last?.id} ${last?.edited} ${last?.deleted}` }
    const page = await keep(chats['chats.messages'], { chat, limit: keptLimits.messages }, facts, recheck)
    for (const { id: message, files, time } of page?.items ?? [])
      for (const [index, { stored, mime, size }] of files.entries())
        if (stored && mime.startsWith('image/'))
          picture(chat, chats['chats.file'], { chat, message, index }, { rank: rankOf('picture', time), version: '' }, size)
  }

  async function keepCircles(): Promise<void> {
    await eachInParallel(
      (await list(circles['circles.list'], { limit: 200 }))?.items ?? [],
      async ({ id: circle, anonymous }) => {
        const detail = await list(circles['circles.get'], { circle })
        meet(detail?.members.map(({ person }) => person) ?? [])
        if (anonymous) await list(anonymousPosts['anonymous-posts.list'], { circle })
      },
    )
  }

  async function keepPeople(): Promise<void> {
    await list(people['requests.list'], {}, (page) => ({
      ...page,
      items: page.items.map((request) => (quotesPost(request.kind) ? { ...request, text: '' } : request)),
    }))
    const listed: Person[] = []
    await eachInParallel(relations, async (relation) => {
      const page = await list(people['people.list'], { relation, limit: keptLimits.people })
      listed.push(...(page?.items ?? []))
    })
    meet(listed)
    await eachInParallel(persons.values(), async ({ id: person, avatar: version }) => {
      if (!listed.some(({ id }) => id === person)) await keep(people['people.get'], { person }, { rank: rankOf('text') }, recheck)
      if (version) picture(person, people['people.avatar'], { person, version }, { rank: rankOf('avatar'), version: '' }, 0)
    })
  }

  return {
    async text(): Promise<void> {
      await keepPosts()
      const lists = [{ limit: keptLimits.chats }, { requests: true, limit: 10 }]
      const keepChats = async (input: (typeof lists)[number]) =>
        eachInParallel((await list(chats['chats.list'], input))?.items ?? [], keepChat)
      await together(...lists.map(keepChats), keepCircles())
      await keepPeople()
      await copies.drop([...before.values()].filter(({ id }) => !wanted.has(id)))
    },
    /** Fetches long posts and pictures. What fails is left for the next refresh. */
    async content(): Promise<void> {
      const silent = new Set<string>()
      const next = () => later.sort((a, b) => b.rank - a.rank).pop()
      async function run(task: (typeof later)[number]): Promise<void> {
        signal.throwIfAborted()
        try {
          if (!silent.has(task.from)) await task.run()
        } catch (error) {
          // Each further request for this person's content would wait as long.
          if (isVivimError(error, 'unavailable')) silent.add(task.from)
        }
      }
      // A long post adds its pictures.
      while (later.length > 0) await inParallel(next, run)
    },
  }
}
