/** Copying where the page may not write to the clipboard: over plain HTTP in the network, or where the browser refuses. */
import type { Browser, Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { launchChromium } from '../kit/browser/chromium.ts'
import { writeExport } from '../kit/exports/written-exports.ts'
import { type Machine, newMachine, type Serving } from '../kit/nodes/machine.ts'
import { setUpWith } from '../kit/requires.ts'

let machine: Machine
let node: Serving
let browser: Browser
setUpWith('chromium', async (cleanup) => {
  machine = cleanup.use(await newMachine())
  await machine.done(['import', writeExport(machine.folder, 'grok', { seed: 5, conversations: 2 }).path])
  node = await machine.serve()
  browser = cleanup.use(await launchChromium())
})

/** A page whose clipboard is what `init` makes of it, with a conversation open. */
async function opened(init: () => void): Promise<Page> {
  const context = await browser.newContext()
  await context.addInitScript(init)
  const page = await context.newPage()
  const { stdout } = await machine.done(['link'])
  await page.goto(/https?:\/\/\S+/.exec(stdout)?.[0] ?? '')
  await page.getByRole('button', { name: 'Skip the introduction' }).or(page.getByRole('navigation')).first().waitFor()
  await page.goto(node.origin)
  await page.locator('a[href^="/c/"]').first().click()
  await page.locator('[data-unit]').first().waitFor()
  return page
}
const copyLink = async (page: Page): Promise<void> => {
  await page.getByRole('button', { name: 'Conversation options' }).click()
  await page.getByRole('menuitem', { name: 'Copy link' }).click()
}

describe('a page without the Clipboard API', () => {
  it('copies a conversation’s link through a temporary textarea when the user chooses “Copy link”', async () => {
    const page = await opened(() => {
      Object.defineProperty(navigator, 'clipboard', { value: undefined })
      document.addEventListener('copy', ({ target }) => {
        if (target instanceof HTMLTextAreaElement) document.documentElement.dataset['copied'] = target.value
      })
    })
    await copyLink(page)
    await page.getByText('Link copied').waitFor()
    expect(await page.locator('html').getAttribute('data-copied')).toBe(page.url())
    expect(await page.locator('textarea').count()).toBe(0)
  })

  it('shows “The browser blocked copying.” when the execCommand fallback fails too', async () => {
    const page = await opened(() => {
      Object.defineProperty(navigator, 'clipboard', { value: undefined })
      document.execCommand = () => false
    })
    await copyLink(page)
    await page.getByText('The browser blocked copying.').waitFor()
  })
})
