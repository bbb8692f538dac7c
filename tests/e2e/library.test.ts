/** The library on the built product in a real browser: a long list, its filters, its keys, and what is left behind: nothing. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { goTo, showFilters } from '../kit/browser/navigate.ts'
import { type SignedInBrowser, signedInBrowser } from '../kit/browser/signed-in.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { setUpWith } from '../kit/requires.ts'
import { sized } from '../kit/soak.ts'

const many = sized(2000, 20_000)
/** The list spans 20,000 hours at any size, so it ends after the generated export's conversations. */
const interval = (20_000 / many) * 3_600_000
const first = Date.UTC(2025, 5, 30)

/** Conversations of two messages each, evenly spaced, the first the newest. */
const manyConversations = () =>
  Array.from({ length: many }, (_, index) => {
    const at = new Date(first - index * interval).toISOString()
    const says = (sender: string, text: string) => ({
      uuid: `${index}-${sender}`,
      sender,
      text,
      content: [{ type: 'text', text }],
      created_at: at,
      updated_at: at,
    })
    return {
      uuid: `many-${index}`,
      name: index === 1234 ? 'Pruning the quince' : `Talk ${index}`,
      created_at: at,
      updated_at: at,
      chat_messages: [says('human', `Question ${index}`), says('assistant', `Answer ${index}`)],
    }
  })

let here: SignedInBrowser
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await newMachine())
  const path = join(machine.folder, 'conversations.json')
  await writeFile(path, JSON.stringify(manyConversations()))
  await machine.done(['import', path])
  // The export has one conversation that cannot be read, so the command ends with “partly”.
  await machine.vivim(['import', writeExport(machine.folder, 'chatgpt', { seed: 5, conversations: 12 }).path])
  here = cleanup.use(await signedInBrowser(machine))
  await here.page.close()
})

const open = async (path = '/'): Promise<Page> => {
  const page = await here.context.newPage()
  await page.goto(here.node.origin + path)
  await rows(page).first().waitFor()
  return page
}
const list = (page: Page) => page.getByRole('region', { name: 'Conversations' })
const rows = (page: Page) => list(page).locator('[data-conversation]')
const row = (page: Page, title: string) => rows(page).filter({ has: page.getByText(title, { exact: true }) })
const focused = (page: Page) =>
  page.evaluate(() => document.activeElement?.querySelector('[dir="auto"]')?.textContent ?? document.activeElement?.tagName)

describe('the library', () => {
  it('can be browsed by keyboard with thousands of conversations, and keeps its scroll position when a conversation opens', async () => {
    const page = await open()
    await page.keyboard.press('f')
    await page.keyboard.press('ArrowDown')
    await expect.poll(() => focused(page)).toBe('Talk 0')
    await page.keyboard.press('j')
    await page.keyboard.press('ArrowDown')
    await page.keyboard.press('k')
    await expect.poll(() => focused(page)).toBe('Talk 1')
    await page.keyboard.press('End')
    await page.getByText(new RegExp(`End of list: ${many / 1000},0\\d\\d conversations`)).waitFor()
    await expect.poll(() => focused(page)).toBe(`Talk ${many - 1}`)
    await page.keyboard.press('ArrowUp')
    const read = `Talk ${many - 2}`
    await expect.poll(() => focused(page)).toBe(read)
    // Few rows are in the document, however long the list is.
    await expect.poll(() => rows(page).count()).toBeLessThan(80)

    await page.keyboard.press('Enter')
    await page.waitForURL(/\/c\//)
    await page.locator('h1').first().waitFor()
    await expect.poll(() => focused(page)).toBe(read)
    await expect.poll(() => list(page).locator('[aria-current="page"]').textContent()).toContain(read)
    await page.goBack()
    await page.waitForURL(`${here.node.origin}/`)
    await row(page, read).waitFor()
    // From elsewhere too: the list is as long as it was, and where it was.
    await goTo(page, 'Help')
    await page.waitForURL(/help/)
    await page.goBack()
    await row(page, read).waitFor()
    await page.close()
  })

  it('keeps the chosen filters active after the user navigates away and back', async () => {
    const page = await open()
    await showFilters(page)
    await page.getByRole('button', { name: 'Filter', exact: true }).click()
    const filters = page.getByRole('dialog', { name: 'Filter' })
    await filters.getByRole('checkbox', { name: /ChatGPT/ }).check()
    await row(page, 'Talk 0').waitFor({ state: 'detached' })
    await filters.getByRole('checkbox', { name: 'Starred' }).check()
    await page.getByRole('heading', { name: 'Nothing to show' }).waitFor()
    await page.keyboard.press('Escape')
    await expect.poll(() => page.getByText('2 filters hide all conversations.').count()).toBe(1)
    await page.getByRole('button', { name: 'Remove filter State: Starred' }).click()
    await rows(page).first().click()
    await page.waitForURL(/\/c\//)
    await goTo(page, 'Settings')
    await page.waitForURL(/settings/)
    await page.goBack()
    await page.goBack()
    await page.waitForURL(`${here.node.origin}/`)
    await page.getByRole('button', { name: 'Remove filter Service: ChatGPT' }).waitFor()
    await page.getByRole('button', { name: 'Clear filters' }).click()
    await row(page, 'Talk 0').waitFor()
    await page.close()
  })

  it('filters by title as the user types, and leaves the query out of the URL, history and web storage', async () => {
    const page = await open()
    await showFilters(page)
    await page.getByRole('searchbox', { name: 'Filter by title' }).fill('quin')
    await list(page).locator('mark').getByText('quince').waitFor()
    await page.keyboard.press('Enter')
    await expect.poll(() => focused(page)).toBe('Pruning the quince')
    await page.keyboard.press('Enter')
    await page.waitForURL(/\/c\//)
    const left = await page.evaluate(() =>
      JSON.stringify([location.href, document.title, history.state, { ...localStorage }, { ...sessionStorage }]),
    )
    expect(left).not.toMatch(/quin|prun/i)
    await page.close()
  })

  it('lets the user star, archive and delete a conversation by keyboard, with undo for archiving and a prompt before deleting', async () => {
    const page = await open()
    await row(page, 'Talk 2').focus()
    await page.keyboard.press('s')
    await row(page, 'Talk 2').getByRole('img', { name: 'Starred' }).waitFor()
    // It moves to the top, and keeps the focus.
    await expect.poll(() => page.locator('[data-conversation]').first().textContent()).toContain('Talk 2')
    await expect.poll(() => focused(page)).toBe('Talk 2')
    const second = await page.locator('[data-conversation]').nth(1).getAttribute('data-conversation')
    await page.keyboard.press('e')
    await row(page, 'Talk 2').waitFor({ state: 'detached' })
    await page.locator(`[data-conversation="${second}"]:focus`).waitFor()
    await page.getByRole('button', { name: 'Undo' }).click()
    await row(page, 'Talk 2').waitFor()
    await row(page, 'Talk 5').focus()
    await page.keyboard.press('Delete')
    await page.getByRole('alertdialog').getByRole('button', { name: 'Cancel' }).click()
    await expect.poll(() => focused(page)).toBe('Talk 5')
    await page.keyboard.press('Delete')
    await page.getByRole('alertdialog').getByRole('button', { name: 'Delete permanently' }).click()
    await row(page, 'Talk 5').waitFor({ state: 'detached' })
    await expect.poll(() => focused(page)).toBe('Talk 6')
    await page.reload()
    await row(page, 'Talk 2').getByRole('img', { name: 'Starred' }).waitFor()
    await expect.poll(() => row(page, 'Talk 5').count()).toBe(0)
    await page.close()
  })

  it('sends a star and its removal to the node in order, even when the first request is slow', async () => {
    const page = await open()
    const { promise: held, resolve: release } = Promise.withResolvers<void>()
    const seen: string[] = []
    await page.route('**/api/v1/conversations/*', async (route) => {
      if (route.request().method() !== 'PATCH') return await route.continue()
      seen.push(route.request().postData() ?? '')
      if (seen.length === 1) await held
      await route.continue()
    })
    await row(page, 'Talk 8').focus()
    const star = row(page, 'Talk 8').getByRole('img', { name: 'Starred' })
    await page.keyboard.press('s')
    await star.waitFor()
    await page.keyboard.press('s')
    await star.waitFor({ state: 'detached' })
    expect(seen).toEqual(['{"starred":true}'])
    release()
    await expect.poll(() => seen).toEqual(['{"starred":true}', '{"starred":false}'])
    await page.unroute('**/api/v1/conversations/*')
    await page.reload()
    await row(page, 'Talk 8').waitFor()
    expect(await star.count()).toBe(0)
    await page.close()
  })

  it('shows either the list or the conversation on a phone, with a back button', async () => {
    const page = await open()
    await page.setViewportSize({ width: 390, height: 844 })
    await row(page, 'Talk 3').click()
    await page.locator('h1').first().waitFor()
    await expect.poll(() => row(page, 'Talk 3').isVisible()).toBe(false)
    await page.getByRole('main').getByRole('link', { name: 'Library' }).click()
    await row(page, 'Talk 3').waitFor()
    await page.close()
  })

  it('passes the axe accessibility checks', async () => {
    const page = await open()
    await page.locator('[data-home]').waitFor()
    expect(await axeFindings(page)).toEqual([])
    await showFilters(page)
    await page.getByRole('button', { name: 'Filter', exact: true }).click()
    await page
      .getByRole('dialog', { name: 'Filter' })
      .getByRole('checkbox', { name: /ChatGPT/ })
      .check()
    expect(await axeFindings(page)).toEqual([])
    await page.close()
  })
})
