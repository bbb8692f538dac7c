/** The window's frame: the sidebar, the list that follows what is read, the keys, prefetching, and layouts under strain. */
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { beforeEach, expect, it, vi } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { press, type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { put } from '../kit/nodes/projects.ts'
import { setUpWith } from '../kit/requires.ts'

const longTitle = `${'Unbroken'.repeat(30)} ${'and many words '.repeat(18)}`.slice(0, 500)
const table = `| Day | Breakfast | Lunch | Dinner | Evening snack | Shopping list |\n${'| --- '.repeat(6)}|\n| Monday ${'| Porridge with pears and honey '.repeat(5)}|`
/** Newest first. */
const chats: Record<string, string[]> = {
  'Pears': ['When is a quince ripe?', 'Quinces ripen in October.'],
  'Trains': ['Which train goes to Basel?', 'The night train.'],
  'Jam': ['A recipe for quince jam', 'Boil it with sugar.'],
  'Orchard': ['Where do I plant a quince?', 'In the sun.'],
  'Meals': ['Plan my week', table],
  'Diary': Array.from({ length: 80 }, (_, n) => `Entry ${n}. ${'The day was long. '.repeat(20)}`),
  [longTitle]: ['A long name', 'Indeed.'],
}

let ada: SocialUser
let page: Page
const ids = new Map<string | null, string>()
setUpWith('chromium', async (cleanup) => {
  ada = await socialUser(cleanup, cleanup.use(await launchChromium()), 'ada')
  page = ada.page
  const conversations = Object.entries(chats).map(([title, texts], n) => ({
    uuid: `chat-${n}`,
    name: title,
    created_at: new Date(Date.UTC(2025, 5, 20 - n)).toISOString(),
    updated_at: new Date(Date.UTC(2025, 5, 20 - n)).toISOString(),
    chat_messages: texts.map((text, at) => ({ uuid: `${n}-${at}`, sender: at % 2 ? 'assistant' : 'human', text })),
  }))
  await ada.call('imports.open', { paths: [put(join(ada.machine.folder, 'conversations.json'), JSON.stringify(conversations))] })
  const listed = async () => (await ada.call('conversations.list', {})).items
  await vi.waitUntil(async () => (await listed()).length === conversations.length, { timeout: 60_000, interval: 200 })
  for (const { title, id } of await listed()) ids.set(title, id)
})
beforeEach(() => page.setViewportSize({ width: 1280, height: 800 }))

const list = () => page.getByRole('region', { name: 'Conversations' })
const row = (title: string) => page.locator(`[data-conversation="${ids.get(title)}"]`)
const listedIds = () =>
  list()
    .locator('[data-conversation]')
    .evaluateAll((rows) => rows.map((one) => one.dataset['conversation']))
const open = (path: string) => page.goto(ada.node.origin + path)
/** Waits until the conversation's text has the keys. */
const reads = (id: string | undefined) => page.locator(`[data-text]:focus-within:has([id^="unit-${id}"])`).waitFor()

it('stars the open conversation after j, Enter, j, s', async () => {
  await open('/')
  await row('Pears').waitFor()
  await page.keyboard.press('j')
  await row('Pears').and(page.locator(':focus')).waitFor()
  await page.keyboard.press('Enter')
  await reads(ids.get('Pears'))
  await page.keyboard.type('js')
  await expect
    .poll(async () => (await ada.call('conversations.list', { starred: true })).items.map(({ title }) => title))
    .toEqual(['Pears'])
})

it('returns from the text to its row on Escape', async () => {
  await open(`/c/${ids.get('Jam')}`)
  await reads(ids.get('Jam'))
  await row('Jam').waitFor()
  await page.keyboard.press('Escape')
  await row('Jam').and(page.locator(':focus')).waitFor()
})

it('goes from a search through three hits and back by keyboard alone', async () => {
  await open('/search')
  await page.locator('input:focus').waitFor()
  await page.keyboard.type('quince')
  await page.locator('[data-results-for="quince"] [data-line="2"]').waitFor()
  await page.keyboard.press('ArrowDown')
  await page.locator('[data-line="0"]:focus').waitFor()
  await page.keyboard.press('Enter')
  await list().getByRole('link', { name: 'Results for “quince”' }).waitFor()
  await expect.poll(listedIds).toHaveLength(3)
  const hits = await listedIds()
  expect(hits.toSorted()).toEqual(['Pears', 'Jam', 'Orchard'].map((title) => ids.get(title)).sort())
  await reads(hits[0])
  await page.keyboard.press(']')
  await reads(hits[1])
  await page.keyboard.press('Alt+ArrowDown')
  await reads(hits[2])
  await page.keyboard.press('Escape')
  await page.locator('[data-results-for="quince"] [data-line="0"]:focus').waitFor()
})

it('highlights the words that were searched in Ctrl K', async () => {
  await open('/')
  await row('Pears').waitFor()
  await page.keyboard.press('Control+k')
  await page.keyboard.type('ripe quince')
  await page.keyboard.press('Enter')
  await reads(ids.get('Pears'))
  const highlighted = () => page.evaluate(() => [...(CSS.highlights.get('searched') ?? [])].map(String))
  await expect.poll(highlighted).toEqual(['quince', 'ripe', 'Quinces', 'ripen'])
  const words = page.getByRole('article').getByText('Quinces ripen')
  expect(await words.evaluate((one) => getComputedStyle(one, '::highlight(searched)').backgroundColor)).toMatch(/^rgb\(/)
  expect(await axeFindings(page)).toEqual([])
})

it('shows a project’s list beside a conversation that was opened from its page', async () => {
  const { id: project } = await ada.call('projects.create', { name: 'Garden' })
  const inside = ['Pears', 'Orchard'].map((title) => ids.get(title) ?? '')
  await ada.call('projects.move', { project, conversations: inside })
  await open(`/projects/${project}`)
  await page.getByRole('main').getByRole('link', { name: 'Pears' }).click()
  await expect.poll(listedIds).toEqual(inside)
  await press(page, 'Next conversation')
  await reads(ids.get('Orchard'))
  await list().getByRole('link', { name: 'Garden', exact: true }).click()
  await page.getByRole('heading', { level: 1, name: 'Garden' }).waitFor()
})

it('keeps the sidebar folded after a reload, until a key asks for the list', async () => {
  await open('/')
  await press(page, 'Hide the sidebar')
  await page.reload()
  await row('Pears').waitFor({ state: 'attached' })
  expect((await page.getByRole('main').boundingBox())?.x).toBeLessThan(60)
  expect(await axeFindings(page, ['light'])).toEqual([])
  await page.keyboard.press('j')
  await row('Pears').and(page.locator(':focus')).waitFor()
})

it('prefetches a hovered conversation without marking it as read, and leaves a hovered post alone', async () => {
  await open('/')
  const asked: string[] = []
  await page.getByRole('link', { name: 'Your profile', includeHidden: true }).waitFor({ state: 'attached' })
  await page.route(/\/api\//, (route) => {
    asked.push(`${route.request().method()} ${route.request().url()}`)
    return route.continue()
  })
  const isAsked = async () => {
    await page.evaluate(() => {
      const post = Object.assign(document.createElement('a'), { href: '/post/limited' })
      document.body.appendChild(post).dispatchEvent(new PointerEvent('pointerover', { bubbles: true }))
      post.remove()
    })
    await row('Meals').hover({ position: { x: 20 + asked.length, y: 10 } })
    await row('Trains').hover()
    return asked.some((request) => request.includes(`${ids.get('Trains')}/units`))
  }
  await expect.poll(isAsked, { interval: 500 }).toBe(true)
  await page.unroute(/\/api\//)
  expect(asked.filter((request) => /^POST .*positions|limited/.test(request))).toEqual([])
  expect((await ada.call('positions.list', {})).items.map(({ title }) => title)).not.toContain('Trains')
})

it('keeps the reading position when a note on the whole conversation is added', async () => {
  await open(
    `/c/${ids.get('Diary')}?unit=${(await ada.call('conversations.units', { conversation: ids.get('Diary') ?? '', at: 30 })).items[0]?.id}`,
  )
  const entry = page.getByRole('article').filter({ hasText: 'Entry 31.' })
  await page.locator('article:focus').waitFor()
  await press(page, 'Conversation options')
  const before = await entry.boundingBox()
  await page.getByRole('menuitem', { name: 'Add a note' }).click()
  await page.getByRole('textbox', { name: 'Your note' }).fill('Read again in spring')
  await press(page, 'Save')
  await page.locator('[data-text] > [data-head]').getByText('Read again in spring').waitFor()
  await expect.poll(async () => Math.abs(((await entry.boundingBox())?.y ?? 0) - (before?.y ?? 0))).toBeLessThan(2)
})

it('shows a table of six columns whole beside the sidebar and the outline at 1,280 px', async () => {
  await open(`/c/${ids.get('Meals')}`)
  await page.getByRole('tabpanel', { name: 'Outline' }).getByRole('button', { name: 'Plan my week' }).waitFor()
  expect(await page.locator('.v-table').evaluate((box) => box.scrollWidth - box.clientWidth)).toBe(0)
})

it('lets nothing stick out with a title of 500 characters, 300 projects and 50 circles', { timeout: 240_000 }, async () => {
  for (let n = 0; n < 300; n++) await ada.call('projects.create', { name: `${n} ${longTitle.slice(0, 60)}` })
  await ada.call('profile.set', { name: 'Ada', handle: 'ada' })
  for (let n = 0; n < 50; n++) await ada.call('circles.create', { name: `Circle ${n} ${longTitle.slice(0, 60)}` })
  const sticksOut = () =>
    page.evaluate(() =>
      [...document.querySelectorAll('html, header, main, [data-scroller], [data-text], [role="toolbar"], [data-home]')]
        .filter((part) => part.checkVisibility({ visibilityProperty: true }) && part.scrollWidth > part.clientWidth + 1)
        .map((part) => part.outerHTML.slice(0, 80)),
    )
  // The last is a window of 1,280 by 800 at a zoom of 200%.
  for (const [width, height] of [
    [1280, 800],
    [700, 800],
    [640, 400],
  ] as const) {
    await page.setViewportSize({ width, height })
    await open('/')
    await page
      .getByRole('button', { name: /^Projects · 30\d/ })
      .first()
      .click()
    await page
      .getByRole('link', { name: /^0 Unbroken/ })
      .first()
      .waitFor()
    expect(await sticksOut()).toEqual([])
    await open(`/c/${ids.get(longTitle)}`)
    await reads(ids.get(longTitle))
    expect(await sticksOut()).toEqual([])
    await goTo(page, 'Circles')
    await page
      .getByRole('link', { name: /^Circle 49/ })
      .first()
      .waitFor()
    expect(await sticksOut()).toEqual([])
  }
})

it('has room for twelve conversations below the projects in a window of 800 px', async () => {
  for (const name of ['Kitchen', 'Cellar', 'Attic', 'Shed', 'Porch']) await ada.call('projects.create', { name })
  await open('/')
  await page.locator('#sidebar').getByRole('link', { name: 'Porch' }).waitFor()
  expect(await row('Pears').evaluate((first) => first.getBoundingClientRect().top + 12 * first.clientHeight)).toBeLessThanOrEqual(
    800,
  )
})
