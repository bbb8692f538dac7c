/**
 * A friend opens a post of `size` units, against its author opening the same conversation in the library. Each time runs from the
 * navigation until the first text is painted, in a new page that has the screen's code but none of the text.
 */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { conversation, raw } from '../kit/exports/chatgpt.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { median, printFigures, rounded } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 800, seed: 1, rounds: 9 })
const UNITS_PER_TURN = 8
const SETTLE_MS = 700

await using cleanup = new AsyncDisposableStack()
const browser = cleanup.use(await launchChromium())
const ada = await socialUser(cleanup, browser, 'ada', {}, newMachine)
const bo = await socialUser(cleanup, browser, 'bo', {}, newMachine)
await ada.call('profile.set', { handle: 'ada' })
await bo.call('profile.set', { handle: 'bo' })
await bo.call('people.follow', { who: ada.address })

function answer(turn: number, title: string): string {
  const prose = (n: number): string =>
    `${title} ${turn}.${n}: ${'the tide turns **twice a day**, and later on each one. '.repeat(6)}`
  const list = [1, 2, 3].map((n) => `- Read gauge ${n} on day ${turn} of the ${title}`).join('\n')
  return [prose(1), `## Day ${turn}`, prose(2), list, prose(3), `\`\`\`js\nconst height = gauge(${turn})\n\`\`\``, prose(4)].join(
    '\n\n',
  )
}

async function share(title: string, units: number): Promise<{ library: string; post: string }> {
  const messages = Array.from({ length: 2 * Math.ceil(units / UNITS_PER_TURN) }, (_, n) =>
    raw(
      `m${n}`,
      { content_type: 'text', parts: [n % 2 ? answer(n, title) : `When is high water on day ${n}?`] },
      { author: { role: n % 2 ? 'assistant' : 'user' } },
    ),
  )
  const path = join(ada.machine.folder, `${title}.json`)
  await writeFile(
    path,
    JSON.stringify([{ ...conversation(messages), id: title, conversation_id: title, title, update_time: Date.now() / 1000 }]),
  )
  await ada.machine.done(['import', path])
  const items = (await ada.call('conversations.list', {})).items.filter((one) => one.title === title).map(({ id }) => id)
  const { id } = await ada.call('shares.create', { items, policy: { people: [bo.address] } })
  const deadline = AbortSignal.timeout(60_000)
  while (!(await bo.call('feed.list', {})).items.some((one) => one.id === id)) await setTimeout(100, null, { signal: deadline })
  if ((await bo.call('posts.open', { post: id })).units.length < units) throw new Error('The post is too short.')
  return { library: `/c/${items[0]}`, post: `/post/${id}` }
}

const open = (page: Page, path: string): Promise<number> =>
  page.evaluate(async (to) => {
    const started = performance.now()
    history.pushState(null, '', to)
    do await new Promise(requestAnimationFrame)
    while (!document.querySelector('[data-unit]')?.checkVisibility({ visibilityProperty: true }))
    await new Promise(requestAnimationFrame)
    return performance.now() - started
  }, path)

// The reader prefetches the next older conversation, so the long one is the newer.
const [short, long] = [await share('week', UNITS_PER_TURN), await share('year', size)]

async function measure({ page, node }: SocialUser, where: 'library' | 'post'): Promise<number> {
  await page.goto(node.origin + short[where])
  await page.locator('[data-unit]').first().waitFor()
  await pushRoute(page, '/help')
  await setTimeout(SETTLE_MS)
  const milliseconds = await open(page, long[where])
  await page.goto('about:blank')
  return milliseconds
}

const times: Record<'library' | 'post', number[]> = { library: [], post: [] }
for (let round = 0; round < rounds; round++) {
  times.library.push(rounded(await measure(ada, 'library')))
  times.post.push(rounded(await measure(bo, 'post')))
}
const [ours, limit] = [median(times.post), median(times.library)]
printFigures({
  name: 'post-open',
  size,
  ours,
  limit,
  unit: 'ms until the text is painted (median)',
  target: 'at most 1.5× the same conversation in the library',
  ok: ours <= 1.5 * limit,
  details: times,
})
