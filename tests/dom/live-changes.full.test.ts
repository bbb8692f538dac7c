/** Random changes, after each of which the window must hold what a fresh load returns. It finds a subject that is not declared. */
import { type InfiniteData, type Query, QueryClient, QueryObserver } from '@tanstack/react-query'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { api as methods } from '../../node-core/contract/api/index.ts'
import { ignoreErrors } from '../../node-core/contract/errors.ts'
import { readOptions } from '../../renderer/queries/api.ts'
import { seededChoices } from '../bench/kit/chance.ts'
import { navigate, openApp, press, screen, waitFor } from '../kit/dom/app.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { sized, testSeed } from '../kit/soak.ts'
import { circleOf, follow } from '../kit/social/feed.ts'

const all = await Promise.all(['ada', 'bo'].map((handle) => socialNode({ handle })))
const [ada, bo] = all
afterAll(() => Promise.all(all.map((node) => node.close())))
await follow(ada, bo)
await follow(bo, ada)
const circle = await circleOf(ada, 'Travellers', [bo])
const { id: chat } = await ada.call('chats.open', { who: bo.address })

const random = seededChoices(testSeed)
const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)]
let written = 0
const words = () => `Line ${++written}`
async function post(node, policy = { circles: [circle] }) {
  const { id } = await node.call('shares.create', { items: [], comment: words(), policy })
  posts.push({ node, id })
}
const posts = []
const replies = []
const messages = []
const say = async (node) => messages.push({ node, id: (await node.call('chats.send', { chat, text: words() })).id })
for (const node of [ada, bo, ada]) await post(node)
await say(ada)
await settled(...all)

/** Bo's changes are made outside the window, as on another device. Each gets a random one of the two nodes. */
const changes = {
  'a post': (node) => post(node),
  'a public post': (node) => post(node, { public: true }),
  'a like': (node) => node.call('feed.like', { id: pick(posts).id }),
  'a like taken back': (node) => node.call('feed.unlike', { id: pick(posts).id }),
  'a reply': async (node) =>
    replies.push({ node, id: (await node.call('feed.reply', { id: pick(posts).id, text: words() })).id }),
  'a like of a reply': (node) => replies.length > 0 && node.call('feed.like', { id: pick(replies).id }),
  'an edited reply': (_, one = pick(replies)) => one?.node.call('feed.edit-reply', { id: one.id, text: words() }),
  'an outcome': (node, one = pick(replies)) =>
    one && node.call(pick(['feed.pin-reply', 'feed.pin-reply', 'feed.unpin-reply']), { id: one.id }),
  'a deleted reply': (_, last = replies.pop()) => last?.node.call('feed.delete-reply', { id: last.id }),
  'a revoked post': (_, [one] = posts.splice(3, 1)) => one?.node.call('shares.revoke', { share: one.id }),
  'a pin': () => ada.call(pick(['feed.pin', 'feed.pin', 'feed.unpin']), { id: pick(posts.slice(0, 3)).id }),
  'a muted thread': () => bo.call(pick(['feed.mute', 'feed.unmute']), { id: posts[0].id }),
  'a message': say,
  'a reaction': (node) => node.call('chats.react', { chat, message: pick(messages).id, emoji: pick(['👍', '🎉', '']) }),
  'a muted chat': () => bo.call('chats.mute', { chat, muted: random() < 0.5 }),
  'a read chat': () => bo.call('chats.read', { chat }),
  'read notifications': () => bo.call('notifications.read', {}),
  'a seen circle': () => bo.call('feed.mark-seen', { circle }),
  'a new name': (node) => node.call('profile.set', { name: words() }),
  'a renamed circle': () => ada.call('circles.edit', { circle, name: words() }),
  'a new circle': async () =>
    ada.call('circles.invite', { circle: (await ada.call('circles.create', { name: words() })).id, who: bo.address }),
  'a muted person': () => bo.call(pick(['people.mute', 'people.unmute']), { who: ada.address }),
}

/** What other screens read, beside the queries of the screen that is open. */
const reads = [
  ['feed.list', { cards: true }],
  ['feed.unread', {}],
  ['feed.circle', { circle }],
  ['feed.topics', { circle }],
  ['feed.library', { circle }],
  ...posts.flatMap(({ id }) => [
    ['feed.thread', { id, stored: true }],
    ['feed.readers', { id }],
  ]),
  ['shares.list', {}],
  ['shares.get', { share: posts[1].id }],
  ['chats.list', {}],
  ['chats.unread', {}],
  ['chats.get', { chat }],
  ['chats.messages', { chat }],
  ['circles.list', {}],
  ['circles.get', { circle }],
  ['notifications.list', {}],
  ['requests.list', {}],
  ['profile.get', {}],
  ['people.get', { person: ada.did }],
  ['people.list', { relation: 'muted' }],
]

async function openWindow(path: string, options?) {
  const mount = vi.spyOn(QueryClient.prototype, 'mount')
  await openApp(bo, path, options)
  const [queries] = mount.mock.contexts as QueryClient[]
  mount.mockRestore()
  return queries
}

/** `beyond` only saves a transfer, and `lastHeard` is not announced, because every message would reload its sender's posts. */
const comparable = (data: unknown) =>
  JSON.parse(JSON.stringify(data ?? null, (name, value) => (name === 'beyond' || name === 'lastHeard' ? undefined : value)))

async function expectFresh({ queryKey, options, state }: Query, after: string) {
  const context = { queryKey, client: new QueryClient(), signal: new AbortController().signal }
  const fresh = await options.queryFn(context).catch(ignoreErrors('not-found'))
  const held = state.error ? undefined : ((state.data as InfiniteData<unknown>)?.pages?.[0] ?? state.data)
  expect(comparable(held), `${JSON.stringify(queryKey)} after ${after} (seed ${testSeed})`).toEqual(comparable(fresh))
}

it('holds what a fresh load returns after each of a series of random changes', { timeout: 600_000 }, async () => {
  const queries = await openWindow('/feed')
  const names = new Map(Object.entries(methods).map(([name, method]) => [method, name]))
  const client = { call: (method, input) => bo.call(names.get(method), input) }
  for (const [name, input] of reads) {
    const options = { ...readOptions(client, methods[name], input), queryKey: ['feed', 'test', name, input], retry: false }
    onTestFinished(new QueryObserver(queries, options).subscribe(() => {}))
  }
  const isSocial = ({ queryKey: [resource] }: Query) =>
    /^(feed|chats|circles|shares|people|profile|notifications)$/.test(String(resource))
  const kinds = Object.keys(changes)
  const shuffled = () => kinds.map((kind) => ({ kind, place: random() })).sort((a, b) => a.place - b.place)
  for (let round = 0; round < sized(2, 12); round++) {
    await navigate(round % 2 ? `/messages/${chat}` : '/feed')
    for (const { kind } of shuffled()) {
      const node = pick(all)
      await Promise.resolve(changes[kind](node)).catch(ignoreErrors('not-found', 'forbidden'))
      await settled(...all)
      for (const query of queries.getQueryCache().findAll({ type: 'active', predicate: isSocial }))
        await vi.waitFor(() => query.isActive() && expectFresh(query, `${kind} by ${node.address}`), {
          timeout: 20_000,
          interval: 150,
        })
    }
  }
})

it('shows the user’s like from its answer, while no reload is answered', async () => {
  await bo.call('people.unmute', { who: ada.address })
  await post(ada)
  await settled(...all)
  let isHeld = false
  await openWindow(`/post/${posts.at(-1).id}`, {
    intercept: (route, send) => (isHeld && route.startsWith('GET') ? new Promise(() => {}) : send()),
  })
  isHeld = true
  await press('Like')
  await waitFor(() => screen.getByRole('button', { name: 'Like 1', pressed: true }))
})
