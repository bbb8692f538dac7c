/**
 * The facts by which a circle's library is filtered and sorted. Posts are encrypted, so the database cannot do that. A circle is
 * read once, and then only the posts that have changed.
 */
import { setImmediate } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { Did } from '../../contract/ids.ts'
import { assistantName } from '../../contract/library/assistant-name.ts'
import type { MadeKind } from '../../contract/library/made.ts'
import { madeIn } from '../../contract/social/post-made.ts'
import { createLocks } from '../../util/lock.ts'
import type { FeedDeps } from './deps.ts'
import { loggedResponses, postOfGroup } from './responses.ts'
import { belongsInLibrary, tagsOf } from './rules.ts'
import { lists, loggedPosts, type TimelineEntry } from './timeline.ts'

export interface IndexedPost {
  id: string
  at: number
  author: string
  tags: string[]
  assistant: string | undefined
  made: readonly MadeKind[]
  likes: number
  expires: number
  /** The id of the post that it quotes, or empty. */
  quoted: string
  isInLibrary: boolean
  isLimited: boolean
  maySave: boolean
}
export interface CircleIndex {
  byId: Map<string, IndexedPost>
  newest: IndexedPost[]
  likes: IndexedPost[]
  authors: string[]
}

const CIRCLES_IN_MEMORY = 50
const POSTS_PER_STEP = 50
/** After more changes than this, the circle is read again. */
const MAX_CHANGED = 500

function sorted(byId: CircleIndex['byId']): CircleIndex {
  const newest = [...byId.values()].sort((a, b) => b.at - a.at || (a.id < b.id ? 1 : -1))
  return {
    byId,
    newest,
    likes: newest.toSorted((a, b) => b.likes - a.likes),
    authors: [...new Set(newest.map(({ author }) => author))],
  }
}

export type CircleIndexes = ReturnType<typeof createCircleIndex>

export function createCircleIndex({ context, responses, timeline }: FeedDeps) {
  const slots = new LRUCache<string, { account: number; changed: Set<string>; index?: CircleIndex | undefined }>({
    max: CIRCLES_IN_MEMORY,
  })
  const exclusive = createLocks()

  /** Without `post`, any may have changed. */
  function outdate(account: number, post?: string): void {
    for (const [key, slot] of [...slots.entries()])
      if (slot.account === account && (post === undefined || slot.changed.add(post).size > MAX_CHANGED)) slots.delete(key)
  }
  context.onCommit((account, _contentOnly, changed, _midImport, libraryOnly) => {
    if (!changed && !libraryOnly) outdate(account)
    for (const { collection, key, group } of changed ?? []) {
      if (collection === loggedPosts.name) outdate(account, key)
      // A response is deleted only with its post.
      else if (collection === loggedResponses.name && group) outdate(account, postOfGroup(group))
    }
  })
  timeline.onCached(outdate)
  responses.onCached(outdate)

  async function add(
    account: Did,
    circle: string,
    byId: CircleIndex['byId'],
    found: readonly (TimelineEntry | undefined)[],
  ): Promise<void> {
    const entries = found.flatMap((entry) => (entry?.post.circle?.id === circle ? entry : []))
    const counts = await responses.countsOf(
      account,
      entries.map(({ post }) => post.id),
    )
    for (const [n, { post, at }] of entries.entries()) {
      const { id, author, expires = Infinity, content } = post
      byId.set(id, {
        id,
        at,
        author,
        expires,
        tags: tagsOf(post),
        assistant: content.model && !content.warning ? assistantName(content.model) : undefined,
        // Only the excerpt is at hand, and releases up to 0.7.0 neither send nor pass on `made`.
        made: content.warning ? [] : (post.extent?.made ?? madeIn(content)),
        likes: counts[n]?.likes ?? 0,
        quoted: content.quote?.id ?? '',
        isInLibrary: belongsInLibrary(post),
        isLimited: Boolean(post.limited),
        maySave: post.permissions.save,
      })
    }
    await setImmediate()
  }

  async function load(account: Did, circle: string): Promise<CircleIndex> {
    const byId: CircleIndex['byId'] = new Map()
    let cursor: string | undefined
    do {
      const rows = await timeline.scan(account, lists.circle(circle), cursor, POSTS_PER_STEP)
      await add(
        account,
        circle,
        byId,
        rows.map(({ entry }) => entry),
      )
      cursor = rows.at(-1)?.next ?? undefined
    } while (cursor)
    return sorted(byId)
  }

  async function update(account: Did, circle: string, index: CircleIndex, changed: string[]): Promise<CircleIndex> {
    if (changed.length === 0) return index
    const byId = new Map(index.byId)
    for (const id of changed) byId.delete(id)
    while (changed.length > 0)
      await add(account, circle, byId, await timeline.getMany(account, changed.splice(0, POSTS_PER_STEP)))
    return sorted(byId)
  }

  return {
    close: (account: number): void => outdate(account),
    of: (account: Did, circle: string): Promise<CircleIndex> =>
      exclusive(account + circle, async () => {
        const before = slots.get(account + circle)
        // The new slot collects what changes during the read, and has no index if the read fails.
        const slot: NonNullable<typeof before> = { account: context.accountOf(account).id, changed: new Set() }
        slots.set(account + circle, slot)
        slot.index = await (before?.index ? update(account, circle, before.index, [...before.changed]) : load(account, circle))
        return slot.index
      }),
  }
}
