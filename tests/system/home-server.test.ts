/** Follows docs/guide/home-server.md. Nobody types a command on the server, and the test never calls its API. */
import { chmodSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { readQr } from '../kit/browser/read-qr.ts'
import { press } from '../kit/browser/social-browser.ts'
import { soon, until } from '../kit/mail/nodes.ts'
import { newHousehold } from '../kit/nodes/household.ts'
import { requires } from '../kit/requires.ts'
import { textsOn } from '../network/simulator/computer-world.ts'

const TITLE = 'Why is my sourdough flat'
const NUMBER = /^\d{4} \d{4} \d{4}$/
const chat = [
  { role: 'user', content: TITLE },
  { role: 'assistant', content: 'Feed the starter.' },
]

it('serves a phone from a pasted Compose file while the laptop is off, also after an outage', {
  timeout: 900_000,
}, async (test) => {
  for (const requirement of ['network', 'nat', 'mail', 'chromium'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const { laptop, friend, circle, server, newPhone, nasAddress, nasFolder, openTab, signIn } = await newHousehold(cleanup)
  test.onTestFailed(() => console.error(server.log(), laptop.output()))
  await laptop.machine.done(['import', '-'], { input: JSON.stringify(chat) })
  const homeName = async () => (await laptop.call('computers.home', {})).name
  const post = (node: typeof friend, comment: string) => node.call('shares.create', { comment, policy: { circles: [circle] } })

  const page = await signIn()
  const dialog = page.getByRole('dialog')
  await goTo(page, 'Settings')
  await goTo(page, 'Devices')
  await press(page, 'Add a home server')
  await dialog.getByLabel('Server’s address').fill(`${nasAddress}:8747`)
  await dialog.getByLabel('Folder on the server').fill(nasFolder)
  await press(dialog, 'Continue')
  const compose = await dialog.getByRole('textbox', { name: 'Compose file' }).inputValue()
  expect(await axeFindings(page)).toEqual([])

  // The container engine creates the folder, and only root may write there at first.
  await server.up(compose)
  await soon(server.log).toContain('This server’s page')
  const serverPage = await openTab((await dialog.getByRole('link').getAttribute('href')) ?? '')
  await serverPage.getByText(`${nasFolder} (UID 10001)`).waitFor()
  expect(await server.isHealthy()).toBe(false)
  chmodSync(nasFolder, 0o777)

  await dialog.getByText((await serverPage.getByText(NUMBER).textContent()) ?? 'no number').waitFor()
  await dialog.getByText('including what is private').waitFor()
  await press(dialog, 'Numbers match: approve')
  await serverPage.getByText('This server has joined').waitFor()
  await dialog.getByText('Only your recovery phrase opens the server’s backups').waitFor()
  await press(page.getByRole('dialog', { name: 'Paired' }), 'Done')
  await page.getByText(/Last sync: (?!none).*Last backup: (?!none)/).waitFor()
  await soon(homeName).toBe('Home server')
  expect(readdirSync(join(nasFolder, 'backups'))).not.toEqual([])
  expect(readdirSync(join(nasFolder, 'key/vivim'))).toEqual([expect.stringMatching(/^passphrase-/)])
  expect(await server.isHealthy()).toBe(true)

  const phone = await newPhone()
  await press(page, 'Pair a device')
  const link = await readQr(dialog.getByRole('img', { name: /^QR code/ }), await openTab('about:blank'))
  expect(new URL(link).host).toBe(`${nasAddress}:8747`)
  await dialog.getByText(await phone.trust(await phone.open(link))).waitFor()
  const screen = await phone.open(link)
  await press(screen, 'Request access')
  await dialog.getByText((await screen.getByText(NUMBER).textContent()) ?? 'no number').waitFor()
  await press(dialog, 'Numbers match: approve')
  await press(page.getByRole('dialog', { name: 'Paired' }), 'Done')
  await page.close()
  await laptop.stop()

  await goTo(screen, 'Settings')
  await goTo(screen, 'Devices')
  await screen.getByText('Last backup:').waitFor()
  expect(await screen.getByRole('listitem').getByText('This device', { exact: true }).count()).toBe(1)
  expect(await screen.getByText('was added to your account').count()).toBe(0)
  await post(friend, 'While the laptop is off')
  await goTo(screen, 'Feed')
  await screen.getByText('While the laptop is off').first().waitFor()
  await goTo(screen, 'Library')
  await screen.getByRole('main').getByRole('link', { name: TITLE }).first().click()
  await press(screen, 'Share')
  await screen.getByRole('dialog').getByRole('checkbox', { name: 'Bakers' }).first().press('Space')
  await press(screen.getByRole('dialog'), 'Share')
  await soon(async () => JSON.stringify(await friend.call('feed.list', {}))).toContain(TITLE)

  await server.stop('SIGKILL')
  await post(friend, 'While both are off')
  await laptop.start()
  await press(await signIn(), 'Use this computer')
  await soon(homeName).toBe('laptop')
  await post(laptop, 'From the stand-in')
  await soon(() => textsOn(friend)).toContain('From the stand-in')

  await server.up(compose)
  await until(async () => (await homeName()) === 'Home server', 120_000)
  await laptop.stop()
  await post(friend, 'After the outage')
  await screen.goto(new URL('/feed', screen.url()).href)
  for (const text of ['While the laptop is off', 'While both are off', 'From the stand-in', 'After the outage'])
    await soon(async () => {
      // The feed holds back posts that arrive while it is open.
      for (const button of await screen.getByRole('button', { name: /^\d+ new post/ }).all()) await button.click()
      return await screen.getByRole('main').getByText(text).count()
    }).toBe(1)
  expect(server.log()).not.toMatch(/#link=|vivim:\/\/pair/)
})
