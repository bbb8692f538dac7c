/** The feed in the page: how soon it is usable beside the library, and its memory while scrolling. */
import type { BrowserContext } from 'playwright-core'
import { median } from './figures.ts'
import { loads } from './page.ts'
import type { Served } from './served.ts'

const card = 'main article[data-post]'
const AT_ONCE = 8
const SAMPLES = 10

/** The account's own public posts. Every other one has a title, as a shared conversation does. */
export async function writePosts(node: Served, count: number): Promise<void> {
  await node.local('POST', '/api/v1/profile', { handle: 'reader' })
  let next = 0
  async function write(): Promise<void> {
    for (let n = next++; n < count; n = next++) {
      const post = { comment: `${`Post ${n}. `.repeat(12)}#topic${n % 7}`, title: n % 2 ? `Title ${n}` : '' }
      const { status, body } = await node.local('POST', '/api/v1/shares', { ...post, policy: { public: true } })
      if (status !== 200) throw new Error(body.toString())
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, write))
}

/** Loads the library and the feed in turn, then scrolls through `posts` posts. */
export async function measureFeed(context: BrowserContext, origin: string, rounds: number, posts: number) {
  const library: number[] = []
  const feed: number[] = []
  for (let round = 0; round < rounds; round++) {
    library.push(...(await loads(context, origin, 1)).map(({ usable }) => usable))
    feed.push(...(await loads(context, `${origin}/feed`, 1, card)).map(({ usable }) => usable))
  }
  const page = await context.newPage()
  await page.goto(`${origin}/feed`)
  const cdp = await context.newCDPSession(page)
  await cdp.send('Performance.enable')
  const heap: number[] = []
  const elements: number[] = []
  const seen = new Set<string>()
  while (heap.length < SAMPLES) {
    const last = page.locator(card).last()
    const id = await last.getAttribute('data-post')
    for (const one of await page.locator(card).evaluateAll((all) => all.map((each) => each.getAttribute('data-post'))))
      seen.add(one ?? '')
    await last.evaluate((element) => element.scrollIntoView())
    await page.waitForFunction(
      ([all, before]) => [...document.querySelectorAll(all ?? '')].at(-1)?.getAttribute('data-post') !== before,
      [card, id],
    )
    if (seen.size < ((heap.length + 1) * posts) / SAMPLES) continue
    await cdp.send('HeapProfiler.collectGarbage')
    const { metrics } = await cdp.send('Performance.getMetrics')
    heap.push(metrics.find(({ name }) => name === 'JSHeapUsedSize')?.value ?? Number.NaN)
    elements.push(metrics.find(({ name }) => name === 'Nodes')?.value ?? Number.NaN)
  }
  await page.close()
  const level = median(heap.slice(SAMPLES / 2)) <= 1.1 * median(heap.slice(1, SAMPLES / 2))
  return { libraryMs: median(library), feedMs: median(feed), ratio: median(feed) / median(library), heap, elements, level }
}
