/** A note that is open at several nodes of one person, over real sockets. Time stands still but where it is moved. */

import { afterEach, describe, expect, it } from 'vitest'
import { timers } from '../../../tests/kit/clock.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { liveServer } from '../../../tests/kit/sync/live-sync.ts'
import { callOf, notePage, settled } from '../../../tests/kit/sync/note-pages.ts'
import { backfillerOf, clocksOf } from '../../../tests/kit/sync/synced-stores.ts'
import { createReplication } from '../../account/sync/replication.ts'
import { httpPeerTransport } from '../../adapters/peer-http/transport.ts'
import type { NoteId } from '../../contract/ids.ts'
import { everything } from '../../contract/owner-scope.ts'
import { createWakeups } from '../../log/tail.ts'
import { createWorkPolicy } from '../../operations/admin/work-policy.ts'
import { noteChannel } from './live-channel.ts'
import { createLiveNotes, type LiveNotes } from './live-notes.ts'
import { saveDelays } from './live-room.ts'
import { replicatedNotes, retryDelays } from './replicated-notes.ts'

const opened: AsyncDisposable[] = []
afterEach(async () => {
  for (const one of opened.splice(0).reverse()) await one[Symbol.asyncDispose]()
})

/** A node with its server, its open notes and its replication. */
async function openNode(store: TestStore, name: string) {
  const { account, accountOf, clock, keyring, random, reader, writer } = store
  const { keysOf } = keyring
  const wakeups = createWakeups()
  const time = timers()
  const errors: unknown[] = []
  const onError = (error: unknown): void => void errors.push(error)
  const live: LiveNotes = createLiveNotes({
    reader,
    keysOf,
    accountOf,
    random,
    onError,
    after: time.after,
    append: (...call) => writer.append(...call),
    nameOf: () => name,
  })
  const transport = await liveServer(store, undefined, [noteChannel(live, () => everything)])
  store.onCommit(() => {
    wakeups.wake(account.id)
    transport.tell()
    live.touched(account.id)
  })
  const transports = new Map<string, ReturnType<typeof httpPeerTransport>>()
  const following = createReplication({
    reader,
    keysOf,
    clock,
    random,
    onError,
    after: time.after,
    workPolicy: createWorkPolicy(),
    backfiller: backfillerOf(store),
    clocks: clocksOf(store),
    write: (queries) => writer.write(queries),
    accept: (...call) => writer.accept(...call),
    changed: wakeups.next,
    peers: {
      at: (url) => ({
        post: () => Promise.reject(new Error('nobody signs in')),
        transport: () => transports.get(url) as ReturnType<typeof httpPeerTransport>,
      }),
    },
    authorizationOf: async () => 'authorized',
    channels: [replicatedNotes(live, time.after)],
    onForked: () => {},
  })
  following.begin()
  const node = {
    store,
    live,
    transport,
    time,
    errors,
    following,
    async follow(other: { transport: typeof transport }): Promise<void> {
      const { origin, nodeKey, token } = other.transport
      const signedIn = token()
      transports.set(
        origin,
        httpPeerTransport(origin, () => signedIn),
      )
      await following.add(account, { url: origin, instance: nodeKey.did, authority: undefined })
      await expect.poll(async () => (await following.list(account.id)).every(({ state }) => state === 'live')).toBe(true)
    },
    page: (note: NoteId, client: number) => notePage(store, live, note, client),
    /** Events that notes were written by, from whomever. */
    written: async () => (await store.events()).filter((type) => type === 'library.note-written').length,
    async [Symbol.asyncDispose]() {
      await following.close()
      await live.close()
      await transport[Symbol.asyncDispose]()
      await store[Symbol.asyncDispose]()
    },
  }
  opened.push(node)
  return node
}
type Node = Awaited<ReturnType<typeof openNode>>
type Page = Awaited<ReturnType<Node['page']>>

/** So many nodes that hold the same note. */
async function openNodes(count: number) {
  const first = await testStore()
  const note = (await first.call('notes.create', { text: 'bread' })).id
  const stores = [first]
  for (let n = 1; n < count; n++) stores.push(await testStore({ replicaOf: first, seed: `node ${n}` }))
  const nodes: Node[] = []
  for (const [n, store] of stores.entries()) nodes.push(await openNode(store, `node ${n}`))
  return { note, nodes }
}
const texts = (pages: readonly Page[]) => () => pages.map(({ shared }) => shared.toString())
const all = <T>(pages: readonly Page[], value: T): T[] => pages.map(() => value)
const caret = { anchor: 'AAA', head: 'AAB' }
const point = ({ live, store }: Node, note: NoteId, { peer }: Page) =>
  live.handlers['notes.point']({ note, peer, caret }, callOf(store, new AbortController().signal))
/** Where the others are, as a page shows it. */
function seenBy({ received }: Page) {
  const seen = new Map<string, object>()
  for (const { event, data } of received)
    if (event === 'opened') for (const other of data.others) seen.set(other.peer, other)
    else if (event === 'seen') seen.set(data.peer, data)
    else if (event === 'left') seen.delete(data.peer)
  return [...seen.values()]
}

describe('a note that is open at two nodes', () => {
  it('shows each edit on both nodes before it is saved, and is stored with the merged text on both after typing stops', async () => {
    const { note, nodes } = await openNodes(2)
    const [one, two] = nodes as [Node, Node]
    await two.follow(one)
    const pages = [await one.page(note, 1), await two.page(note, 2)] as const
    pages[0].shared.insert(0, 'rye ')
    await expect.poll(texts(pages)).toEqual(all(pages, 'rye bread'))
    pages[1].shared.insert(4, 'dark ')
    await expect.poll(texts(pages)).toEqual(all(pages, 'rye dark bread'))
    expect([await one.written(), await two.written()]).toEqual([1, 1])

    // The second node has the full text even when its log lacks the edits that it builds on.
    two.time.advance(saveDelays.rest)
    const textAt = async ({ store }: Node) => (await store.call('notes.get', { note })).text
    await expect.poll(() => Promise.all(nodes.map(textAt))).toEqual(['rye dark bread', 'rye dark bread'])
    one.time.advance(saveDelays.rest)
    const written = () => Promise.all(nodes.map((node) => node.written()))
    await expect.poll(written).toEqual([3, 3])
    for (const { time } of nodes) time.advance(saveDelays.work)
    for (const page of pages) await page.disconnect()
    await settled()
    expect(await written()).toEqual([3, 3])
    expect(nodes.flatMap(({ errors }) => errors)).toEqual([])
  })

  it('shows on each node the cursor of the remote editor, and removes the cursor when that editor disconnects', async () => {
    const { note, nodes } = await openNodes(2)
    const [one, two] = nodes as [Node, Node]
    await two.follow(one)
    const [there, here] = [await one.page(note, 1), await two.page(note, 2)]
    const { peer } = here
    await expect.poll(() => seenBy(there)).toEqual([{ peer, name: 'node 1', caret: null }])
    await point(two, note, here)
    await expect.poll(() => seenBy(there)).toEqual([{ peer, name: 'node 1', caret }])
    await point(one, note, there)
    await expect.poll(() => seenBy(here)).toEqual([{ peer: there.peer, name: 'node 0', caret }])
    await here.disconnect()
    await expect.poll(() => seenBy(there)).toEqual([])
  })

  it('retries its subscription to remote edits with a growing delay when the remote node refuses the subscription', async () => {
    const { note, nodes } = await openNodes(1)
    const [one] = nodes as [Node]
    const output: { do: string; id: number | undefined }[] = []
    let numbers = 0
    const end = replicatedNotes(one.live, one.time.after).open({
      account: one.store.account.id,
      signal: new AbortController().signal,
      number: () => ++numbers,
      send: (payload, id) => void output.push({ ...(payload as { do: string }), id }),
    })
    const page = await one.page(note, 1)
    const follows = () => output.filter((message) => message.do === 'follow').map(({ id }) => id)
    end.refused(1)
    // A late refusal changes nothing.
    end.refused(1)
    one.time.advance(retryDelays.first)
    expect(follows()).toEqual([1, 2])
    end.refused(2)
    one.time.advance(retryDelays.first)
    expect(follows()).toEqual([1, 2])
    one.time.advance(retryDelays.first)
    expect(follows()).toEqual([1, 2, 3])
    end.refused(3)
    await page.disconnect()
    one.time.advance(retryDelays.most)
    expect(follows()).toEqual([1, 2, 3])
  })

  it('stops syncing live edits when one node revokes the second node’s login session', async () => {
    const { note, nodes } = await openNodes(2)
    const [one, two] = nodes as [Node, Node]
    await two.follow(one)
    const pages = [await one.page(note, 1), await two.page(note, 2)] as const
    pages[1].shared.insert(0, 'rye ')
    await expect.poll(texts(pages)).toEqual(all(pages, 'rye bread'))
    const { did } = one.store.account
    for (const { id } of one.transport.sessions.list(did)) await one.transport.sessions.end(did, id)
    await expect.poll(() => seenBy(pages[0])).toEqual([])
    pages[1].shared.insert(0, 'dark ')
    pages[0].shared.insert(0, 'warm ')
    await settled()
    expect(texts(pages)()).toEqual(['warm rye bread', 'dark rye bread'])
  })
})

it('relays a note’s live edits between two nodes through a third, and does not loop when all three are interconnected', async () => {
  const { note, nodes } = await openNodes(3)
  const [one, two, three] = nodes as [Node, Node, Node]
  await two.follow(one)
  await three.follow(one)
  const pages = [await two.page(note, 2), await three.page(note, 3)] as const
  await expect.poll(() => pages[0].received.length).toBeGreaterThan(0)
  pages[0].shared.insert(0, 'rye ')
  await expect.poll(texts(pages)).toEqual(all(pages, 'rye bread'))
  await point(two, note, pages[0])
  const reported = { peer: pages[0].peer, name: 'node 1', caret }
  await expect.poll(() => seenBy(pages[1])).toEqual([reported])

  // all follow each other
  await one.follow(two)
  await one.follow(three)
  await two.follow(three)
  await three.follow(two)
  pages[1].shared.insert(0, 'dark ')
  await point(three, note, pages[1])
  await expect.poll(texts(pages)).toEqual(all(pages, 'dark rye bread'))
  await expect.poll(() => seenBy(pages[0])).toEqual([{ peer: pages[1].peer, name: 'node 2', caret }])
  await settled()
  const received = pages.map((page) => page.received.length)
  await settled()
  expect(pages.map((page) => page.received.length)).toEqual(received)
  expect(seenBy(pages[1])).toEqual([reported])
  await pages[1].disconnect()
  await expect.poll(() => seenBy(pages[0])).toEqual([])
})
