/** How many commits, events and files the common writes take, and that nothing is lost by merging them. */
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { afterAll, expect, it } from 'vitest'
import { blobsInUse } from '../../../node-core/base/files/index.ts'
import { openLinkPackage } from '../../../node-core/contract/social/share-package.ts'
import { shares } from '../../../node-core/social/sharing/store/collections.ts'
import { settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, follow } from '../../kit/social/feed.ts'

const all = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' })])
const [ada, bo] = all
afterAll(() => Promise.all(all.map((node) => node.close())))

/** The collections that each commit to Ada's log changed. */
let commits: string[][] = []
ada.context.onCommit((_, __, records = []) => commits.push([...new Set(records.map(({ collection }) => collection))].sort()))

const post = (comment: string, policy: { public?: boolean; link?: boolean } = { public: true }) =>
  ada.call('shares.create', { items: [], comment, policy })
const rows = async (table: string): Promise<number> =>
  (await ada.context.reader.get<{ count: number }>(`SELECT count(*) AS count FROM ${table}`))?.count ?? 0

/** What `work` and the background work after it wrote. */
async function costOf(work: () => Promise<unknown>) {
  await settled(...all)
  commits = []
  const events = await rows('event')
  await work()
  await settled(...all)
  return { commits: commits.length, events: (await rows('event')) - events }
}

it('stores a short post with one database commit and one event log entry, and writes no blob file', async () => {
  expect(await costOf(() => post('Sow fennel in May.'))).toEqual({ commits: 1, events: 1 })
  expect(await readdir(join(ada.data, 'blobs'), { recursive: true })).toEqual(['incoming'])
  expect(await rows('blob_awaited')).toBe(0)
})

it('stores a like and a reply with one database commit each', async () => {
  const { id } = await post('Thin the carrots.')
  expect(await costOf(() => ada.call('feed.like', { id }))).toEqual({ commits: 1, events: 1 })
  expect(await costOf(() => ada.call('feed.reply', { id, text: 'Done.' }))).toEqual({ commits: 1, events: 1 })
})

it('stores 16 concurrent posts in at most 2 commits and 5 log events, and 16 concurrent likes in at most 2 log events', async () => {
  const ids: string[] = []
  const posting = () => Promise.all(Array.from({ length: 16 }, async (_, n) => ids.push((await post(`Row ${n}`)).id)))
  const posts = await costOf(posting)
  expect(posts.commits).toBeLessThanOrEqual(2)
  expect(posts.events).toBeLessThanOrEqual(5)
  expect(await feedIds(ada)).toEqual(expect.arrayContaining(ids))
  const liking = () => Promise.all(ids.map((id) => ada.call('feed.like', { id })))
  expect((await costOf(liking)).events).toBeLessThanOrEqual(2)
})

it('queues a post’s deliveries to followers in the same commit as the post', async () => {
  await follow(bo, ada)
  await settled(...all)
  commits = []
  const { id } = await post('Water at dawn.')
  expect(await rows('delivery_queue')).toBe(1)
  expect(commits).toEqual([['delivery.outbox', 'feed.listing', 'feed.post', 'sharing.progress', 'sharing.sent', 'sharing.share']])
  await settled(...all)
  expect(await feedIds(bo)).toContain(id)
})

it('stores a short post’s package without padding, serves it with padding, and deletes it as soon as the post is revoked', async () => {
  const { blobs, reader, records, accountOf, keysOf } = ada.context
  const { id, link } = await post('Only with the link.', { link: true })
  const body = new Uint8Array(await (await fetch(`${ada.url}/s/${id}/package`)).arrayBuffer())
  expect((await openLinkPackage(id, link?.split('#')[1] ?? '', body)).content.comment).toBe('Only with the link.')

  const { blob, size } = (await records(ada.did).get(shares, id))?.snapshot?.package ?? expect.unreachable()
  expect(await buffer(blobs.read(ada.did, blob, { start: 8, end: 40 }))).toEqual(
    Buffer.from(body.subarray(-size).subarray(8, 40)),
  )
  const { id: local } = accountOf(ada.did)
  const sweep = async () => blobs.sweep(ada.did, (await blobsInUse(reader, local, keysOf(local))) ?? new Set(), Infinity)
  expect([await sweep(), await blobs.size(ada.did, blob)]).toEqual([0, 4096])
  await ada.call('shares.edit', { share: id, policy: { maxViews: 5 } })
  expect(await blobs.size(ada.did, blob)).toBe(size)
  const used = await blobs.used(ada.did)
  await ada.call('shares.revoke', { share: id })
  expect(await blobs.size(ada.did, blob)).toBeUndefined()
  const freed = used - (await blobs.used(ada.did))
  expect(freed).toBeGreaterThan(0)
  expect(freed).toBeLessThan(400)
})
