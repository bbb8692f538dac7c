/** Takes posts and their replies out of the index for one search, so that they affect neither its hits nor its total. */
import type { Indexer } from './indexer.ts'
import type { SearchSource } from './source.ts'

export function withoutPosts(indexer: Indexer, sources: readonly SearchSource[], posts: ReadonlySet<string>): Indexer {
  if (posts.size === 0) return indexer
  return {
    ...indexer,
    async documents(account, kinds) {
      const found = await indexer.documents(account, kinds)
      const left = new Set(posts)
      for (const source of sources) for (const id of (await source.repliesTo?.(account, [...posts])) ?? []) left.add(id)
      return { ...found, groups: found.groups.map((group) => new Map([...group].filter(([, { id }]) => !left.has(id)))) }
    },
  }
}
