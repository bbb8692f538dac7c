/**
 * What one change costs an open window: its requests, their bytes, and the node's CPU against the same change with no window.
 * The reader's feed has `size` conversations of a circle, which `--export FILE` can supply. Each change must also show.
 */
import { setTimeout } from 'node:timers/promises'
import type { Locator } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { circleWindow, until } from './kit/circle-window.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { cpuMs } from './kit/real-cost/nodes.ts'
import { afterIdleWork, quiet } from './kit/stored.ts'

const { size, seed, rounds, scaled, textOf } = readOptions({ size: 100, seed: 1, rounds: 3 }, [], ['export'])
const MOST_BYTES = 6000
const MOST_CPU = 2.5
/** A change is over when no request has begun for this long. */
const REST_MS = 1500

await using cleanup = new AsyncDisposableStack()
const browser = cleanup.use(await launchChromium())
const { author, reader, context, posts, own, publish } = await circleWindow(cleanup, browser, {
  posts: size,
  seed,
  conversations: textOf('export'),
})
const { id: chat } = await author.call('chats.open', { who: reader.who })
let lines = 0
const lastLine = (): string => `Line number ${lines}.`
const nextLine = (): string => `Line number ${++lines}.`
const message = () => author.call('chats.send', { chat, text: nextLine() })
while (lines < scaled(60)) await message()
const likers = new Map<string, Set<object>>()
/** Notes that `user` likes a post, or no longer does. Returns which. */
function flip(user: object, id: string): boolean {
  const users = likers.get(id) ?? new Set()
  likers.set(id, users)
  return !users.delete(user) && Boolean(users.add(user))
}
const like = (user: typeof author, id: string) => user.call(flip(user, id) ? 'feed.like' : 'feed.unlike', { id })
const reply = (id: string) => author.call('feed.reply', { id, text: nextLine() })

const page = await context.newPage()
const traffic = { routes: [] as string[], bytes: 0 }
const network = await context.newCDPSession(page)
await network.send('Network.enable')
network.on('Network.requestWillBeSent', ({ request }) =>
  traffic.routes.push(`${request.method} ${new URL(request.url).pathname}`),
)
network.on('Network.dataReceived', ({ dataLength }) => {
  traffic.bytes += dataLength
})
async function rest(): Promise<void> {
  for (let seen = -1; seen < traffic.routes.length; await setTimeout(REST_MS)) seen = traffic.routes.length
}

/** Makes a change. It returns a test of whether the change is on screen. */
type Change = () => Promise<() => Promise<boolean>>
async function costOf(change: Change, times: number) {
  const costs = []
  for (let round = 0; round < times; round++) {
    Object.assign(traffic, { routes: [], bytes: 0 })
    let shown = false
    const ms = await cpuMs(reader, async () => {
      shown = await until(await change(), 10)
      await rest()
    })
    costs.push({ ...traffic, ms, shown })
  }
  return {
    requests: median(costs.map(({ routes }) => routes.length)),
    bytes: median(costs.map(({ bytes }) => bytes)),
    cpuMs: rounded(median(costs.map(({ ms }) => ms))),
    shown: costs.every(({ shown }) => shown),
    routes: costs.at(-1)?.routes ?? [],
  }
}
const rows: object[] = []
let ok = true
async function measure(
  name: string,
  most: number,
  change: Change,
  { mostBytes = MOST_BYTES, times = rounds } = {},
): Promise<number> {
  const { routes, ...cost } = await costOf(change, times)
  const isMet = cost.shown && cost.requests <= most && cost.bytes <= mostBytes
  ok &&= isMet
  rows.push({ name, ...cost, most, mostBytes })
  say(
    `${name}: ${cost.requests} requests, ${cost.bytes} bytes${cost.shown ? '' : ', not shown'}${isMet ? '' : ` (${routes.join(', ')})`}`,
  )
  return cost.cpuMs
}

const main = page.getByRole('main')
const card = (id: string): Locator => page.locator(`[data-post="${id}"]`).first()
const likeButton = (within: Locator): Locator => within.getByRole('button', { name: /^Like/ }).first()
const countOn = async (control: Locator): Promise<number> =>
  Number(/\d+/.exec((await control.allTextContents()).join())?.[0] ?? 0)
const showsLikes = (id: string, within: Locator) => async () =>
  (await countOn(likeButton(within))) === (likers.get(id)?.size ?? 0)
const showsLine = (within: Locator) => () => within.getByText(lastLine()).first().isVisible()
const liking =
  (id: string, within: Locator): Change =>
  () =>
    like(author, id).then(() => showsLikes(id, within))
const replying =
  (id: string, within: Locator): Change =>
  () =>
    reply(id).then(() => showsLine(within))
const raising =
  (control: Locator, act: () => Promise<unknown>): Change =>
  async () => {
    const before = await countOn(control)
    await act()
    return async () => (await countOn(control)) > before
  }
const unreadMessages = page
  .getByRole('navigation')
  .getByRole('link', { name: /^Messages/ })
  .first()
async function open(path: string, ready: Locator): Promise<void> {
  await pushRoute(page, path)
  await ready.waitFor()
  await quiet(reader)
  await rest()
}

await page.goto(`${reader.origin}/help`)
// The node scans the circle's posts for credentials once, with or without a window. That is no cost of a change.
await afterIdleWork(reader)
await open('/feed', card(own))
await measure('feed: a like of your post', 3, liking(own, card(own)))
const depth = Math.floor(size * 0.6)
const target = posts[depth] ?? own
await main.hover()
await until(async () => (await card(target).count()) > 0 || page.mouse.wheel(0, 1200))
await card(target).scrollIntoViewIfNeeded()
await rest()
const withWindow = [
  await measure('feed: a like', 2, liking(target, card(target))),
  await measure('feed: a reply', 4, replying(target, card(target))),
  await measure('feed: a message', 4, raising(unreadMessages, message)),
  await measure('feed: your own like', 3, async () => {
    flip(reader, target)
    await likeButton(card(target)).click()
    return showsLikes(target, card(target))
  }),
  await measure('feed: a post', 6, raising(page.getByRole('button', { name: /\d+ new posts?/ }), publish)),
]
const burst = posts.slice(0, depth + 1).slice(-30)
async function likeAll(): ReturnType<Change> {
  for (const id of burst) await Promise.all([like(author, id), setTimeout(100)])
  return showsLikes(target, card(target))
}
await measure(`feed: ${burst.length} likes`, burst.length, likeAll, { mostBytes: burst.length * 2000, times: 1 })
const always = async (): Promise<boolean> => true
// A window with a profile tells the node that its user is present. That is a write, and no poll.
await measure('feed: an idle minute', 6, () => setTimeout(scaled(60_000), always), { mostBytes: 2000, times: 1 })

const opened = posts.at(-1) ?? own
await open(`/post/${opened}`, likeButton(main))
const mostBytes = MOST_BYTES + (await reader.get(`/api/v1/feed/${opened}?stored=true`)).body.length
await measure('open post: a like', 2, liking(opened, main), { mostBytes })
await measure('open post: a reply', 4, replying(opened, main), { mostBytes })
await message()
await open(`/messages/${chat}`, main.getByText(lastLine()).first())
await measure('open chat: a message', 8, () => message().then(() => showsLine(main)))
await open('/', main)
await measure('library: a message', 4, raising(unreadMessages, message))

await page.close()
await quiet(reader)
let without = 0
for (const act of [() => like(author, target), () => reply(target), message, () => like(reader, target), publish])
  without += (await costOf(() => act().then(() => always), rounds)).cpuMs
const ours = withWindow.reduce((sum, ms) => sum + ms, 0)
printFigures({
  name: 'update-cost',
  size,
  unit: 'CPU ms of the node for five changes, with the feed open and with no window',
  ours,
  limit: without,
  target: `at most ${MOST_CPU}×, and each change shown within its requests and bytes`,
  ok: ok && ours <= MOST_CPU * without,
  details: { rows },
})
