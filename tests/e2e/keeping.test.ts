/** A newcomer joins the operator's circle with a sign-up link, and keeps its posts as files. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Locator, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { requires } from '../kit/requires.ts'
import { opened } from '../kit/store/exported.ts'

async function saved(page: Page, control: Locator): Promise<{ name: string; bytes: Buffer }> {
  const [file] = await Promise.all([page.waitForEvent('download'), control.click()])
  return { name: file.suggestedFilename(), bytes: await readFile(await file.path()) }
}
const namesIn = async (bytes: Buffer) => (await opened(bytes)).files.map(({ path }) => path)

it('joins a circle by a sign-up link, and saves a post and the circle', { timeout: 240_000 }, async (context) => {
  await requires(context, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const browser = cleanup.use(await launchChromium())
  const { machine, call } = await socialUser(cleanup, browser, 'ada')
  await call('profile.set', { handle: 'ada', name: 'Ada' })
  const { id: circle } = await call('circles.create', { name: 'Study group' })
  await call('shares.create', { comment: 'Not for keeping', policy: { circles: [circle], permissions: { save: false } } })
  const { id } = await call('shares.create', { comment: 'Reading list', policy: { circles: [circle] } })
  const { link } = (await machine.done(['hosting', 'invite', '--circle', 'Study group', '--json'])).json()

  const page = await (await browser.newContext()).newPage()
  await page.addInitScript(() => Reflect.deleteProperty(window, 'showSaveFilePicker'))
  await page.goto(link)
  await press(page, 'Continue')
  const list = page.getByRole('list', { name: 'Recovery phrase' })
  await list.waitFor()
  const words = await list.getByRole('listitem').allTextContents()
  await press(page, 'I wrote them down')
  await page.getByRole('heading', { name: 'Check your copy' }).waitFor()
  for (const label of await page.getByText(/^Word \d+$/).all())
    await label.getByRole('textbox').fill(words[Number((await label.textContent())?.replace(/\D/g, '')) - 1] ?? '')
  await press(page, 'Create account')
  await page.getByRole('heading', { name: 'Join Study group' }).waitFor()
  await page.getByLabel('Display name').fill('Bo')
  await press(page, 'Create account and join')
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  expect((await machine.done(['hosting', 'accounts'])).stdout).toMatch(/ @ada {2}operator.*\n.* @bo {2}active/)

  await pushRoute(page, `/circles/${circle}`)
  await page.getByRole('button', { name: /^Posts/ }).click()
  await page.getByText('Not for keeping').waitFor()
  const item = page.getByRole('menuitem', { name: 'Save as Markdown' })
  await page.locator('article', { hasText: 'Not for keeping' }).getByRole('button', { name: 'Post menu' }).click()
  await page.getByRole('menuitem', { name: 'Copy link' }).waitFor()
  expect(await item.count()).toBe(0)
  await page.keyboard.press('Escape')
  await page.locator('article', { hasText: 'Reading list' }).getByRole('button', { name: 'Post menu' }).click()
  const post = await saved(page, item)
  expect(post.name).toContain(` ${id.slice(0, 10)}.md`)
  expect(String(post.bytes)).toContain('Shared by Ada')

  await press(page, 'Export')
  await page.getByText('Left out: 1 post whose author forbids saving.').waitFor()
  expect(await axeFindings(page)).toEqual([])
  const archive = await saved(page, page.getByRole('button', { name: 'Save as ZIP' }))
  expect(await namesIn(archive.bytes)).toEqual([post.name, 'README.md'])

  const { did } = (await call('hosting.accounts', { limit: 2 })).items[1]
  const path = join(machine.folder, 'circle.zip')
  const { stderr } = await machine.done(['export', path, '--circle', 'study group', '--account', did])
  expect(stderr).toContain('Left out: 1 post whose author forbids saving.')
  expect(await namesIn(await readFile(path))).toEqual([post.name, 'README.md'])
})
