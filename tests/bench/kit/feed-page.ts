/** The feed in the page: how soon it is usable beside the library, and its memory while scrolling. */
import { join } from 'node:path'
import type { BrowserContext } from 'playwright-core'
import { openQuickKeychain } from '../../kit/nodes/quick-keychain.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { storePosts } from './feed-posts.ts'
import { median } from './figures.ts'
import { loads } from './page.ts'

const card = 'main article[data-post]'
const SAMPLES = 10

/** Adds posts to the store in `folder`, which must not be served meanwhile. */
export async function writePosts(folder: string, count: number): Promise<void> {
  const data = join(folder, 'data')
  await using node = await socialNode({ handle: 'reader', store: data, keychain: () => openQuickKeychain(data) })
  await storePosts(node, count)
  await node.node.idle()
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
