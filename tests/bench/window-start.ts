/**
 * What the feed's first card waits for: all requests, uncompressed script and the browser's CPU, in this build and in the last release.
 * Each round opens the app's root with an empty cache, for a user who has a conversation and a friend's unseen post.
 * `--against PROGRAM` names another build's `vivim.js`.
 */
import type { BrowserContext } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { builtProgram, RELEASE_COMMIT } from '../kit/nodes/released-node.ts'
import { circleWindow, until } from './kit/circle-window.ts'
import { median, printFigures, rounded } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { quiet } from './kit/stored.ts'

const MOST_REQUESTS = 50
const MOST_SCRIPT_BYTES = 1_000_000
const { size, seed, rounds, textOf } = readOptions({ size: 15, seed: 1, rounds: 7 }, [], ['against', 'export'])
const release = textOf('against') ?? (await builtProgram(RELEASE_COMMIT, { withPage: true }))

await using cleanup = new AsyncDisposableStack()
const browser = cleanup.use(await launchChromium())
const system = await browser.newBrowserCDPSession()
const cpuByProcess = async (): Promise<Map<number, number>> =>
  new Map((await system.send('SystemInfo.getProcessInfo')).processInfo.map(({ id, cpuTime }) => [id, cpuTime * 1000]))

async function openFeed(context: BrowserContext, origin: string) {
  await using page = await context.newPage()
  await (await context.newCDPSession(page)).send('Network.clearBrowserCache')
  const before = await cpuByProcess()
  await page.addInitScript(() => {
    const cards = new MutationObserver(() => {
      if (!document.querySelector('article[data-post]')) return
      cards.disconnect()
      performance.mark('card')
    })
    cards.observe(document, { childList: true, subtree: true })
    performance.setResourceTimingBufferSize(1000)
  })
  await page.goto(origin, { waitUntil: 'commit' })
  await page.waitForFunction(() => performance.getEntriesByName('card').length > 0, undefined, { polling: 50 })
  const cpuMs = [...(await cpuByProcess())].reduce((sum, [id, ms]) => sum + ms - (before.get(id) ?? 0), 0)
  const loaded = await page.evaluate(() => {
    const shownAt = performance.getEntriesByName('card')[0]?.startTime ?? 0
    const earlier = performance.getEntriesByType('resource').filter(({ startTime }) => startTime < shownAt)
    return earlier.map((entry) => ({
      path: new URL(entry.name).pathname,
      bytes: (entry as PerformanceResourceTiming).decodedBodySize,
    }))
  })
  const scriptBytes = loaded.reduce((sum, { path, bytes }) => sum + (path.endsWith('.js') ? bytes : 0), 0)
  return { requests: ['/', ...loaded.map(({ path }) => path)], scriptBytes, cpuMs }
}

/** The app remembers from an earlier visit that the user has friends. */
async function visitOnce(context: BrowserContext, origin: string): Promise<void> {
  await using page = await context.newPage()
  await page.goto(`${origin}/feed`)
  await page.waitForFunction(() => localStorage.getItem('preferences')?.includes('"hadFriends":true'))
}

const sides = []
for (const built of [undefined, release]) {
  const { reader, context, publish } = await circleWindow(cleanup, browser, {
    posts: size,
    seed,
    built,
    conversations: textOf('export'),
  })
  await reader.call('library.capture', { text: 'With an empty library, the feed would come first even without news.' })
  await visitOnce(context, reader.origin)
  async function open(): ReturnType<typeof openFeed> {
    await reader.call('feed.mark-seen', {})
    await publish()
    if (!(await until(async () => (await reader.call('feed.unread', {})).posts > 0))) throw new Error('The post did not arrive.')
    await quiet(reader)
    return await openFeed(context, reader.origin)
  }
  sides.push({ open, runs: [] as Awaited<ReturnType<typeof openFeed>>[] })
}
for (let round = 0; round < rounds; round++) for (const { open, runs } of sides) runs.push(await open())
const [ours, theirs] = sides.map(({ runs }) => ({
  requests: median(runs.map(({ requests }) => requests.length)),
  scriptBytes: median(runs.map(({ scriptBytes }) => scriptBytes)),
  cpuMs: rounded(median(runs.map(({ cpuMs }) => cpuMs))),
}))
printFigures({
  name: 'window-start',
  size,
  unit: 'CPU ms of the browser until the first card',
  ours: ours?.cpuMs ?? Number.NaN,
  limit: theirs?.cpuMs ?? null,
  target: `at most ${MOST_REQUESTS} requests and ${MOST_SCRIPT_BYTES} bytes of script`,
  ok: ours !== undefined && ours.requests <= MOST_REQUESTS && ours.scriptBytes <= MOST_SCRIPT_BYTES,
  details: { ours, theirs, last: sides[0]?.runs.at(-1) },
})
