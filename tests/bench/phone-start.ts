/**
 * What a phone waits for: round trips until its feed shows, on the first visit and later, and until it works offline.
 * A proxy holds every request until the browser sends no more, and then passes all on. That is one round trip, whatever the
 * machine's speed. `--export FILE` names an export for the phone's library, and `--against PROGRAM` another build's `vivim.js`.
 */
import { setTimeout } from 'node:timers/promises'
import type { Locator } from 'playwright-core'
import { launchChromium } from '../kit/browser/chromium.ts'
import { phoneProxy } from '../kit/browser/phone-proxy.ts'
import { circleWindow } from './kit/circle-window.ts'
import { generatedExport } from './kit/exports.ts'
import { printFigures } from './kit/figures.ts'
import { importInto } from './kit/importing.ts'
import { readOptions } from './kit/options.ts'
import { quiet } from './kit/stored.ts'

const MOST = { laterVisit: 0, firstVisit: 8, offline: 60, requests: 360 }
const POSTS = 15
/** The browser counts as waiting once it has sent nothing for this long. A start from the cache is slower, and sends less. */
const QUIET_MS = { usual: 500, start: 2500 }
const GIVE_UP_MS = 20 * 60_000
const { size, seed, textOf } = readOptions({ size: 400, seed: 1, rounds: 1 }, [], ['against', 'export'])

await using cleanup = new AsyncDisposableStack()
const browser = cleanup.use(await launchChromium())
const friends = await circleWindow(cleanup, browser, { posts: Math.min(POSTS, size), seed, built: textOf('against') })
const { reader: node } = friends
await friends.context.close()
await importInto(node, textOf('export') ?? (await generatedExport({ conversations: size }, seed + 1)).path)
await quiet(node)
const proxy = cleanup.use(await phoneProxy())
proxy.target = node.origin

async function roundTripsUntil(shown: Locator, quietMs = QUIET_MS.usual): Promise<number> {
  for (let trips = 0, end = Date.now() + GIVE_UP_MS; Date.now() < end;) {
    const sent = proxy.requests.length
    await setTimeout(quietMs)
    if (await shown.isVisible()) return trips
    if (proxy.requests.length > sent || proxy.waiting() === 0) continue
    proxy.release()
    trips++
  }
  throw new Error(`${shown} did not show.`)
}

const context = await browser.newContext({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true, locale: 'en' })
const page = await context.newPage()
const { pairing, link } = await node.call('pairings.create', {})
await page.goto(`${proxy.origin}${link}`)
await page.getByRole('button', { name: 'Request access' }).click()
const fingerprint = (await page.locator('output').textContent()) ?? ''
// The user compares the numbers.
await setTimeout(3000)
proxy.mode = 'hold'
proxy.requests.length = 0
await node.call('pairings.confirm', { pairing, fingerprint })
const card = page.locator('article[data-post]').first()
const firstVisit = await roundTripsUntil(card)
const offline = firstVisit + (await roundTripsUntil(page.getByText('This device is ready to work offline.')))
const paths = proxy.requests.map(({ path }) => path.replace(/\?.*/, '').replaceAll(/(?<=\/)[\w%:]{26,}|(?<=assets\/).*/g, '*'))

proxy.mode = 'pass'
proxy.release()
await page.goto(`${proxy.origin}/settings/offline`)
const kept = Number.parseInt((await page.getByText(/^[\d,]+ conversations?$/).textContent())?.replaceAll(',', '') ?? '', 10)
const [space] = /[\d.]+\s\w+ of [\d.]+\s.B/.exec((await page.getByRole('main').textContent()) ?? '') ?? []
await page.goto('about:blank')
proxy.mode = 'hold'
await page.goto(proxy.origin, { waitUntil: 'commit' })
const laterVisit = await roundTripsUntil(card, QUIET_MS.start)

const { conversations } = (await node.call('status.get', {})).account
const ours = { laterVisit, firstVisit, offline, requests: paths.length }
printFigures({
  name: 'phone-start',
  size: conversations,
  unit: 'round trips from the approval until the phone works offline',
  ours: offline,
  limit: null,
  target: `at most ${JSON.stringify(MOST)}, and every conversation kept`,
  ok: kept === conversations && Object.entries(MOST).every(([name, most]) => ours[name as keyof typeof MOST] <= most),
  details: {
    ...ours,
    kept,
    space,
    paths: Object.fromEntries([...Map.groupBy(paths, (path) => path)].map(([path, { length }]) => [path, length])),
  },
})
