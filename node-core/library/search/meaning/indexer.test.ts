import { expect, it } from 'vitest'
import type { OpenAccount } from '../../../base/accounts.ts'
import type { Did } from '../../../contract/ids.ts'
import { createVectorIndexer } from './indexer.ts'
import type { VectorSource } from './source.ts'

const [ada, bo] = ['did:ada', 'did:bo'] as [Did, Did]
const { signal } = new AbortController()

function indexerWith(left: Record<Did, number>) {
  const texts: string[] = []
  const source: VectorSource = {
    count: async () => ({ total: 0, left: 0 }),
    clear: async () => {},
    pending: async (account) =>
      Array.from({ length: left[account] ?? 0 }, () => async (embed) => {
        await embed(account)
        left[account] = (left[account] ?? 0) - 1
      }),
  }
  const indexer = createVectorIndexer(
    { accounts: () => [ada, bo].map((did) => ({ did }) as OpenAccount) },
    {
      model: {
        isInstalled: async () => true,
        async run(text) {
          texts.push(text)
          return new Int8Array(1)
        },
      },
      sources: async () => [source],
      workPolicy: { allows: () => true, when: async () => {} },
      isBusy: () => false,
      onStored() {},
    },
  )
  return { indexer, texts }
}

it('lets accounts take turns at indexing', async () => {
  const { indexer, texts } = indexerWith({ [ada]: 4, [bo]: 2 })
  await Promise.all([ada, bo].map((account) => indexer.run(account, signal, () => {})))
  expect(texts).toEqual([ada, bo, ada, bo, ada, ada])
})

it('answers one account’s query before the flood of another', async () => {
  const { indexer, texts } = indexerWith({})
  const flood = Array.from({ length: 12 }, (_, n) => indexer.embedQuery(ada, `flood ${n}`, signal))
  const results = await Promise.allSettled([...flood, indexer.embedQuery(bo, 'one', signal)])
  expect(texts.indexOf('one')).toBe(1)
  expect(results.filter(({ status }) => status === 'rejected')).toHaveLength(4)
})
