/**
 * Keeps posts and replies in an index of the library's kind, which holds no copy of their text. A row ties each value to its
 * number there, and is deleted with the value. A number without a row is therefore removed from the index.
 */
import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { List, PostQuery, ReadTexts } from '../../library/search/index.ts'
import type { PostIndexChange, SearchDocument } from '../../ports/documents.ts'
import type { People } from '../people/index.ts'
import { createIndexer } from './indexer.ts'
import { type Passage, searchable } from './passages.ts'
import { type PostText, readPost } from './post-texts.ts'
import { createRows } from './rows.ts'
import type { IndexedPost, PostHead, PostSource } from './source.ts'

/** The library's threads, as the index of posts uses them. `account` is the local id. */
export interface PostEngine {
  change(account: number, change: PostIndexChange): Promise<void>
  /** Runs one merge, and returns whether there was one. With `purge`, it erases removed documents. */
  merge(account: number, purge: boolean): Promise<boolean>
  /** Clears the database's journal and free pages. */
  shrink(): Promise<void>
  rank(account: Did, query: PostQuery, read: ReadTexts | undefined, signal: AbortSignal): Promise<List>
}
interface Selection {
  /** The posts that are outside the caller's scope. */
  closed: ReadonlySet<string>
  circle?: readonly string[] | undefined
  reusable?: boolean | undefined
  withoutReplies?: boolean
  from?: number | undefined
  to?: number | undefined
}

/** Only this many characters of a post are searched. */
const MAX_TEXT = 4_000_000
/** Erasing rewrites whole segments, and each update of a growing session removes a document. */
const PURGE_GAP_MS = 10 * MINUTE
const HEAD_SIZE = 200
const REMOVALS_PER_COMMIT = 500

const selectSurplus = `SELECT (SELECT count(*) FROM post_search_document WHERE account = ?)
  - (SELECT count(*) FROM record_text WHERE account = ? AND number IS NOT NULL)
  - (SELECT count(*) FROM cached_text WHERE account = ? AND number IS NOT NULL) AS surplus`
const selectGone = `SELECT number FROM post_search_document d WHERE d.account = ?
  AND NOT EXISTS (SELECT 1 FROM record_text r WHERE r.account = d.account AND r.number = d.number)
  AND NOT EXISTS (SELECT 1 FROM cached_text c WHERE c.account = d.account AND c.number = d.number)`
const deleteRows = [
  'DELETE FROM record_text WHERE account = ? AND number IS NOT NULL',
  'DELETE FROM cached_text WHERE account = ? AND number IS NOT NULL',
]

const documentsOf = ({ number, time }: PostHead, passages: readonly Passage[]): SearchDocument[] =>
  // A post of files alone needs a number too, because its facts decide where its replies are found.
  (passages.length > 0 ? passages : [{ text: '', start: 0, role: 0 }])
    .filter(({ start }) => start < MAX_TEXT)
    .map((passage, ordinal) => ({
      conversation: number,
      ordinal,
      time: Math.floor(time / 1000),
      role: passage.role,
      text: searchable(passage, passage.text.slice(0, MAX_TEXT - passage.start)),
    }))

export type PostIndex = ReturnType<typeof createPostIndex>

export function createPostIndex(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'scheduler' | 'storage'>,
  { sources, engine, people }: { sources: readonly PostSource[]; engine: PostEngine; people: Pick<People, 'relations'> },
) {
  const { reader, accountOf, clock } = context
  const listeners: ((account: Did) => void)[] = []
  const purgedAt = new Map<Did, number>()
  const damaged = new Set<Did>()
  const parts = sources.flatMap((source) =>
    (['record', 'cached'] as const).map((table) => ({ source, ...createRows<PostHead>(context, source.collection, table) })),
  )

  /** Runs `work`. If the index is damaged, the next sweep empties it, and `instead` gives the result. */
  async function unlessDamaged<T>(account: Did, work: () => Promise<T>, instead: () => Promise<T>): Promise<T> {
    try {
      return await work()
    } catch (error) {
      // A merge reports a lost block as a conflict.
      if (!isVivimError(error, 'seal-broken', 'storage-corrupt', 'conflict')) throw error
      damaged.add(account)
      return await instead()
    }
  }

  async function sweep(account: Did): Promise<number[] | 'all'> {
    const { id } = accountOf(account)
    const { surplus = 0 } = (await reader.get<{ surplus: number }>(selectSurplus, [id, id, id])) ?? {}
    // A backup has the rows, but not the index.
    if (damaged.delete(account) || surplus < 0) {
      await engine.change(id, { clear: true, queries: deleteRows.map((sql) => ({ sql, parameters: [id] })) })
      return 'all'
    }
    const gone = surplus > 0 ? (await reader.all<{ number: number }>(selectGone, [id])).map(({ number }) => number) : []
    for (let at = 0; at < gone.length; at += REMOVALS_PER_COMMIT)
      await engine.change(id, { removed: gone.slice(at, at + REMOVALS_PER_COMMIT) })
    return gone
  }

  async function merge(account: Did, isOpen: () => boolean): Promise<void> {
    const { id } = accountOf(account)
    const isDue = clock.monotonic() - (purgedAt.get(account) ?? -Infinity) >= PURGE_GAP_MS
    const mustErase = isDue && (await reader.get('SELECT 1 FROM post_search_deleted WHERE account = ? LIMIT 1', [id]))
    let merges = 0
    for (const purge of mustErase ? [false, true] : [false]) while (isOpen() && (await engine.merge(id, purge))) merges++
    if (mustErase || merges > 0) await engine.shrink()
    if (mustErase) purgedAt.set(account, clock.monotonic())
  }

  const indexer = createIndexer<PostSource, PostHead, PostText>(context, {
    task: 'indexing posts',
    parts,
    charactersPerStep: 1_000_000,
    keyOf: ({ number }) => number,
    sizeOf: () => HEAD_SIZE,
    read: readPost,
    sweep,
    maintain: (account, isOpen) =>
      unlessDamaged(
        account,
        () => merge(account, isOpen),
        async () => {},
      ),
    async write(account, part, drafts) {
      const { id } = accountOf(account)
      const state = await reader.get<{ version: number }>('SELECT version FROM post_search_state WHERE account = ?', [id])
      const posts: IndexedPost[] = []
      const added: SearchDocument[] = []
      const queries = [...drafts].map(([value, text]) => {
        if (!text) return part.insertion(account, value)
        const head = { ...text.facts, length: text.length, number: (state?.version ?? 0) + posts.length + 1 }
        posts.push({ ...head, part, row: value.key })
        added.push(...documentsOf(head, text.passages))
        return part.insertion(account, value, { head, number: head.number, partial: text.partial })
      })
      await engine.change(id, { added, queries })
      if (part.source.kind === 'post') for (const listener of listeners) listener(account)
      return posts
    },
  })

  /** The posts and replies that may be found now. `all` also has the others, by id. */
  async function select(account: Did, { closed, circle, reusable, withoutReplies, from = 0, to = Infinity }: Selection) {
    const { groups, indexing } = await indexer.documents(account, ({ kind }) => !withoutReplies || kind === 'post')
    const all = new Map<string, IndexedPost>()
    // Two computers may each have written a version of a record. The one that was indexed last holds their merge.
    for (const group of groups)
      for (const one of group.values()) if (one.number > (all.get(one.id)?.number ?? 0)) all.set(one.id, one)
    const relationOf = await people.relations(
      account,
      Array.from(all.values(), ({ author }) => author),
    )
    const now = clock.now()
    const isSearched = (post: IndexedPost | undefined): boolean =>
      post !== undefined &&
      (!circle || circle.includes(post.circle ?? '')) &&
      (!reusable || post.isReusable === true) &&
      (post.expires ?? Infinity) > now &&
      !closed.has(post.id) &&
      !closed.has(post.quotes ?? '') &&
      !relationOf(post.author).hidden
    const documents = [...all.values()].filter(
      (one) =>
        one.time >= from &&
        one.time < to &&
        (one.post ? isSearched(all.get(one.post)) && !relationOf(one.author).hidden : isSearched(one)),
    )
    return { documents, all, indexing }
  }

  return {
    hooks: indexer.hooks,
    parts,
    select,
    /** Calls `listener` after new posts were indexed. */
    onPosts: (listener: (account: Did) => void): void => void listeners.push(listener),
    /** Runs a search, and once more on a new index if it meets damage. */
    repairing: <T>(account: Did, search: () => Promise<T>): Promise<T> => unlessDamaged(account, search, search),
    /** `read` gives a passage with and without its credentials. */
    async rank(
      { account, signal }: { account: Did; signal: AbortSignal },
      documents: readonly IndexedPost[],
      query: Omit<PostQuery, 'within'>,
      read?: (account: Did, post: IndexedPost, ordinal: number) => Promise<Awaited<ReturnType<ReadTexts>>[number]>,
    ) {
      const byNumber = new Map(documents.map((one) => [one.number, one]))
      const readHits: ReadTexts = async (hits) => {
        const texts = []
        for (const { conversation, ordinal } of hits) {
          const post = byNumber.get(conversation)
          texts.push(post && (await read?.(account, post, ordinal)))
        }
        return texts
      }
      const within = Uint32Array.from(documents, ({ number }) => number)
      const list: List =
        within.length > 0
          ? await engine.rank(account, { ...query, within }, read && readHits, signal)
          : { hits: [], next: undefined, total: 0 }
      const hits = list.hits.flatMap((hit) => {
        const post = byNumber.get(hit.conversation)
        return post ? { ...hit, post } : []
      })
      return { ...list, hits }
    },
  }
}
