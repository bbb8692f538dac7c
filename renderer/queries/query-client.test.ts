import { QueryObserver } from '@tanstack/react-query'
import { expect, it, vi } from 'vitest'
import { AppQueryClient } from './query-client.ts'

it.each([
  ['one resource', { queryKey: ['conversations'] }],
  ['everything', undefined],
])('repeats a query when %s is invalidated before its first response arrives', async (_, filters) => {
  const queries = new AppQueryClient()
  const first = Promise.withResolvers<string>()
  const queryFn = vi.fn(async () => 'new').mockReturnValueOnce(first.promise)
  const list = new QueryObserver(queries, { queryKey: ['conversations'], queryFn })
  const unsubscribe = list.subscribe(() => {})
  const invalidated = queries.invalidateQueries(filters)
  first.resolve('old')
  await invalidated
  expect(list.getCurrentResult().data).toBe('new')

  await queries.invalidateQueries(filters)
  expect(queryFn).toHaveBeenCalledTimes(3)
  unsubscribe()
})
