import { afterAll, expect, it } from 'vitest'
import { api } from '../../../node-core/contract/api/index.ts'
import type { LiveEvent } from '../../../node-core/contract/api/live.ts'
import { redeem } from '../../kit/nodes/hosting.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { follow } from '../../kit/social/feed.ts'
import { tokenOf } from '../../kit/social/realtime.ts'

const [alice, bob] = await Promise.all([socialNode({ handle: 'alice' }), socialNode({ handle: 'bob' })])
afterAll(async () => {
  await Promise.all([alice.close(), bob.close()])
  expect([...alice.errors, ...bob.errors]).toEqual([])
})

async function open() {
  const stop = new AbortController()
  const events = alice.client().events('live.stream', {}, stop.signal)[Symbol.asyncIterator]()
  const { stream, quietMs } = (await events.next()).value.data
  return {
    stream,
    quietMs,
    subscribe: (subscription: string, name: keyof typeof api, input = {}) =>
      alice.call('live.subscribe', { stream, subscription, route: api[name].http, input }),
    /** Skips events until the JSON of one contains every text. */
    async until(...texts: string[]): Promise<LiveEvent> {
      for (;;) {
        const { value } = await events.next()
        if (texts.every((text) => JSON.stringify(value).includes(text))) return value
      }
    },
    [Symbol.dispose]: () => stop.abort(),
  }
}

it('sends a “changed” event on one open event stream both when a notification arrives and when a note is created', async () => {
  using live = await open()
  await follow(bob, alice)
  expect(await live.until('"notifications"')).toMatchObject({ event: 'changed' })
  await alice.call('notes.create', { text: 'hello' })
  expect(await live.until('"library.')).toMatchObject({ event: 'changed', id: expect.any(String) })
})

it('tells a newly opened event stream how many milliseconds ago the account’s data last changed', async () => {
  const before = performance.now()
  await alice.call('notes.create', { text: 'before the stream' })
  using live = await open()
  expect(live.quietMs).toBeLessThanOrEqual(performance.now() - before)
})

it('lets a subscription name such as “tab.3” be reused on an event stream once its prefix “tab” is unsubscribed', async () => {
  using live = await open()
  const { id: note } = await alice.call('notes.create', { text: 'shared' })
  for (let n = 0; n < 10; n++) {
    await live.subscribe(`tab.${n}`, 'notes.follow', { note })
    await live.until(`"tab.${n}"`, '"vector"')
  }
  await live.subscribe('other', 'notes.follow', { note })
  await live.until('"other"', '"vector"')
  await expect(live.subscribe('tab.3', 'notes.follow', { note })).rejects.toMatchObject({ code: 'bad-request' })
  await alice.call('live.unsubscribe', { stream: live.stream, subscription: 'tab' })
  await expect(live.subscribe('tab.3', 'notes.follow', { note })).resolves.toEqual({})
})

it('sends a query’s new result over the event stream when the data behind that subscribed query changes', async () => {
  using live = await open()
  await live.subscribe('tokens', 'tokens.list')
  expect(await live.until('"item"')).toMatchObject({ data: { item: { items: [] } } })
  await tokenOf(alice)
  expect(await live.until('"item"')).toMatchObject({ data: { item: { items: [{ name: 'test' }] } } })
})

it('refuses an event stream subscription to a write or download method, on a closed stream, or with an API token', async () => {
  using live = await open()
  for (const name of ['notes.create', 'export.get', 'live.stream'] as const)
    await expect(live.subscribe('a', name)).rejects.toMatchObject({ code: 'bad-request' })
  const input = { subscription: 'a', route: api['tokens.list'].http }
  await expect(alice.call('live.subscribe', { stream: 'closed', ...input })).rejects.toMatchObject({ code: 'conflict' })
  const headers = { authorization: `Bearer ${await tokenOf(alice)}`, 'content-type': 'application/json' }
  const url = `${alice.url}/api/v1/live/stream`
  expect((await fetch(url, { headers })).status).toBe(403)
  const body = JSON.stringify(input)
  expect((await fetch(`${url}/${live.stream}/subscriptions`, { method: 'POST', headers, body })).status).toBe(403)
})

it('opens the event stream with a POST request too, for proxies that buffer GET', async () => {
  const { link } = await alice.call('links.create', {})
  const response = await (await redeem(alice.url, link)).send('live.open', {})
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader()
  let text = ''
  while (reader && !text.includes('event: ready')) {
    const { value, done } = await reader.read()
    if (done) break
    text += value
  }
  await reader?.cancel()
  expect(text).toContain('event: ready')
})
