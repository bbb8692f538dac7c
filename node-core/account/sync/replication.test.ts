/** Replication under the work policy: pausing and catching up. In one process, without sockets. */
import { Readable } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { encode } from '@ipld/dag-cbor'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { backfillerOf, clocksOf, transportOf } from '../../../tests/kit/sync/synced-stores.ts'
import { FILL_LIMITS } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import { createWakeups } from '../../log/tail.ts'
import { createWorkPolicy } from '../../operations/admin/work-policy.ts'
import type { LivePeerTransport } from '../../ports/peer-transport.ts'
import { createReplication, type Replication } from './replication.ts'

const NOTHING = { parts: [], blobs: [] }
let first: TestStore
let second: TestStore
let following: Replication | undefined
beforeEach(async () => {
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first }))
})
afterEach(() => following?.close())

/** The second node follows the first. Time stands still: whatever happens was not waited for. */
async function follow() {
  const workPolicy = createWorkPolicy()
  const asked: string[] = []
  const errors: unknown[] = []
  const reach = { there: true, asksForFiles: true, async before(_path: string): Promise<void> {} }
  const transport = transportOf(first)
  const live: LivePeerTransport = {
    async ask(path, ...rest) {
      asked.push(path)
      await reach.before(path)
      if (!reach.there) throw new VivimError('unavailable')
      if (!reach.asksForFiles && path.endsWith('/fill'))
        return { status: 200, body: encode({ given: NOTHING, lacking: NOTHING, next: null }) }
      return await transport.ask(path, ...rest)
    },
    connect: () => Promise.reject(new VivimError('unavailable')),
  }
  const { writer, reader, keyring, clock, random, account } = second
  following = createReplication({
    reader,
    keysOf: keyring.keysOf,
    clock,
    random,
    workPolicy,
    backfiller: backfillerOf(second),
    clocks: clocksOf(second),
    write: (queries) => writer.write(queries),
    accept: (...call) => writer.accept(...call),
    changed: createWakeups().next,
    after: () => () => {},
    authorizationOf: async () => 'authorized',
    channels: [],
    peers: { at: () => ({ post: () => Promise.reject(new VivimError('unavailable')), transport: () => live }) },
    onForked: () => {},
    onError: (error) => void errors.push(error),
  })
  following.begin()
  const { id } = await following.add(account, { url: 'http://first', instance: account.did, authority: undefined })
  const of = async () => (await following?.list(account.id))?.find((one) => one.id === id)
  const titles = async () => (await second.call('conversations.list', {})).items.map(({ title }) => title).sort()
  const nodeOf = following
  return { workPolicy, asked, errors, reach, of, titles, sync: () => nodeOf.sync(account.id, id, new AbortController().signal) }
}
const conversation = (key: string, blobs: string[] = []) => ({
  source: 'chatgpt' as const,
  key,
  title: key,
  messages: [
    {
      id: 'm',
      parent: null,
      role: 'user' as const,
      parts: blobs.map((blob) => ({
        type: 'attachment' as const,
        kind: 'image' as const,
        name: 'x.png',
        mime: 'image/png',
        pointer: blob,
        blob,
      })),
    },
  ],
})

it('contacts no other node while sync is paused, and fetches the missed changes when sync resumes', async () => {
  const { workPolicy, asked, errors, of, titles, sync } = await follow()
  await first.import([conversation('one')])
  await sync()
  expect(await titles()).toEqual(['one'])

  workPolicy.set({ level: 'normal', sync: false })
  await expect.poll(async () => (await of())?.state).toBe('paused')
  const before = asked.length
  await first.import([conversation('two')])
  expect(await sync()).toMatchObject({ state: 'paused' })
  expect(asked).toHaveLength(before)
  expect(await titles()).toEqual(['one'])

  workPolicy.set({ level: 'normal', sync: true })
  await expect.poll(titles).toEqual(['one', 'two'])
  expect((await of())?.state).toBe('polling')
  expect(errors).toEqual([])
})

it('makes the sync service’s idle() wait for new data to sync, but not retry a node that was unreachable', async () => {
  const { asked, reach, titles, sync } = await follow()
  await sync()
  await first.import([conversation('one')])
  await following?.idle()
  expect(await titles()).toEqual(['one'])

  reach.there = false
  await sync()
  const before = asked.length
  await following?.idle()
  expect(asked).toHaveLength(before)
})

it('syncs events but not files in power-saving mode, and syncs the files once that mode ends', async () => {
  const { workPolicy, asked, titles, errors, sync } = await follow()
  await sync()
  workPolicy.set({ level: 'saving', sync: true })
  const { id } = await first.blobs.put(
    first.account.did,
    (async function* () {
      yield Buffer.from('a picture')
    })(),
  )
  await first.import([conversation('with a picture', [id])])
  await sync()
  expect(await titles()).toEqual(['with a picture'])
  const filled = () => asked.filter((path) => path.endsWith('/fill')).length
  const lacking = () => backfillerOf(second).count(second.account.id)
  expect([filled(), await lacking()]).toEqual([0, 1])

  workPolicy.set({ level: 'normal', sync: true })
  await expect.poll(lacking).toBe(0)
  expect(filled()).toBeGreaterThan(0)
  expect(errors).toEqual([])
})

it('retries a failed sync without waiting for the back-off delay when a poll is requested, as after system sleep', async () => {
  const { workPolicy, asked, reach, of, titles, sync } = await follow()
  await sync()
  reach.there = false
  await first.import([conversation('meanwhile')])
  await sync()
  expect((await of())?.state).toBe('trouble')
  reach.there = true
  const before = asked.length
  workPolicy.requestPoll()
  await expect.poll(titles).toEqual(['meanwhile'])
  expect(asked.length).toBeGreaterThan(before)
  expect((await of())?.state).toBe('polling')
})

it('counts what the other node lacks, and is synced only once that node says it has everything', async () => {
  const { workPolicy, of, sync } = await follow()
  workPolicy.set({ level: 'saving', sync: true })
  const { id } = await second.blobs.put(second.account.did, Readable.from([Buffer.from('a picture')]))
  await second.import([conversation('with a picture', [id])])
  const { lastSynced, ...waiting } = await sync()
  expect(waiting).toMatchObject({ behind: { here: 0, there: 0 }, lacking: { here: 0, there: 1 } })
  second.clock.advance(1000)
  expect((await sync()).lastSynced).toBe(lastSynced)

  workPolicy.set({ level: 'normal', sync: true })
  await expect.poll(of).toMatchObject({ lacking: { here: 0, there: 0 }, lastSynced: second.clock.now() })
})

it('updates the other node’s count when that node fetches the missing file first', async () => {
  const { workPolicy, reach, of, sync } = await follow()
  for (const name of ['one', 'two']) {
    workPolicy.set({ level: 'saving', sync: true })
    const { id } = await second.blobs.put(second.account.did, Readable.from([Buffer.from(name)]))
    await second.import([conversation(name, [id])])
    expect((await sync()).lacking).toEqual({ here: 0, there: 1 })

    const file = await backfillerOf(second).read(second.account, { parts: [], blobs: [{ blob: id, from: 0 }] })
    reach.before = async (path) => {
      if (path.endsWith('/fill')) await backfillerOf(first).take(first.account, file)
    }
    second.clock.advance(1000)
    workPolicy.set({ level: 'normal', sync: true })
    await expect.poll(of).toMatchObject({ lacking: { here: 0, there: 0 }, lastSynced: second.clock.now() })
  }
})

it('does not sync in a loop when the other node counts a file that it does not ask for', async () => {
  const { workPolicy, asked, reach, sync } = await follow()
  workPolicy.set({ level: 'saving', sync: true })
  const { id } = await second.blobs.put(second.account.did, Readable.from([Buffer.from('a picture')]))
  await second.import([conversation('with a picture', [id])])
  await sync()
  reach.asksForFiles = false
  const transfers = () => asked.filter((path) => path.endsWith('/fill')).length
  workPolicy.set({ level: 'normal', sync: true })
  await expect.poll(transfers).toBeGreaterThanOrEqual(2)
  // A recount takes up to two syncs. A loop would add many within this time.
  await setTimeout(200)
  expect(transfers()).toBeLessThanOrEqual(3)
})

it('updates the other node’s count while a transfer is running', async () => {
  const { workPolicy, reach, of, sync } = await follow()
  workPolicy.set({ level: 'saving', sync: true })
  const put = async (at: number) => (await second.blobs.put(second.account.did, Readable.from([Buffer.from(`picture ${at}`)]))).id
  const count = 3 * FILL_LIMITS.blobs
  await second.import([conversation('with pictures', await Promise.all(Array.from({ length: count }, (_, at) => put(at))))])
  expect((await sync()).lacking).toEqual({ here: 0, there: count })

  // The first request only asks what is missing, and the second brings a batch. The third waits.
  const held = Promise.withResolvers<void>()
  let requests = 0
  reach.before = async (path) => {
    if (!path.endsWith('/fill')) return
    if (++requests === 2) second.clock.advance(5000)
    if (requests === 3) await held.promise
  }
  workPolicy.set({ level: 'normal', sync: true })
  await expect
    .poll(of)
    .toMatchObject({ lacking: { there: count - FILL_LIMITS.blobs } })
    .finally(held.resolve)
  await expect.poll(of).toMatchObject({ lacking: { there: 0 } })
})
