/** Two people chat in real browsers on two node processes. The tests build on each other. */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { did } from '../../node-core/contract/api/fields.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { makeDevice } from '../kit/browser/phone.ts'
import { press, type SocialUser, socialUser } from '../kit/browser/social-browser.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { setUpWith } from '../kit/requires.ts'
import { shortExport } from '../screens/conversations.ts'

let browser: Browser
let ada: SocialUser
let bo: SocialUser
setUpWith('chromium', async (cleanup) => {
  browser = cleanup.use(await launchChromium())
  ;[ada, bo] = await Promise.all([socialUser(cleanup, browser, 'ada'), socialUser(cleanup, browser, 'bo')])
  await ada.call('profile.set', { handle: 'ada', name: 'Ada' })
  await bo.call('profile.set', { handle: 'bo', name: 'Bo' })
  await Promise.all([ada.page.reload(), bo.page.reload()])
})

const accessible = async (page: Page) => expect(await axeFindings(page)).toEqual([])
const field = ({ page }: SocialUser) => page.getByRole('textbox', { name: 'Write a message' })
const shows = ({ page }: SocialUser, text: string) => page.getByRole('log').getByText(text).first().waitFor()
async function say(user: SocialUser, text: string): Promise<void> {
  await field(user).fill(text)
  await field(user).press('Enter')
}

it('delivers the first message of a chat started from a profile as a message request that the recipient can accept', async () => {
  await ada.go('People')
  await ada.page.getByRole('combobox', { name: 'Address' }).fill(bo.address)
  await press(ada.page, 'Find')
  await ada.page.getByRole('link', { name: 'Message', exact: true }).click()
  await say(ada, 'Hello <b>Bo</b>, marmalade?')
  await bo.page.getByRole('link', { name: 'Messages 1 unread' }).click()
  await bo.page.getByRole('link', { name: /^Ada/ }).click()
  await shows(bo, 'Hello <b>Bo</b>, marmalade?')
  await accessible(bo.page)
  await press(bo.page, 'Accept')
  await field(bo).fill('Y')
  await ada.page.getByText('Bo: typing…').waitFor()
  await say(bo, 'Yes, see https://example.org/menu.')
  await ada.page.getByRole('link', { name: 'https://example.org/menu', exact: true }).waitFor()
  await expect.poll(() => ada.call('chats.unread', {})).toEqual({ messages: 0, requests: 0 })
})

it('finds an edited chat message by search and in the palette, and focuses it in its chat', async () => {
  await say(ada, 'Shall we meet at the harbour?')
  await shows(bo, 'harbour')
  await field(ada).press('ArrowUp')
  await ada.page.getByText('Edit message').waitFor()
  await say(ada, 'Shall we meet at the lighthouse?')
  await shows(bo, 'lighthouse')
  await say(bo, 'Gladly')
  await shows(ada, 'Gladly')
  await bo.page.getByRole('img', { name: 'Delivered' }).last().waitFor()
  await bo.page.getByRole('button', { name: 'Message options' }).last().press('Enter')
  await accessible(bo.page)
  await bo.page.keyboard.press('Escape')

  await ada.page.goto(`${ada.node.origin}/search`)
  await ada.page.getByRole('searchbox').fill('lighthouse')
  const hit = ada.page.getByRole('link', { name: /Shall we meet/ })
  await hit.waitFor()
  await accessible(ada.page)
  await hit.click()
  await ada.page.locator(':focus').getByText('Edited').waitFor()

  await bo.page.keyboard.press('Control+k')
  await bo.page.getByRole('combobox').fill('gladly')
  await bo.page.getByRole('option', { name: /^Ada .*Gladly/ }).click()
  await bo.page.locator(':focus').getByText('Gladly').waitFor()
})

it('delivers files and library conversations sent in a chat, without their text appearing in network traffic', async () => {
  const buffer = Buffer.from('marmalade recipe')
  const picture = { name: 'icon.png', mimeType: 'image/png', buffer: await readFile('resources/package/icons/32x32.png') }
  await ada.page
    .locator('main input[type=file][multiple]')
    .setInputFiles([{ name: 'recipe.txt', mimeType: 'text/plain', buffer }, picture])
  await press(ada.page, 'Send')
  await bo.page.getByRole('img', { name: 'icon.png' }).waitFor()
  const [download] = await Promise.all([
    bo.page.waitForEvent('download'),
    bo.page.getByRole('button', { name: /^recipe\.txt/ }).click(),
  ])
  expect(await readFile(await download.path())).toEqual(buffer)

  const path = join(ada.machine.folder, 'conversations.json')
  await writeFile(path, shortExport())
  await ada.machine.done(['import', path])
  const [hit] = (await ada.call('search.find', { q: 'Lisbon' })).items
  await press(ada.page, 'Send from library')
  const dialog = ada.page.getByRole('dialog')
  await press(dialog, hit?.conversation?.title ?? '')
  await dialog.getByRole('region').getByText('Lisbon').first().waitFor()
  await accessible(ada.page)
  await press(dialog, 'Send')
  await shows(bo, 'Lisbon')
  await accessible(bo.page)
  expect(ada.traffic() + bo.traffic()).not.toMatch(/marmalade|Lisbon|recipe/)
})

it('delivers group chat messages between a browser, a paired phone and the command line', async () => {
  await press(ada.page, 'New chat')
  await press(ada.page, 'New group')
  await ada.page.getByLabel('Group name').fill('Picnic')
  await ada.page.getByLabel('Other addresses').fill(bo.address)
  await accessible(ada.page)
  await press(ada.page, 'Create group')
  const context = await browser.newContext({ viewport: { width: 375, height: 720 }, hasTouch: true, isMobile: true })
  const [link = ''] = /http\S+/.exec((await bo.machine.done(['link'])).stdout) ?? []
  await makeDevice(context, bo.node.origin, await signIn(link), ['read', 'write', 'share'])
  const phone = { ...bo, page: await context.newPage() }
  await phone.page.goto(`${bo.node.origin}/messages`)
  await phone.page.getByRole('link', { name: /^Picnic/ }).waitFor()
  await bo.machine.done(['message', 'send', 'Picnic', 'From the terminal'])
  await shows(ada, 'From the terminal')
  await say(ada, 'Got it')
  await phone.page.getByRole('link', { name: /1 unread.*Got it/ }).waitFor()
  await accessible(phone.page)
  expect((await bo.machine.done(['message', 'list', 'Picnic'])).stdout).toMatch(/Got it.*From the terminal/s)
  await phone.page.getByRole('link', { name: /^Picnic/ }).click()
  await shows(phone, 'Got it')
  // On a touch screen, Enter starts a new line.
  await field(phone).fill('From the phone')
  await phone.page.getByRole('button', { name: 'Send', exact: true }).click()
  await shows(ada, 'From the phone')
  await accessible(phone.page)
  expect(await phone.page.getByRole('navigation', { name: 'Main navigation' }).count()).toBe(0)

  await press(ada.page, 'Chat details')
  await ada.page.getByText('Safety number').click()
  const { members } = await bo.call('chats.open', { who: ada.address })
  const { number } = await bo.call('safety-numbers.get', { person: did.parse(members[0]?.id) })
  await ada.page.getByText(number).waitFor()
  await accessible(ada.page)
  await press(ada.page, 'Remove')
  await press(ada.page.getByRole('alertdialog'), 'Remove')
  await phone.page.getByText('You are no longer in this group.').waitFor()
})

it('fits a chat, the library and search results into the window below a warning banner, at both widths', async () => {
  const { page, node } = ada
  const [link = ''] = /http\S+/.exec((await ada.machine.done(['link'])).stdout) ?? []
  await makeDevice(await browser.newContext(), node.origin, await signIn(link), ['read'])
  const { id } = await ada.call('chats.open', { who: bo.address })
  for (const [path, content] of [
    [`/messages/${id}`, field(ada)],
    ['/', page.locator('a[href^="/c/"]').first()],
    ['/search', page.locator('[data-results-for]')],
  ] as const) {
    await page.goto(node.origin + path)
    if (path === '/search') await page.getByRole('searchbox').fill('Lisbon')
    await content.waitFor()
    await page.getByRole('link', { name: 'Review devices' }).waitFor()
    for (const width of [375, 1100]) {
      await page.setViewportSize({ width, height: 720 })
      const hiddenHeight = () => page.getByRole('main').evaluate((main) => main.scrollHeight - main.clientHeight)
      await expect.poll(hiddenHeight, { message: `${path} at ${width}px` }).toBe(0)
    }
  }
})
