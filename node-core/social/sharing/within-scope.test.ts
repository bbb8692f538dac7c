import { expect, it } from 'vitest'
import { withinScope } from './within-scope.ts'

const handler = async (_input: object, _call: object) => 'answered'
const handlers = withinScope({ 'shares.get': handler, 'shares.revoke': handler })

it.each([
  ['shares.get', { share: 'open' }, false, 'answered'],
  ['shares.get', { share: 'closed' }, false, 'not-found'],
  ['shares.get', { post: 'closed' }, false, 'not-found'],
  ['shares.get', { share: 'closed' }, true, 'not-found'],
  ['shares.revoke', { share: 'closed' }, false, 'not-found'],
  ['shares.revoke', { share: 'closed' }, true, 'answered'],
] as const)('%s with %j, in a scope whose `isWhole` is %s, is %s', async (name, input, isWhole, result) => {
  const scope = async () => ({ isWhole, closedPosts: async () => new Set(['closed']) })
  expect(await handlers[name](input, { scope }).catch(({ code }) => code)).toBe(result)
})
