/** What a phone's user expects: Back, tabs, sheets, the keyboard, a tap on a paragraph, and getting a chat in. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { setUpWith } from '../kit/requires.ts'

const size = { width: 390, height: 844 }
let page: Page
let post: string
let chat: string
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await newMachine())
  const path = join(machine.folder, 'tides.md')
  await writeFile(
    path,
    '## User\n\nWhen is high tide?\n\n## Assistant\n\nTwice a day.\n\n- At dawn\n- At **dusk**\n\nIt is \\(x\\) metres.\n',
  )
  const { link } = await machine.serve()
  await machine.done(['import', path])
  await machine.done(['profile', 'set', '--handle', 'ada'])
  const { call } = socketClient(socketOf(machine), undefined)
  const items = (await call('conversations.list', {})).items.map(({ id }) => id)
  chat = items[0]
  for (let n = 0; n < 8; n++) post = (await call('shares.create', { items, comment: `Post ${n}`, policy: { public: true } })).id
  const browser = cleanup.use(await launchChromium())
  const permissions = ['clipboard-read', 'clipboard-write']
  page = await (await browser.newContext({ viewport: size, hasTouch: true, isMobile: true, permissions })).newPage()
  await page.goto(link)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
})

const tap = (name: string, role: 'button' | 'menuitem' | 'link' = 'button') =>
  page.getByRole(role, { name, exact: true }).first().tap()
const tab = (name: string) => page.locator('#sidebar').getByRole('link', { name }).tap()
const path = () => new URL(page.url()).pathname
const layers = () => expect.poll(() => page.evaluate(() => history.state?.layer ?? 0))
const bottomOf = (element: Locator) =>
  expect.poll(() => element.evaluate((one) => Math.round(one.getBoundingClientRect().bottom)))
async function open(address: string) {
  await layers().toBe(0)
  await pushRoute(page, address)
}
/** Does what iOS does for its keyboard: the window keeps its size. */
const showOnly = (offsetTop: number, height: number) =>
  page.evaluate(
    (view) => {
      for (const [name, value] of Object.entries(view)) Object.defineProperty(visualViewport, name, { value, configurable: true })
      visualViewport?.dispatchEvent(new Event('resize'))
    },
    { offsetTop, height },
  )

it('returns to a tab where it was left, and goes to the top on a second tap', async () => {
  const main = page.locator('#main')
  const top = () => expect.poll(() => main.evaluate((one) => one.scrollTop))
  await tab('Feed')
  await page.getByText('Post 0').waitFor()
  // A formula that is typeset later changes the height of the cards above, and so the scroll position.
  await main.locator('math').first().waitFor({ state: 'attached' })
  await page.evaluate(() => document.fonts.ready.then(() => {}))
  await main.evaluate((one) => one.scrollTo(0, 500))
  await tab('Library')
  await page
    .getByRole('link', { name: /When is high tide/ })
    .last()
    .tap()
  await page.getByRole('feed').getByText('Twice a day.').waitFor()
  await tab('Feed')
  await top().toBe(500)
  await tab('Feed')
  await top().toBe(0)
  await tab('Library')
  await expect.poll(path).toMatch(/^\/c\//)
  await tab('Library')
  await expect.poll(path).toBe('/')
})

it('closes the search on Back, and stays on the page', async () => {
  await open('/people')
  await page.locator('header [aria-keyshortcuts^="Control+K"]').tap()
  await layers().toBe(1)
  await page.goBack()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  expect(path()).toBe('/people')
})

it('leaves no history entry behind for a menu that was closed, or that led elsewhere', async () => {
  await open('/people')
  await tab('Feed')
  await tap('Profile and settings')
  await layers().toBe(1)
  await page.touchscreen.tap(150, 300)
  await layers().toBe(0)
  await tap('Profile and settings')
  await layers().toBe(1)
  await tap('Help', 'link')
  await expect.poll(path).toBe('/help')
  for (const earlier of ['/feed', '/people']) {
    await page.goBack()
    await expect.poll(path).toBe(earlier)
  }
})

it('shows a dialog as a bottom sheet, above the keyboard of iOS', async () => {
  await open('/feed')
  await tap('New post')
  const dialog = page.getByRole('dialog')
  await bottomOf(dialog).toBe(size.height)
  await dialog.getByRole('textbox').first().tap()
  await showOnly(100, 450)
  await bottomOf(dialog).toBe(550)
  await showOnly(0, size.height)
  await page.goBack()
  await dialog.waitFor({ state: 'detached' })
})

it('shows only a post’s own two bars, between which the keyboard of iOS leaves the text', async () => {
  await open(`/post/${post}`)
  await page.getByRole('textbox', { name: 'Your reply' }).tap()
  expect([await page.getByRole('banner').isVisible(), await page.locator('#sidebar').isVisible()]).toEqual([false, false])
  await showOnly(300, 450)
  await bottomOf(page.locator('[data-own-foot]')).toBe(750)
  expect((await page.locator('[data-own-bar]').boundingBox())?.y).toBeCloseTo(301, -1)
  await showOnly(0, size.height)
})

it('offers Reply, Quote and Copy for a tapped item of a list', async () => {
  await open(`/post/${post}`)
  const item = page.getByRole('feed').getByRole('listitem').filter({ hasText: 'dusk' })
  await item.tap()
  await bottomOf(page.getByRole('menu')).toBe(size.height)
  expect(await axeFindings(page, ['light'])).toEqual([])
  await tap('Copy', 'menuitem')
  await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toBe('At **dusk**')
  // Toasts stay clear of the reply field.
  await bottomOf(page.locator('[class*="toasts"]')).toBeLessThan(size.height / 2)
  await item.tap()
  await tap('Quote', 'menuitem')
  await page.getByRole('dialog').getByText('dusk').first().waitFor()
  await layers().toBe(1)
  await page.goBack()
  await item.tap()
  await tap('Reply', 'menuitem')
  await page.locator('textarea:focus').fill('Which day?')
  await tap('Send')
  await page.locator('[data-noted]', { hasText: 'At dusk' }).getByText('Which day?').waitFor()
})

it('quotes a formula once in the menu of its paragraph', async () => {
  await open(`/post/${post}`)
  const paragraph = page.getByRole('feed').locator('p:has(.katex)')
  await paragraph.tap({ position: { x: 4, y: 8 } })
  expect(await page.getByRole('menu').locator('p').textContent()).toBe('It is x metres.')
  await layers().toBe(1)
  await page.goBack()
})

it('edits a tapped paragraph of the user’s own chat', async () => {
  await open(`/c/${chat}`)
  await page.getByRole('feed').getByText('Twice a day.').tap()
  await tap('Edit', 'menuitem')
  await page.getByRole('textbox', { name: 'Your version' }).getByText('Twice a day.').waitFor()
  await tap('Cancel')
  await page.getByRole('textbox', { name: 'Your version' }).waitFor({ state: 'detached' })
})

it('adds a copied answer with the Paste button', async () => {
  await open('/import')
  await page.evaluate(() => navigator.clipboard.writeText('**Neap tides** are the weakest.'))
  await tap('Paste')
  await tap('Add to library')
  await page.getByText('It is saved as an assistant’s answer.').waitFor()
  expect(await axeFindings(page, ['light'])).toEqual([])
})

it('takes a file from the share sheet without the offline copy, and keeps nothing in the cache', async () => {
  await page.evaluate(() => dispatchEvent(new Event('appinstalled')))
  const { action, method, enctype, params } = await page.evaluate(
    async () => (await (await fetch('/manifest.webmanifest')).json()).share_target,
  )
  await expect
    .poll(() => page.evaluate(async (scope) => (await navigator.serviceWorker.getRegistration(scope))?.active?.state, action))
    .toBe('activated')
  // The app's own pages may not send forms.
  const { origin } = new URL(page.url())
  await page.goto('about:blank')
  await page.evaluate(
    ({ name, ...target }) => {
      const shared = new DataTransfer()
      shared.items.add(new File(['User: Why is the sea salty?\nAssistant: Rivers.'], 'sea.txt', { type: 'text/plain' }))
      const form = Object.assign(document.createElement('form'), target)
      form.append(Object.assign(document.createElement('input'), { type: 'file', name, files: shared.files }))
      document.body.append(form)
      form.submit()
    },
    { action: origin + action, method, enctype, name: params.files[0].name },
  )
  await page.getByText('sea.txt').waitFor()
  expect(await page.evaluate(() => caches.has('shared'))).toBe(false)
  await tap('Add to library')
  await page
    .getByRole('link', { name: /sea\.txt/ })
    .first()
    .waitFor()
})

it('offers the file chooser when a share arrives as an empty form', async () => {
  const action = new URL('/share-target/', page.url()).href
  await page.goto('about:blank')
  await page.evaluate((target) => document.body.appendChild(Object.assign(document.createElement('form'), target)).submit(), {
    action,
    method: 'POST',
    enctype: 'multipart/form-data',
  })
  await page.getByText('What you shared did not arrive.').waitFor()
  const buffer = Buffer.from('User: Why is the sky blue?\nAssistant: Scattering.')
  await page.locator('input[data-kind=files]').setInputFiles({ name: 'sky.txt', mimeType: 'text/plain', buffer })
  await page
    .getByRole('link', { name: /sky\.txt/ })
    .first()
    .waitFor()
})
