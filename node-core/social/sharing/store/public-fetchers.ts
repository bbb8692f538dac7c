/** Remembers who fetched a public post, as after a reshare, so that its edits and its withdrawal reach them too. */

import { createCache } from '../../../base/cache/index.ts'
import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'

/** The latest readers that are told of a change to one post. */
const MAX_READERS = 2000

export interface Readers {
  add(account: Did, post: string, reader: string): Promise<void>
  of(account: Did, post: string): Promise<string[]>
  forget(account: Did, post: string): Promise<void>
}

export function createReaders(context: ContextWith<'clock' | 'storage'>): Readers {
  const cache = createCache<{ post: string; reader: string }>(context, {
    name: 'sharing.reader',
    source: 'none',
    subject: { post: ({ post }) => post },
    time: () => context.clock.now(),
    groups: ({ post }) => [post],
    limits: () => ({ items: 100_000, bytes: Infinity }),
  })
  return {
    add: (account, post, reader) => cache.put(account, `${post} ${reader}`, { post, reader }),
    of: async (account, post) =>
      (await cache.list(account, { group: post, limit: MAX_READERS })).items.map(({ reader }) => reader),
    forget: cache.deleteGroup,
  }
}
