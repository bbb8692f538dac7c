/** Finds one page of posts and replies. */

import { NEAREST_AFTER_EXACT } from '../../contract/api/library/search.ts'
import type { Did } from '../../contract/ids.ts'
import { closedPosts } from '../../contract/scope.ts'
import type { ScopedCall } from '../../library/conversations/index.ts'
import { type Query, snippet } from '../../library/search/index.ts'
import { offsetWithCodes } from '../../text/terminal-codes.ts'
import { findWork, splitWorkQuery, type WorkCondition, wordsOf } from '../../text/tools/work.ts'
import type { Asked, Hit, Page } from './pages.ts'
import { searchable } from './passages.ts'
import type { PostIndex } from './post-index.ts'
import type { PostTexts } from './post-texts.ts'
import type { IndexedPost } from './source.ts'

export interface Posts {
  index: PostIndex
  texts: PostTexts
}
interface Match {
  post: IndexedPost
  /** The post itself, or that of a reply. It gives the title. */
  thread: IndexedPost
  /** The passage to show. By default, the first after the title. */
  ordinal?: number
  query: Query
  conditions?: readonly WorkCondition[]
}

/** With `file:` or `commit:`, a page ends early after this many posts that only mention it. */
const MAX_REJECTED = 100

/** Undefined if the post is gone, or does not satisfy the conditions. */
export async function hitOf(
  texts: PostTexts,
  account: Did,
  { post, thread, ordinal, query, conditions = [] }: Match,
  withoutSecrets = false,
): Promise<Omit<Hit, 'score'> | undefined> {
  const { kind, view } = post.part.source
  const social = await view(account, post.id)
  const whole = social && (await texts.of(account, post))
  const shown = whole && (await texts.shown(account, post, withoutSecrets))
  if (!social || !whole || !shown) return undefined
  const { units } = whole.content
  const works = conditions.map((condition) => findWork(units, condition))
  if (works.includes(undefined)) return undefined
  const [work] = works
  // The line about a file or commit is shown only if a passage has it, because a credential may have been removed from it.
  const withWork = work ? shown.findIndex((text) => text.includes(work.text)) : -1
  const at = withWork < 0 ? (ordinal ?? (social.title && shown.length > 1 ? 1 : 0)) : withWork
  const [passage, text = ''] = [whole.passages[at], shown[at]]
  if (!passage) return undefined
  const source = work && withWork >= 0 ? work.text : text
  const { start, corrected, ...piece } = snippet(searchable(passage, source).toWellFormed(), query)
  const offset = passage.start + text.indexOf(source)
  const placeOf = (at: number): number => offset + offsetWithCodes(source, start + at)
  const found = piece.marks.map(([from, to]): [number, number] => [placeOf(from), placeOf(to - 1) + 1])
  const title = withoutSecrets && social.title ? ((await texts.shown(account, thread, true))?.[0] ?? null) : social.title
  const { unit } = passage
  return {
    conversation: null,
    kind,
    // Removing secrets moves the text.
    social: { ...social, title, ...(unit !== undefined && { unit }), ...(kind === 'post' && !withoutSecrets && { found }) },
    role: units[unit ?? -1]?.role ?? null,
    time: post.time || null,
    snippet: piece,
    ...(corrected && { corrected }),
  }
}

/** The list is ranked again for each page, so a place in it is a number of entries. */
export async function findPosts(
  { index, texts }: Posts,
  call: ScopedCall & { signal: AbortSignal },
  input: Asked,
  skipped = 0,
): Promise<Page<number>> {
  const { prefix, withoutSecrets, limit } = input
  const { conditions, rest } = splitWorkQuery(input.q)
  const closed = await closedPosts(call.scope)
  const { documents, all, indexing } = await index.select(call.account, { ...input, closed })
  const nearest = input.nearest === true && conditions.length === 0
  const end = skipped + limit + (conditions.length > 0 ? MAX_REJECTED : 0)
  const list = await index.rank(
    call,
    documents,
    {
      q: [...conditions.map(wordsOf), rest].join(' '),
      prefix,
      nearest,
      order: input.order === 'newest' ? 'newest' : 'best',
      limit: end + (nearest ? NEAREST_AFTER_EXACT : 0),
    },
    withoutSecrets ? texts.compare : undefined,
  )
  // The ranking mixes nearest matches with the others. They go last, and the higher limit makes up for them.
  const ranked = list.hits.toSorted((a, b) => Number(a.nearest) - Number(b.nearest))
  // A score depends on the size of the whole index.
  const isScoreSafe = !withoutSecrets && closed.size === 0
  const hits: Page<number>['hits'] = []
  let place = skipped
  for (const match of ranked.slice(skipped, end)) {
    if (hits.length === limit) break
    call.signal.throwIfAborted()
    place++
    const thread = all.get(match.post.post ?? '') ?? match.post
    const hit = await hitOf(texts, call.account, { ...match, thread, conditions }, withoutSecrets)
    if (hit) hits.push({ hit: { ...hit, score: isScoreSafe ? match.score : 0, ...(match.nearest && { nearest: true }) }, place })
  }
  return {
    hits,
    last: place,
    more: place < ranked.length || list.next !== undefined,
    total: Math.max(0, list.total - (place - skipped - hits.length)),
    nearest: list.nearest === true,
    indexing,
  }
}
