import { expect, it, vi } from 'vitest'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { postgresForTests } from '../kit/services/postgres.ts'
import { befriend, withChats } from '../kit/social/chats.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })
const postgres = postgresForTests()

it('finds a friend’s public and private posts by search on PostgreSQL until the friend revokes them', async () => {
  await using ada = await socialNode({ handle: 'ada' }).then(withChats)
  await using bo = await socialNode({ handle: 'bo', settings: await postgres.clusterSettings() }).then(withChats)
  await befriend(ada, bo)
  await settled(ada, bo)
  const found = async () => (await bo.call('search.find', { q: 'lichen', in: 'all' })).total
  const shares = []
  for (const policy of [{ public: true }, { people: [bo.did] }])
    shares.push(await ada.call('shares.create', { comment: 'Notes on lichen', policy }))
  await expect.poll(found).toBe(2)
  for (const { id } of shares) await ada.call('shares.revoke', { share: id })
  await expect.poll(found).toBe(0)
  expect(bo.errors).toEqual([])
})
