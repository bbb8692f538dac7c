/** What a paired phone's tabs show and keep after it signs out or is revoked. */
import type { Browser, Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { launchChromium } from '../kit/browser/chromium.ts'
import { makeDevice, noteOnFirst, openHeld } from '../kit/browser/phone.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { importSamples } from '../kit/exports/sample-conversations.ts'
import { type Serving, warmMachine } from '../kit/nodes/machine.ts'
import { type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { setUpWith } from '../kit/requires.ts'

let node: Serving
let http: PlainHttp
let browser: Browser
let ids: Awaited<ReturnType<typeof importSamples>>
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await warmMachine())
  ids = await importSamples(machine)
  node = await machine.serve()
  http = await signIn(node.link)
  browser = cleanup.use(await launchChromium())
})

/** One tab shows a conversation, and the other the settings. */
async function phoneWithTwoTabs() {
  const context = await browser.newContext({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true })
  onTestFinished(() => context.close())
  const did = await makeDevice(context, node.origin, http)
  const settings = await openHeld(context, node.origin, 2)
  await pushRoute(settings, '/settings/devices')
  const reader = await context.newPage()
  await reader.goto(`${node.origin}/c/${ids['bread']}`)
  await reader.getByText('Lower the hydration.').waitFor()
  const state = async () => (await http.json('devices.list')).items.find((device) => device.did === did).state
  return { context, did, settings, reader, state }
}
const heading = (page: Page, name: string) => page.getByRole('heading', { name }).waitFor()
const hasCopy = (page: Page) => page.evaluate(async () => (await indexedDB.databases()).some(({ name }) => name === 'vivim-held'))
const askToSignOut = (page: Page) => page.getByRole('button', { name: 'Sign out of this browser' }).click()
const confirm = (page: Page) => page.getByRole('alertdialog').getByRole('button', { name: 'Sign out' }).click()

it('ends the other tab, erases the copy and marks the device when a phone signs out', async () => {
  const { settings, reader, state } = await phoneWithTwoTabs()
  await settings.getByText('HTTP', { exact: true }).waitFor()
  await askToSignOut(settings)
  await confirm(settings)
  for (const page of [settings, reader]) await heading(page, 'You are signed out')
  await expect.poll(() => hasCopy(reader)).toBe(false)
  expect(await state()).toBe('signed-out')
  await reader.reload()
  await heading(reader, 'You are signed out')
})

it('names an unsent note, and signs every tab out, while the computer is off', async () => {
  const { context, settings, reader, state } = await phoneWithTwoTabs()
  await context.setOffline(true)
  await noteOnFirst(reader, 'Try rye next time')
  await askToSignOut(settings)
  await settings.getByRole('alertdialog').getByText('Try rye next time').waitFor()
  await confirm(settings)
  for (const page of [settings, reader]) await page.getByText('Your computer could not be told').waitFor()
  await expect.poll(() => hasCopy(reader)).toBe(false)
  await context.setOffline(false)
  await reader.reload()
  await heading(reader, 'You are signed out')
  expect(await state()).not.toBe('signed-out')
})

it('tells every tab of a revoked phone that it was revoked, also after a reload', async () => {
  const { did, settings, reader } = await phoneWithTwoTabs()
  await http.json('devices.revoke', { device: did })
  for (const page of [settings, reader]) await heading(page, 'This device was revoked')
  await reader.reload()
  await heading(reader, 'This device was revoked')
})
