/** Journeys on PostgreSQL. Those that no other test covers on SQLite run on both. */
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { describe, expect, it, vi } from 'vitest'
import { createCache } from '../../node-core/base/cache/index.ts'
import { makeExport } from '../kit/exports/exports.ts'
import { zipOf } from '../kit/exports/zip.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, type SocialOptions, settled, socialNode } from '../kit/nodes/social-node.ts'
import { postgresForTests } from '../kit/services/postgres.ts'
import { circleOf, feedIds, follow, publish, replyTexts } from '../kit/social/feed.ts'

vi.setConfig({ testTimeout: 180_000 })
const postgres = postgresForTests()
const databases = ['SQLite', 'PostgreSQL'] as const
const nodeWith = async (database: (typeof databases)[number], options: SocialOptions = {}) =>
  await socialNode({ ...options, settings: database === 'PostgreSQL' ? await postgres.clusterSettings() : {} })

async function exportZip(revise = false): Promise<Buffer> {
  const { source } = await makeExport('chatgpt', { seed: 3, conversations: 20, revise })
  return await zipOf(
    Object.fromEntries(await Promise.all(source.files.map(async (file) => [file.path, Buffer.from(await file.bytes(2 ** 30))]))),
  )
}
async function importZip(node: SocialNode, zip: Buffer) {
  const { id } = await node.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([zip]))
  await expect.poll(async () => (await node.call('imports.get', { import: id })).state, longPoll).toMatch(/done|failed/)
  expect(await node.call('imports.get', { import: id })).toMatchObject({ state: 'done' })
  return id
}
const conversations = async (node: SocialNode) => (await node.call('conversations.list', { limit: 100 })).items
const titles = async (node: SocialNode) => (await conversations(node)).map(({ title }) => title)
const hits = async (node: SocialNode, q: string) =>
  (await node.call('search.find', { q })).items.map(({ snippet }) => snippet.text)
async function run(node: SocialNode, step: 'doctor.verify' | 'doctor.rebuild'): Promise<unknown[]> {
  const problems: unknown[] = []
  for await (const { event, data } of node.client().events(step, {})) if (event === 'problem') problems.push(data)
  return problems
}

it('returns the same lists and search results on SQLite and PostgreSQL after imports, edits and a rebuild', async () => {
  const [first, revised] = [await exportZip(), await exportZip(true)]
  async function journey(database: (typeof databases)[number]) {
    await using node = await nodeWith(database)
    const seen: Record<string, unknown> = {}
    await importZip(node, first)
    const [kept, deleted] = await conversations(node)
    if (!kept || !deleted) throw new Error('nothing was imported')
    const word = kept.title?.split(' ')[0] ?? ''
    const look = async (when: string): Promise<void> => {
      const units = (await node.call('conversations.units', { conversation: kept.id })).items.length
      const [listed, found, facets] = [await titles(node), await hits(node, word), await node.call('facets.get', {})]
      expect(Math.min(listed.length, found.length, units), when).toBeGreaterThan(0)
      seen[when] = { listed, found, facets, units }
    }
    await look('imported')
    const second = await importZip(node, revised)
    await look('revised')
    await node.call('imports.undo', { import: second })
    await node.call('tags.add', { target: kept.id, tag: 'Keep' })
    await node.call('notes.create', { target: kept.id, text: 'a note about marmots' })
    await node.call('conversations.delete', { conversation: deleted.id })
    await look('edited')
    expect((await node.call('conversations.list', { tag: ['keep'] })).items.map(({ id }) => id)).toEqual([kept.id])
    expect((await node.call('tags.list', { tag: 'keep' })).items).toHaveLength(1)
    expect((await node.call('search.find', { q: 'marmots', order: 'newest' })).items).toHaveLength(1)
    await run(node, 'doctor.rebuild')
    await node.stop()
    await node.start()
    await look('rebuilt')
    expect(seen['rebuilt']).toEqual(seen['edited'])
    expect(await run(node, 'doctor.verify')).toEqual([])
    expect((await buffer((await node.client().download('export.get', {})).bytes)).length).toBeGreaterThan(10_000)
    expect((await node.call('storage.get', {})).log).toBeGreaterThan(0)
    expect(node.errors).toEqual([])
    return seen
  }
  const [onSqlite, onPostgres] = await Promise.all(databases.map(journey))
  expect(onPostgres).toEqual(onSqlite)
})

describe.for(databases)('a node that stores its data in %s', (database) => {
  it('lists cached feed entries from several years newest first, across pages', async () => {
    await using node = await nodeWith(database)
    const limits = () => ({ items: 100, bytes: Infinity })
    const cache = createCache<number>(node.context, {
      name: 'years',
      source: 'none',
      subject: 'none',
      time: (year) => Date.UTC(year, 6),
      groups: () => ['feed'],
      limits,
    })
    for (const year of [2030, 2020, 2050, 2027]) await cache.put(node.did, `post ${year}`, year)
    await cache.put(node.did, 'post 2020', 2028)
    const first = await cache.list(node.did, { group: 'feed', limit: 2 })
    const second = await cache.list(node.did, { group: 'feed', limit: 10, cursor: first.next ?? undefined })
    expect([first.items, second.items]).toEqual([
      [2050, 2030],
      [2028, 2027],
    ])
    await cache.deleteGroup(node.did, 'feed')
    expect(await cache.count(node.did, { group: 'feed' })).toBe(0)
  })
})

describe('a node on PostgreSQL', () => {
  it('syncs both ways with a paired laptop', async () => {
    await using server = await nodeWith('PostgreSQL')
    await importZip(server, await exportZip())
    await using laptop = await socialNode({ prepare: pairedWith(server, { name: 'laptop', kind: 'desktop' }) })
    await expect.poll(() => titles(laptop), longPoll).toEqual(await titles(server))

    const [deleted] = await conversations(laptop)
    if (deleted) await laptop.call('conversations.delete', { conversation: deleted.id })
    await laptop.call('notes.create', { text: 'marmot from the laptop' })
    await server.call('notes.create', { text: 'marmot from the server' })
    for (const node of [server, laptop]) await expect.poll(() => hits(node, 'marmot'), longPoll).toHaveLength(2)
    expect(await titles(server)).toEqual(await titles(laptop))
    expect(await titles(server)).not.toContain(deleted?.title)
    expect(await run(server, 'doctor.verify')).toEqual([])
    expect(server.errors).toEqual([])
  })

  it('delivers public and group-only posts to a follower on another node, and removes a revoked post from their feed', async () => {
    await using ada = await nodeWith('PostgreSQL', { handle: 'ada' })
    await using bo = await nodeWith('PostgreSQL', { handle: 'bo' })
    await follow(bo, ada)
    const open = await publish(ada, 'For everyone')
    const closed = await publish(ada, 'For the club', { circles: [await circleOf(ada, 'Club', [bo])] })
    await expect.poll(() => feedIds(bo), longPoll).toEqual([closed, open])
    await bo.call('feed.reply', { id: closed, text: 'Thanks' })
    await settled(bo, ada)
    expect(await replyTexts(ada, closed)).toEqual(['Thanks'])
    expect((await ada.call('notifications.list', {})).items.map(({ kind }) => kind)).toContain('reply')
    expect(await (await fetch(`${ada.url}/@ada`, { headers: { accept: 'text/html' } })).text()).toContain('For everyone')

    await ada.call('shares.revoke', { share: closed })
    await expect.poll(() => feedIds(bo), longPoll).toEqual([open])
    expect([...ada.errors, ...bo.errors]).toEqual([])
  })
})

it('returns an up-to-date feed, not a cached copy, after another process has liked one post and revoked another', async () => {
  const settings = await postgres.clusterSettings()
  await using one = await socialNode({ handle: 'ada', settings })
  await using two = await socialNode({ settings })
  const { did } = one
  const [kept, revoked] = [await publish(one, 'Kept #tea'), await publish(one, 'Revoked #tea')]
  const pages = () => Promise.all([{}, { tag: 'tea' }].map(async (query) => (await one.call('feed.list', query)).items))
  expect((await pages()).flat().map(({ likes }) => likes)).toEqual([0, 0, 0, 0])

  await one.context.host.close(did)
  await two.context.host.open(did)
  await two.client(did).call('feed.like', { id: kept })
  await two.client(did).call('shares.revoke', { share: revoked })
  await two.node.idle()
  await two.context.host.close(did)
  await one.context.host.open(did)

  for (const page of await pages()) expect(page).toMatchObject([{ id: kept, likes: 1, liked: true }])
})
