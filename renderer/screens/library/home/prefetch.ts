import type { QueryClient } from '@tanstack/react-query'
import { accounts } from '../../../../node-core/contract/api/account.ts'
import { positions, stars, visits } from '../../../../node-core/contract/api/library/bookmarks.ts'
import { conversations } from '../../../../node-core/contract/api/library/conversations.ts'
import { projects } from '../../../../node-core/contract/api/library/projects.ts'
import type { Client } from '../../../client.ts'
import { pagesOptions, readOptions } from '../../../queries/api.ts'
import { recentlyRead } from '../../../queries/library/bookmarks.ts'
import { listOptions } from '../../../queries/library/conversations.ts'
import { firstStars, latestChats, latestSessions } from './lists.ts'

/** Asks for the list and the home before their first render, so that the node answers meanwhile. */
export function prefetchHome(queries: QueryClient, client: Client): void {
  // biome-ignore lint/plugin: the call only prefetches a query.
  void queries.prefetchQuery(listOptions(client.call, queries, { archived: false }, 'updated', () => 0))
  void queries.prefetchInfiniteQuery(pagesOptions(client, conversations['conversations.list'], latestSessions))
  void queries.prefetchQuery(readOptions(client, conversations['conversations.list'], latestChats))
  void queries.prefetchInfiniteQuery(pagesOptions(client, stars['stars.list'], { limit: firstStars }))
  void queries.prefetchQuery(readOptions(client, positions['positions.list'], recentlyRead))
  void queries.prefetchQuery(readOptions(client, visits['visits.news'], {}))
  void queries.prefetchQuery(readOptions(client, projects['projects.list'], {}))
  void queries.prefetchQuery(readOptions(client, accounts['status.get'], {}))
}
