/** Settings → Backup: a person lets the node back itself up, sees what is planned, and stops it. */
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { setUpWith } from '../kit/requires.ts'

let machine: Machine
let node: Serving
let page: Page
setUpWith('chromium', async (cleanup) => {
  machine = cleanup.use(await newMachine())
  node = await machine.serve()
  const browser = cleanup.use(await launchChromium())
  page = await (await browser.newContext({ locale: 'en' })).newPage()
  await page.goto(node.link)
  await page.locator('nav').waitFor()
  await page.goto(`${node.origin}/settings/backup`)
})

const planned = async () => (await machine.done(['backups', 'show', '--json'])).json()

it('scheduled backups can be set up, viewed, changed and stopped on the Backup settings screen', async () => {
  const folder = join(machine.folder, 'backups')
  const field = page.getByLabel('Folder', { exact: true })
  await field.fill(folder)
  const start = page.getByRole('button', { name: 'Start', exact: true })
  await start.click()
  // there is no such folder yet
  await page.getByRole('alert').waitFor()
  expect(await planned()).toMatchObject({ folder: null })
  await mkdir(folder)
  await page.getByRole('radio', { name: 'Every week' }).check()
  await page.getByLabel('How many full backups to keep').fill('5')
  await start.click()
  await page.getByText('None yet').waitFor()
  await page.getByText('Saved.').waitFor()
  expect(await planned()).toMatchObject({ folder, every: 168, keep: 5 })
  expect(await axeFindings(page)).toEqual([])

  await machine.done(['backups', 'set', folder, '--every', '30'])
  await page.reload()
  await expect.poll(() => field.inputValue()).toBe(folder)
  await page.getByLabel('How many full backups to keep').fill('2')
  await page.getByRole('button', { name: 'Save changes' }).click()
  await page.getByText('Saved.').waitFor()
  // Settings that the page does not offer stay unchanged.
  expect(await planned()).toMatchObject({ folder, every: 30, keep: 2 })
  await page.getByLabel('How many full backups to keep').fill('0')
  await expect.poll(() => page.getByRole('button', { name: 'Save changes' }).isDisabled()).toBe(true)
  await page.getByRole('button', { name: 'Stop', exact: true }).click()
  await start.waitFor()
  expect(await planned()).toMatchObject({ folder: null, keep: 2 })
})
