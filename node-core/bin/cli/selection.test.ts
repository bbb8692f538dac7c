import { expect, it } from 'vitest'
import type { NodeClient } from '../client/client.ts'
import type { Context } from './context.ts'
import { chooseConversations } from './selection.ts'

/** Chooses with `--search garden --yes` on a node that finds this many. */
function choose(count: number) {
  const items = Array.from({ length: count }, (_, id) => ({ id }))
  const context = { terminal: { say() {} } } as unknown as Context
  const node = { call: async () => ({ items }) } as unknown as NodeClient
  return chooseConversations(context, { search: 'garden', yes: true }, [], 'Delete')(node)
}

it('takes 10,000 matches', async () => {
  expect(await choose(10_000)).toHaveLength(10_000)
})

it('refuses more matches, even with --yes', async () => {
  await expect(choose(10_001)).rejects.toMatchObject({ code: 'too-large', message: expect.stringContaining('Narrow the search') })
})
