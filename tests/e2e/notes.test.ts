/** All notes in one place, on the built product in a real browser. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { goTo } from '../kit/browser/navigate.ts'
import { focusRow } from '../kit/browser/phone.ts'
import { type SignedInBrowser, signedInBrowser } from '../kit/browser/signed-in.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { setUpWith } from '../kit/requires.ts'
import { shortExport } from '../screens/conversations.ts'

let here: SignedInBrowser
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await warmMachine())
  const path = join(machine.folder, 'conversations.json')
  await writeFile(path, shortExport())
  await machine.done(['import', path])
  here = cleanup.use(await signedInBrowser(machine))
  await here.page.close()
})

const notes = (page: Page) => page.getByRole('list', { name: 'Your notes' }).getByRole('listitem')
const field = (page: Page) => page.getByRole('textbox', { name: 'Your note' })

describe('notes', () => {
  it('can be written, edited and deleted, and a note about a message links to that message', async () => {
    const page = await here.context.newPage()
    await page.goto(here.node.origin)
    await goTo(page, 'Your notes')
    await page.getByText('Nothing yet.').waitFor()
    await field(page).fill('Buy lemons')
    await page.keyboard.press('Control+Enter')
    await notes(page).filter({ hasText: 'Buy lemons' }).getByText('Standalone').waitFor()
    await expect.poll(() => field(page).inputValue()).toBe('')

    await page.getByRole('link', { name: 'Library' }).first().click()
    await page.locator('[data-conversation]', { hasText: 'One thing' }).click()
    await focusRow(page.locator('article').filter({ hasText: 'Lisbon.' }))
    await page.keyboard.press('n')
    await field(page).fill('I did not know that')
    await page.keyboard.press('Control+Enter')
    await field(page).waitFor({ state: 'detached' })

    await goTo(page, 'Your notes')
    const about = notes(page).filter({ hasText: 'I did not know that' })
    await about.waitFor()
    await expect.poll(() => notes(page).count()).toBe(2)
    expect(await axeFindings(page)).toEqual([])
    await about.getByRole('button', { name: 'Edit this note' }).click()
    await notes(page).getByRole('textbox').fill('Now I know that')
    // The status region must exist before its text changes, or a screen reader would not announce it.
    expect(await notes(page).getByRole('status').count()).toBe(1)
    await notes(page).getByRole('button', { name: 'Save' }).click()
    const changed = notes(page).filter({ hasText: 'Now I know that' })
    await changed.getByRole('button', { name: 'Edit this note' }).waitFor()
    await changed.getByRole('link', { name: 'One thing' }).click()
    await page.waitForURL(/\/c\/.*unit=/)
    await page.getByText('Now I know that').waitFor()

    await page.goBack()
    await notes(page).filter({ hasText: 'Buy lemons' }).getByRole('button', { name: 'Delete this note' }).click()
    await page.getByRole('alertdialog').getByRole('button', { name: 'Delete' }).click()
    await notes(page).filter({ hasText: 'Buy lemons' }).waitFor({ state: 'detached' })
    await page.reload()
    await changed.waitFor()
    await expect.poll(() => notes(page).count()).toBe(1)
    await page.close()
  })

  it('keep unsaved text when the user navigates away and back, or reloads the page', async () => {
    const page = await here.context.newPage()
    await page.goto(`${here.node.origin}/notes`)
    await field(page).fill('Half a thought')
    await page.getByRole('link', { name: 'Library' }).first().click()
    await page.locator('[data-conversation]', { hasText: 'One thing' }).click()
    await focusRow(page.locator('article').filter({ hasText: 'Lisbon.' }))
    await page.keyboard.press('n')
    await field(page).fill('Another half')
    await goTo(page, 'Your notes')
    await notes(page).first().waitFor()
    expect(await field(page).inputValue()).toBe('Half a thought')
    await field(page).fill('')
    await page.goBack()
    await expect.poll(() => field(page).textContent()).toBe('Another half')

    const saved = (isEmpty: boolean) =>
      page.waitForResponse(
        (answer) => answer.url().endsWith('/drafts') && (answer.request().postDataJSON().text === '') === isEmpty,
      )
    await Promise.all([saved(false), field(page).fill('Another half, and more')])
    await page.reload()
    await expect.poll(() => field(page).textContent()).toBe('Another half, and more')
    // A discarded draft is not restored.
    await Promise.all([saved(true), field(page).press('Escape')])
    await field(page).waitFor({ state: 'detached' })
    await page.reload()
    await page.locator('article').filter({ hasText: 'Lisbon.' }).waitFor()
    expect(await field(page).count()).toBe(0)
    await page.close()
  })

  it('keep the stored draft when the user types before it has been read', async () => {
    const page = await here.context.newPage()
    const isDraft = (url: URL) => url.pathname.endsWith('/drafts')
    async function beginNote(): Promise<void> {
      await focusRow(page.locator('article').filter({ hasText: 'Lisbon.' }))
      await page.keyboard.press('n')
    }
    const saving = () => page.waitForResponse((answer) => isDraft(new URL(answer.url())) && answer.request().method() === 'POST')
    await page.goto(here.node.origin)
    await page.locator('[data-conversation]', { hasText: 'One thing' }).click()
    await beginNote()
    await Promise.all([saving(), field(page).fill('From yesterday')])

    const read = Promise.withResolvers<void>()
    await page.route(isDraft, (route) => read.promise.then(() => route.continue()))
    await page.reload()
    await beginNote()
    await field(page).fill('From today')
    await Promise.all([saving(), read.resolve()])
    await page.keyboard.type(', and more')
    await expect.poll(() => field(page).innerText()).toBe('From yesterday\nFrom today, and more')
    await Promise.all([saving(), field(page).press('Escape')])
    await page.close()
  })
})
