import { expect, it } from 'vitest'
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { imports } from '../../node-core/contract/api/library/imports.ts'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { search } from '../../node-core/contract/api/library/search.ts'
import { feed } from '../../node-core/contract/api/social/feed.ts'
import { keyOf } from './topics.ts'

it.each([
  ['conversations', conversations['conversations.units']],
  ['search', search['search.find']],
  ['imports', imports['imports.get']],
  ['notes', notes['notes.list']],
  ['social', feed['feed.list']],
])('starts an API query’s cache key with the topic “%s”, which is used to refetch the query after changes', (topic, method) => {
  expect(keyOf(method)[0]).toBe(topic)
})
