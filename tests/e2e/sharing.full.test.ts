/** Sharing across three node processes, in real browsers. The tests run in order and build on each other. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { setUpWith } from '../kit/requires.ts'
import { shortExport } from '../screens/conversations.ts'

let browser: Browser
let ada: SocialUser
let bo: SocialUser
let cy: SocialUser
setUpWith('chromium', async (cleanup) => {
  browser = cleanup.use(await launchChromium())
  ;[ada, bo, cy] = await Promise.all([
    socialUser(cleanup, browser, 'ada'),
    socialUser(cleanup, browser, 'bo'),
    socialUser(cleanup, browser, 'cy'),
  ])
})

const accessible = async (page: Page) => expect(await axeFindings(page)).toEqual([])
const delivered = () => expect.poll(async () => (await ada.call('delivery.status', {})).pending).toBe(0)
const feedOf = async (user: SocialUser) => (await user.call('feed.list', {})).items.map(({ text }) => text)
async function compose(comment: string, audience: string) {
  const dialog = ada.page.getByRole('dialog')
  await dialog.getByRole('textbox', { name: /Comment|Your post/ }).fill(comment)
  await dialog.getByRole('checkbox', { name: audience }).check()
  return dialog
}

it('makes a user a member of a newly created circle when that user accepts the owner’s invitation in the browser', async () => {
  await ada.go('Circles')
  await ada.page.getByLabel('Display name').fill('Ada')
  await press(ada.page, 'Create profile')
  await press(ada.page, 'New circle')
  await ada.page.getByLabel('Circle name').fill('Travellers')
  await press(ada.page, 'Create circle')
  await bo.call('profile.set', { handle: 'bo', name: 'Bo' })
  await cy.call('profile.set', { handle: 'cy', name: 'Cy' })
  await cy.call('people.follow', { who: ada.address })

  await bo.go('People')
  await bo.page.getByRole('combobox', { name: 'Address' }).fill(ada.address)
  await accessible(bo.page)
  await press(bo.page, 'Find')
  await press(bo.page, 'Follow')
  await expect.poll(async () => (await bo.call('people.list', {})).items).toMatchObject([{ following: 'accepted' }])

  await press(ada.page, 'Invite')
  await ada.page.getByRole('combobox', { name: 'Address' }).fill(bo.address)
  await press(ada.page, 'Add')
  await ada.page.getByText('Bo is invited.').waitFor()
  await accessible(ada.page)
  await ada.page.keyboard.press('Escape')
  await bo.go('Circles')
  await press(bo.page, 'Accept')
  await bo.page.getByText('Your role: Member').waitFor()
  await accessible(ada.page)
})

it('delivers one selected message, encrypted, to a circle’s members only, and shows a member’s reply to the author', async () => {
  const path = join(ada.machine.folder, 'conversations.json')
  await writeFile(path, shortExport())
  await ada.machine.done(['import', path])
  const [hit] = (await ada.call('search.find', { q: 'Lisbon', role: ['assistant'] })).items
  await ada.page.goto(`${ada.node.origin}/c/${hit?.conversation?.id}`)
  const toolbar = ada.page.getByRole('toolbar').filter({ has: ada.page.locator('[aria-keyshortcuts^="Control+F"]') })
  await press(toolbar, 'Share')
  await ada.page.getByText('The whole conversation').waitFor()
  await press(ada.page, 'Close dialog')
  await ada.page.locator('article').filter({ hasText: 'Lisbon.' }).press('x')
  await press(toolbar, 'Share')
  await ada.page.getByText('Part of the conversation').waitFor()
  const dialog = await compose('Questions to ada@mail.example.org', 'Travellers')
  await dialog.getByRole('region').getByText('Questions to [redacted email]').waitFor()
  await accessible(ada.page)
  await press(dialog, 'Share')
  await ada.page.getByText('Shared · Delivered').waitFor()

  await bo.go('Feed')
  await bo.page.getByRole('article').getByText('Lisbon.').waitFor()
  expect(await feedOf(bo)).toEqual([`${hit?.conversation?.title}\n\nQuestions to [redacted email]\n\nLisbon.`])
  await accessible(bo.page)
  await bo.go('Reply')
  await bo.page.locator('textarea:focus').fill('Take the tram')
  await press(bo.page, 'Send')
  await ada.go('Notifications')
  await ada.go('Bo replied')
  await ada.page.getByRole('heading', { name: hit?.conversation?.title, level: 1 }).waitFor()
  await ada.page.locator('article:focus').getByText('Take the tram').waitFor()

  await delivered()
  expect(await feedOf(cy)).toEqual([])
  const traffic = ada.traffic() + bo.traffic() + cy.traffic()
  expect(traffic).toContain('POST /inbox')
  expect(traffic).not.toMatch(/Lisbon|Questions to|Take the tram|Travellers/)
})

it('shows a post shared by link to a visitor without an account, until the author revokes the share', async () => {
  // The dialog makes no link at an address that others cannot open.
  await ada.call('shares.create', { comment: 'Packing list', policy: { link: true } })
  await ada.go('My shares')
  await ada.go('Packing list')
  await ada.page.getByText('Link for this computer only').click()
  const link = await ada.page.getByRole('textbox', { name: 'Link' }).inputValue()
  const visitor = await browser.newPage()
  expect((await visitor.goto(link))?.headers()['x-robots-tag']).toContain('noindex')
  await visitor.getByText('Packing list').waitFor()
  await accessible(visitor)
  for (const secret of ['Packing list', new URL(link).hash.slice(1)]) expect(ada.traffic().includes(secret)).toBe(false)

  await press(ada.page, 'Revoke')
  await press(ada.page.getByRole('alertdialog'), 'Revoke')
  await ada.page.getByRole('article').filter({ hasText: 'Packing list' }).getByText('Revoked').waitFor()
  await visitor.reload()
  await visitor.getByText('This link is not available now').waitFor()
})

it('restores a draft post with its picture and recipient after the user closes the dialog and reloads the page', async () => {
  await ada.go('Feed')
  await press(ada.page, 'New post')
  const dialog = ada.page.getByRole('dialog')
  await dialog.locator('input[type=file]').setInputFiles('resources/sample/alfama.webp')
  await dialog.getByLabel('Image description').fill('A tram')
  await press(dialog, 'Search people')
  const field = dialog.getByRole('combobox', { name: 'Name' })
  await field.fill('@nobody')
  await field.press('Enter')
  await dialog.getByText('We couldn’t find that person').waitFor()
  await field.fill('@bo')
  await field.press('Enter')
  await dialog.getByRole('checkbox', { name: 'Bo', checked: true }).waitFor()
  const saved = ada.page.waitForResponse((response) => response.request().postData()?.includes('The view') ?? false)
  await dialog.getByRole('textbox', { name: 'Your post' }).fill('The view')
  await ada.page.keyboard.press('Escape')
  await saved
  await expect.poll(async () => (await ada.call('drafts.get', { place: 'share' })).text).toContain('The view')
  await ada.page.reload()
  await press(ada.page, 'New post')
  await press(dialog, 'Share')
  await dialog.waitFor({ state: 'detached' })
  await expect.poll(() => feedOf(bo)).toContain('The view')
  await bo.go('Feed')
  await bo.page.reload()
  await bo.page.getByRole('article').filter({ hasText: 'The view' }).getByRole('img', { name: 'A tram' }).waitFor()
  await expect.poll(async () => (await ada.call('drafts.get', { place: 'share' })).text).toBe('')
})

it('restores the feed’s scroll position when the user goes back from a post, even if posts came and went meanwhile', async () => {
  const ids: string[] = []
  for (let n = 0; n < 30; n++)
    ids.push((await cy.call('shares.create', { comment: `Number ${n}.`, policy: { public: true } })).id)
  await expect.poll(async () => (await cy.call('feed.list', { limit: 50 })).items.length).toBe(30)
  await cy.go('Feed')
  await cy.page.getByText('Number 29.').waitFor()
  const card = cy.page.getByRole('article').filter({ hasText: 'Number 3.' })
  await expect
    .poll(() =>
      cy.page
        .getByRole('article')
        .last()
        .scrollIntoViewIfNeeded()
        .then(() => card.count()),
    )
    .toBe(1)
  await card.scrollIntoViewIfNeeded()
  await cy.call('shares.create', { comment: 'Written further down.', policy: { public: true } })
  await cy.page.getByRole('button', { name: '1 new post' }).waitFor()
  const top = (await card.boundingBox())?.y
  await card.getByText('Number 3.').click()
  await cy.page.getByRole('textbox', { name: 'Your reply' }).waitFor()
  await cy.call('shares.revoke', { share: ids[3] ?? '' })
  await cy.page.getByText('This post is not available').waitFor()
  await cy.go('Back')
  // The next post takes the place of the revoked one.
  const next = cy.page.getByRole('article').filter({ hasText: 'Number 2.' })
  await expect.poll(async () => Math.abs(((await next.boundingBox())?.y ?? 0) - (top ?? 0))).toBeLessThan(150)
})
