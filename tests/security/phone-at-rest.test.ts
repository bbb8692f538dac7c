import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { launchChromiumWithProfile } from '../kit/browser/chromium.ts'
import { focusRow, makeDevice, openHeld, statusOf } from '../kit/browser/phone.ts'
import { needlesOf } from '../kit/exports/needles.ts'
import { writeOwnExport } from '../kit/exports/own-export.ts'
import { type Machine, warmMachine } from '../kit/nodes/machine.ts'
import { signIn } from '../kit/nodes/plain-http.ts'
import { requires } from '../kit/requires.ts'

const words = {
  title: 'Quillonbread',
  prose: 'marzipandrome',
  note: 'velvetlantern',
  tag: 'umbrellastone',
  search: 'zephyrcastle',
}
const control = 'cucumberloom'

let machine: Machine
beforeAll(async () => {
  machine = await warmMachine()
  const parts = [{ type: 'text', text: `All about ${words.prose}.` }]
  const messages = [{ id: 'q', parent: null, role: 'user', time: 2000, parts }]
  await machine.done(['import', await writeOwnExport(machine.folder, { key: 'k', title: words.title, created: 1000, messages })])
})
afterAll(() => machine?.[Symbol.asyncDispose]())

it('a paired browser’s profile folder holds no plaintext of the conversations, notes, tags or searches used offline', async (test) => {
  await requires(test, 'chromium')
  const node = await machine.serve()
  const http = await signIn(node.link)
  const folder = join(machine.folder, 'profile')
  const profile = await launchChromiumWithProfile(folder)
  try {
    await makeDevice(profile, node.origin, http)
    const page = await openHeld(profile, node.origin, 1)
    const status = () => statusOf(page)
    await profile.setOffline(true)
    await page.goto(`${node.origin}/`)
    await page.getByText(words.title).first().click()
    await page.getByText(`All about ${words.prose}.`).waitFor()
    await focusRow(page.locator('article').first())
    await page.keyboard.press('n')
    await page.getByRole('textbox', { name: 'Your note' }).fill(words.note)
    await page.keyboard.press('Control+Enter')
    await expect.poll(status).toContain('1 change pending')
    await focusRow(page.locator('article').first())
    await page.keyboard.press('t')
    await page.getByRole('combobox', { name: 'Your tag' }).fill(words.tag)
    await page.keyboard.press('Enter')
    await expect.poll(status).toContain('2 changes pending')
    await page.goto(`${node.origin}/search`)
    await page.getByRole('searchbox').first().fill(words.search)
    await page.getByRole('searchbox').first().fill(words.prose)
    await page.locator('mark', { hasText: words.prose }).first().waitFor()
    // Unencrypted data is found, which proves that the search below looks in the right places.
    await page.evaluate(
      (word) =>
        new Promise<void>((resolve) => {
          const request = indexedDB.open('control', 1)
          request.onupgradeneeded = () => request.result.createObjectStore('words').put({ word }, 1)
          request.onsuccess = () => resolve()
        }),
      control,
    )
  } finally {
    await profile.close()
  }
  const found = await needlesOf([...Object.values(words), control]).searchFolder(folder)
  expect(found.some((place) => place.includes(control))).toBe(true)
  expect(found.filter((place) => !place.includes(control))).toEqual([])
})
