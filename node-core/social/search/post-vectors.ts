/** Gives each of the newest posts one vector, of its start, and finds those that are close to a query. */
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { closedPosts } from '../../contract/scope.ts'
import {
  closeTo,
  embeddedText,
  MAX_CLOSE,
  openVector,
  type SearchedSource,
  type Vector,
  vectorOf,
} from '../../library/search/index.ts'
import { sealCell } from '../../log/cells.ts'
import { hitOf, type Posts } from './find-posts.ts'
import type { Hit } from './pages.ts'
import { SEPARATOR } from './passages.ts'
import { hasLibraryFilter } from './social-search.ts'
import type { IndexedPost } from './source.ts'

/** In the log and in the cache each. Strangers can fill the cache, and each post costs a fifth of a second. */
const NEWEST_POSTS = 2000
const BATCH = 20
const CHARACTERS_READ = 20_000

interface Cell {
  id: string
  vector: Uint8Array
}

export function postVectors(
  { accountOf, keysOf, reader, writer }: ContextWith<'storage'>,
  { index, texts }: Posts,
): SearchedSource {
  const parts = index.parts.filter(({ source }) => source.kind === 'post')
  const loaded = new LRUCache<Did, Map<string, Vector>>({ max: 8, ttl: 10 * MINUTE, ttlAutopurge: true })
  const placeOf = (account: Did): string => `post_vector/${account}`
  const newest = (account: Did, { table, key, source }: IndexedPost['part']) => ({
    sql: `FROM (SELECT ${key}, sort, terms FROM ${table}_text WHERE account = ? AND collection = ? AND terms IS NOT NULL
      ORDER BY sort DESC LIMIT ${NEWEST_POSTS}) t LEFT JOIN ${table}_vector v ON v.account = ? AND v.${key} = t.${key}`,
    parameters: [accountOf(account).id, source.collection.name, accountOf(account).id],
  })

  async function vectorsOf(account: Did): Promise<Map<string, Vector>> {
    const known = loaded.get(account)
    if (known) return known
    const { id } = accountOf(account)
    const vectors = new Map<string, Vector>()
    for (const { table } of parts)
      for (const { sealed } of await reader.all<{ sealed: Uint8Array }>(`SELECT sealed FROM ${table}_vector WHERE account = ?`, [
        id,
      ])) {
        const cell = openVector<Cell>(keysOf(id), placeOf(account), sealed)
        if (cell?.vector.length) vectors.set(cell.id, vectorOf(cell.vector))
      }
    loaded.set(account, vectors)
    return vectors
  }

  const pendingIn = async (account: Did, part: IndexedPost['part']): ReturnType<SearchedSource['pending']> => {
    const { table, key } = part
    const { sql, parameters } = newest(account, part)
    const rows = await reader.all<{ key: number | Uint8Array; terms: Uint8Array }>(
      `SELECT t.${key} AS key, t.terms ${sql} WHERE v.account IS NULL ORDER BY t.sort DESC LIMIT ${BATCH}`,
      parameters,
    )
    return rows.map((row) => async (embed) => {
      const head = part.openHead(account, row.terms)
      const passages = head && (await texts.shown(account, { ...head, part, row: row.key }, true))
      const start = passages?.join(SEPARATOR).slice(0, CHARACTERS_READ)
      const cell: Cell = { id: head?.id ?? '', vector: await embed(embeddedText(start ? [start] : [])) }
      const { id } = accountOf(account)
      // The post may have been replaced or deleted meanwhile. Then nothing is stored.
      const insert = `INSERT INTO ${table}_vector (account, ${key}, sealed)
        SELECT account, ${key}, ? FROM ${table}_text WHERE account = ? AND ${key} = ? AND terms = ? ON CONFLICT DO NOTHING`
      const sealed = new Uint8Array(sealCell(keysOf(id), placeOf(account), cell))
      await writer.execute([{ sql: insert, parameters: [sealed, id, row.key, row.terms] }])
      if (cell.vector.length > 0) loaded.peek(account)?.set(cell.id, vectorOf(cell.vector))
    })
  }

  return {
    isSearched: (input) => (input.in ? input.in !== 'library' : input.circle !== undefined) && !hasLibraryFilter(input),
    async count({ account }) {
      const counts = { total: 0, left: 0 }
      for (const part of parts) {
        const { sql, parameters } = newest(account, part)
        const row = await reader.get<{ total: number; done: number }>(
          `SELECT count(*) AS total, count(v.account) AS done ${sql}`,
          parameters,
        )
        counts.total += row?.total ?? 0
        counts.left += (row?.total ?? 0) - (row?.done ?? 0)
      }
      return counts
    },
    pending: async (account) => (await Promise.all(parts.map((part) => pendingIn(account, part)))).flat(),
    async clear(account) {
      const parameters = [accountOf(account).id]
      await writer.execute(parts.map(({ table }) => ({ sql: `DELETE FROM ${table}_vector WHERE account = ?`, parameters })))
      loaded.delete(account)
    },
    forget: (account) => void loaded.delete(account),
    async closeTo({ account, scope }, query, input) {
      const [vectors, closed] = [await vectorsOf(account), await closedPosts(scope)]
      const posts = (await index.select(account, { ...input, closed })).documents.flatMap((post) => {
        const vector = vectors.get(post.id)
        return vector ? { post, vector } : []
      })
      const hits: Hit[] = []
      for (const { item, cosine } of closeTo(query, posts)) {
        const start = { post: item.post, thread: item.post, query: { required: [], excluded: [] } }
        const hit = await hitOf(texts, account, start, input.withoutSecrets)
        if (hit && hits.push({ ...hit, score: cosine }) === MAX_CLOSE) break
      }
      return hits
    },
  }
}
