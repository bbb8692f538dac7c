/** Pairing on the built node, in two real browsers: the desktop’s and a phone’s. */

import type { Browser, BrowserContext, Locator, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { socketClient } from '../../node-core/bin/client/socket.ts'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { type Machine, type Serving, warmMachine } from '../kit/nodes/machine.ts'
import { socketOf } from '../kit/nodes/socket-path.ts'
import { setUpWith } from '../kit/requires.ts'

let machine: Machine
let node: Serving
let browser: Browser
let desktop: Page
setUpWith('chromium', async (cleanup) => {
  machine = cleanup.use(await warmMachine())
  await machine.done(['import', writeExport(machine.folder, 'deepseek', { seed: 3, conversations: 3 }).path])
  node = await machine.serve()
  browser = cleanup.use(await launchChromium())
  desktop = await (await browser.newContext({ locale: 'en' })).newPage()
  await desktop.goto(node.link)
  await desktop.locator('nav').waitFor()
})

const phoneContext = (): Promise<BrowserContext> =>
  browser.newContext({
    locale: 'en',
    viewport: { width: 390, height: 844 },
    isMobile: true,
    hasTouch: true,
    userAgent: 'Mozilla/5.0 (Linux; Android 15) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/150.0.0.0 Mobile Safari/537.36',
  })
const dialog = (): Locator => desktop.getByRole('dialog')
/** Opens the pairing dialog and returns its link. A loopback address gets no QR code, and no link to copy. */
async function begin(): Promise<string> {
  await desktop.goto(`${node.origin}/settings/devices`)
  await desktop.getByRole('button', { name: 'Pair a device' }).click()
  await dialog().locator('output').waitFor()
  expect(await dialog().getByRole('img', { name: 'QR code of the pairing link' }).count()).toBe(0)
  expect(await dialog().getByRole('button', { name: 'Copy link' }).count()).toBe(0)
  const { items } = await socketClient(socketOf(machine), undefined).call('pairings.list', {})
  return node.origin + items[0]?.link
}
const number = (where: Page | Locator): Promise<string | null> => where.locator('output').textContent()
const heading = (page: Page, name: string): Locator => page.getByRole('heading', { name })
const inside = (page: Page): Locator => page.getByRole('navigation', { name: 'Main navigation' })

describe('pairing', () => {
  it('authorizes a phone that opens the pairing link once the user confirms that both screens show the same number', async () => {
    const context = await phoneContext()
    const phone = await context.newPage()
    const link = await begin()
    expect(link.startsWith(`${node.origin}/#pair=`)).toBe(true)
    expect(await axeFindings(desktop)).toEqual([])
    await phone.goto(link)
    await expect.poll(() => new URL(phone.url()).hash).toBe('')
    await phone.getByLabel('Device name').fill('Pocket phone')
    expect(await axeFindings(phone)).toEqual([])
    await phone.getByRole('button', { name: 'Request access' }).click()
    await heading(phone, 'Compare the numbers').waitFor()
    expect(await axeFindings(phone)).toEqual([])
    const shown = await number(phone)
    expect(shown).toMatch(/^\d{4} \d{4} \d{4}$/)

    // Either side may be loaded again meanwhile.
    await dialog().getByText('Pocket phone').waitFor()
    await phone.reload()
    await heading(phone, 'Compare the numbers').waitFor()
    await expect.poll(() => number(phone)).toBe(shown)
    await desktop.reload()
    await desktop.getByText('“Pocket phone” is requesting access.').waitFor()
    await desktop.getByRole('button', { name: 'Compare the numbers' }).click()
    await expect.poll(() => number(dialog())).toBe(shown)
    expect(await axeFindings(desktop)).toEqual([])
    // Approval alone is not shown as a finished pairing.
    await phone.goto('about:blank')
    await dialog().getByRole('button', { name: 'Numbers match: approve' }).click()
    await dialog().getByText('Waiting for “Pocket phone” to connect').waitFor()
    await phone.goto(node.origin)
    await heading(desktop, 'Paired').waitFor()
    await dialog().getByRole('button', { name: 'Done' }).click()

    // It reads with its own key, also after a reload. No other session data is stored.
    await inside(phone).waitFor()
    await phone.reload()
    await inside(phone).waitFor()
    const kept = await phone.evaluate(
      () =>
        new Promise<unknown>((resolve) => {
          const request = indexedDB.open('vivim-device')
          request.onsuccess = () => {
            const get = request.result.transaction('device').objectStore('device').get('current')
            get.onsuccess = () => resolve([get.result.signing.extractable, get.result.agreement.extractable, get.result.name])
          }
        }),
    )
    expect(kept).toEqual([false, false, 'Pocket phone'])
    await phone.goto(`${node.origin}/settings/devices`)
    await phone.getByText('This browser can view devices, but cannot add or revoke them.').waitFor()
    expect(await phone.getByRole('button', { name: 'Pair a device' }).count()).toBe(0)

    // A page that is open is told at once.
    const row = desktop.getByRole('listitem').filter({ hasText: shown ?? '' })
    await row.getByRole('button', { name: 'Revoke Pocket phone' }).click()
    await desktop.getByRole('alertdialog').getByRole('button', { name: 'Revoke' }).click()
    await heading(phone, 'This device was revoked').waitFor()
    await phone.reload()
    await heading(phone, 'This device was revoked').waitFor()
    await row.getByText('Revoked').waitFor()
    await context.close()
  })
})
