/** How much script comes before the first conversation is seen, in a browser that was never here; and what comes late. */
import { readFile, stat, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Browser } from 'playwright-core'
import { expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { delayRequests } from '../kit/browser/intercept.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { setUpWith } from '../kit/requires.ts'

/** Bytes of script, gzipped. */
const most = 250_000

let machine: Machine
let node: Serving
let browser: Browser
setUpWith('chromium', async (cleanup) => {
  machine = cleanup.use(await newMachine())
  const path = join(machine.folder, 'conversations.json')
  const at = '2025-06-30T10:00:00Z'
  const message = { uuid: 'one', sender: 'human', text: 'Good morning', created_at: at, updated_at: at }
  await writeFile(
    path,
    JSON.stringify([{ uuid: 'talk', name: 'Morning', created_at: at, updated_at: at, chat_messages: [message] }]),
  )
  await machine.done(['import', path])
  node = await machine.serve()
  browser = cleanup.use(await launchChromium())
})

it('loads at most 250 KB of script before the library is shown', async () => {
  const page = await (await browser.newContext({ locale: 'en' })).newPage()
  const asked: string[] = []
  page.on('request', (request) => {
    const { pathname } = new URL(request.url())
    if (pathname.endsWith('.js')) asked.push(pathname)
  })
  let scripts: readonly string[] = []
  await page.exposeFunction('seen', () => {
    scripts = [...asked]
  })
  await page.addInitScript(() => {
    localStorage.setItem('preferences', JSON.stringify({ welcomed: true, language: 'en' }))
    const rows = new MutationObserver(() => {
      if (!document.querySelector('[data-conversation]')) return
      rows.disconnect()
      Reflect.get(window, 'seen')()
    })
    rows.observe(document, { childList: true, subtree: true })
  })
  // Even where the node takes its time: what may be asked for later on must not get in the way.
  const list = /\/api\/v1\/conversations\?/
  const release = await delayRequests(page, list)
  await page.clock.install()
  await Promise.all([page.waitForRequest(list), page.goto(node.link)])
  await page.clock.fastForward(60_000)
  release()
  await expect.poll(() => scripts.length).toBeGreaterThan(1)
  const sizes = await Promise.all(scripts.map(async (path) => gzipSync(await readFile(`out/renderer${path}`)).length))
  expect(sizes.reduce((sum, size) => sum + size, 0)).toBeLessThanOrEqual(most)
})

it('loads the library’s code while the session starts', async () => {
  await using page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.route('**/api/**', () => {})
  const link = (await machine.done(['link'])).stdout.trim()
  await Promise.all([page.waitForRequest(/\/assets\/library-[^/]*\.js$/), page.goto(link, { waitUntil: 'commit' })])
})

it('asks for the home’s data while the library’s code loads, once it knows that the feed has no news', async () => {
  await using page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.addInitScript(() => localStorage.setItem('preferences', JSON.stringify({ welcomed: true, hadFriends: true })))
  const release = await delayRequests(page, /\/assets\/library-[^/]*\.js$/)
  const link = (await machine.done(['link'])).stdout.trim()
  await Promise.all([page.waitForRequest(/\/api\/v1\/stars\?/), page.goto(link, { waitUntil: 'commit' })])
  release()
  await page.locator('[data-conversation]').waitFor()
})

it('preloads no script before the list’s rows when rendering is slow', async () => {
  const page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.addInitScript(() => {
    localStorage.setItem('preferences', JSON.stringify({ welcomed: true, language: 'en' }))
    // React goes from one slice to the next by a message to itself.
    const { postMessage } = MessagePort.prototype
    MessagePort.prototype.postMessage = function (message: unknown) {
      setTimeout(() => postMessage.call(this, message), 100)
    }
  })
  await Promise.all([page.waitForRequest(/\/assets\/frame-/), page.goto((await machine.done(['link'])).stdout.trim())])
  expect(await page.locator('[data-conversation]').count()).toBe(1)
})

it('shows a conversation less than 200 ms after the reader’s code has loaded', async () => {
  const page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.addInitScript(() => localStorage.setItem('preferences', JSON.stringify({ welcomed: true, language: 'en' })))
  const release = await delayRequests(page, /\/assets\/reader-[^/]*\.js$/)
  await page.clock.install()
  await page.goto((await machine.done(['link'])).stdout.trim())
  const row = page.locator('[data-conversation]').first()
  await row.waitFor()
  // From here on, time passes only when the test advances it.
  await page.clock.pauseAt(new Date(Date.now() + 60_000))
  await row.click()
  await page.getByText('Loading …').waitFor({ state: 'attached' })
  release()
  let waited = 0
  const shown = async () => {
    await page.clock.runFor(1)
    waited++
    return await page.locator('article').count()
  }
  await expect.poll(shown, { interval: 20 }).toBeGreaterThan(0)
  expect(waited).toBeLessThan(200)
})

// If the card does not appear, a module that the feed shares with another group belongs in `common` or `news`
// (electron.vite.config.ts).
it('shows the feed with at most 1 MB of script while all other script is held back', async () => {
  const { call } = socketClient(socketOf(machine), undefined)
  await call('profile.set', { handle: 'ada' })
  await call('shares.create', { items: [], comment: 'Good evening', policy: { public: true } })
  const page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.addInitScript(() => localStorage.setItem('preferences', JSON.stringify({ welcomed: true, language: 'en' })))
  // Each name passes once, so the second part of the catalogue does not.
  const names = new Set(['index', 'rolldown-runtime', 'en', 'packed', 'common', 'news', 'feed'])
  let bytes = 0
  await page.route(/\/assets\/.*\.js$/, async (route) => {
    const { pathname } = new URL(route.request().url())
    const name = [...names].find((one) => pathname.startsWith(`/assets/${one}-`))
    if (!name) return
    names.delete(name)
    const { size } = await stat(`out/renderer${pathname}`)
    bytes += size
    await route.continue()
  })
  const link = new URL((await machine.done(['link'])).stdout.trim())
  await page.goto(`${link.origin}/feed${link.hash}`, { waitUntil: 'commit' })
  await page.locator('article[data-post]', { hasText: 'Good evening' }).getByRole('button', { name: 'Post menu' }).waitFor()
  expect(bytes).toBeLessThanOrEqual(1_000_000)
})
