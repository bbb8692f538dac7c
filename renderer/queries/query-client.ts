import { type InvalidateOptions, type InvalidateQueryFilters, QueryClient, type QueryKey } from '@tanstack/react-query'

/** A `QueryClient` whose invalidation also repeats a query's first load, because that answer may be older than the change. */
export class AppQueryClient extends QueryClient {
  override async invalidateQueries<Key extends QueryKey>(
    filters?: InvalidateQueryFilters<Key>,
    options?: InvalidateOptions,
  ): Promise<void> {
    const fetching = this.getQueryCache().findAll({ ...filters, fetchStatus: 'fetching' })
    const loading = fetching.filter(({ state }) => state.data === undefined)
    await super.invalidateQueries(filters, options)
    await super.invalidateQueries({ predicate: (query) => loading.includes(query) }, options)
  }
}
