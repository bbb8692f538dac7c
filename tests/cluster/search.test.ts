import { expect, it, vi } from 'vitest'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { answerOf } from '../kit/nodes/token-calls.ts'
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
  expect((await bo.call('storage.get', {})).search).toBeGreaterThan(0)
  for (const { id } of shares) await ada.call('shares.revoke', { share: id })
  await expect.poll(found).toBe(0)
  expect(bo.errors).toEqual([])
})

it('reads within a token’s scope on PostgreSQL', async () => {
  await using ada = await socialNode({ handle: 'ada', settings: await postgres.clusterSettings() })
  for (const text of ['heron', 'walrus']) {
    const { id } = await ada.call('library.capture', { text, tags: [text] })
    await ada.call('notes.create', { target: id, text })
    if (text === 'walrus') await ada.call('projects.set-private', { conversations: [id], private: true })
  }
  for (const name of ['conversations.list', 'notes.list', 'tags.list', 'export.get']) {
    const { text } = await answerOf(ada, name, {})
    expect(text, name).toContain('heron')
    expect(text, name).not.toContain('walrus')
  }
  expect(JSON.parse((await answerOf(ada, 'status.get', {})).text).account.conversations).toBe(1)
  expect((await answerOf(ada, 'sources.list', {})).code).toBeUndefined()
})
