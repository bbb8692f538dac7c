/** Copying, saving and starring in the reader, and finding the star and the place again in a new window. */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { BrowserContext, Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { setUpWith } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const table = '| Stop | Minutes |\n| - | - |\n| Harbour | 12 |'
let context: BrowserContext
let origin: string
setUpWith('chromium', async (cleanup) => {
  const machine = cleanup.use(await warmMachine())
  const home = join(machine.folder, 'history')
  for (const name of ['Trams', 'Ferries', 'Buses']) {
    const session = claudeSession(home)
    for (let n = 0; n < 60; n++) session.turn(`${name} question ${n}`, `${name} take **line ${n}** today.\n\n${table}`)
  }
  const agent = claudeSession(home)
  const step = { name: 'Bash', input: { command: 'ls' }, result: 'cart.ts' }
  agent.turn('Cart totals are wrong', 'Which cart?')
  agent.turn('The empty one', 'The cookie had expired.', { ...step, preamble: 'Let me look.' }, ...Array(110).fill(step))
  const huge = claudeSession(home)
  for (let n = 0; n < 60; n++) huge.turn(`Logs question ${n}`, 'word '.repeat(n < 5 ? 100 : 8000))
  await machine.done(['import', join(home, '.claude', 'projects')])
  const browser = cleanup.use(await signedInBrowser(machine))
  ;[context, origin] = [browser.context, browser.node.origin]
  await browser.page.close()
  await context.grantPermissions(['clipboard-read', 'clipboard-write'])
  await context.addInitScript(() => Reflect.deleteProperty(window, 'showSaveFilePicker'))
})

async function open(name?: string, width = 1280): Promise<Page> {
  const page = await context.newPage()
  onTestFinished(() => page.close())
  await page.setViewportSize({ width, height: 800 })
  await page.goto(origin)
  if (name) {
    await page.locator('[data-conversation]', { hasText: name }).click()
    await page.locator('[data-unit]').first().waitFor()
    // It opens where the test before left it.
    await expect
      .poll(async () => {
        await page.locator('[data-text]').evaluate((box) => box.scrollTo(0, 0))
        return await page.locator('article[data-index="0"]').isVisible()
      })
      .toBe(true)
  }
  return page
}
const pasted = (page: Page, type = 'text/plain') =>
  page.evaluate(async (wanted) => (await (await navigator.clipboard.read())[0]?.getType(wanted))?.text(), type)
async function saved(page: Page, button: string): Promise<{ name: string; content: string }> {
  const [file] = await Promise.all([page.waitForEvent('download'), page.getByRole('button', { name: button }).last().click()])
  return { name: file.suggestedFilename(), content: await readFile(await file.path(), 'latin1') }
}

it.each([
  [1280, 'Ferries'],
  [390, 'Buses'],
])('finds a copied, starred answer and the reading position again in a new window at %i px', async (width, name) => {
  const page = await open(name, width)
  const answer = page.locator('article', { hasText: 'Harbour' }).first()
  await answer.getByRole('button', { name: 'Copy this answer' }).click()
  await page.getByText('Copied', { exact: true }).waitFor()
  expect(await pasted(page)).toBe(`${name} take **line 0** today.\n\n${table}\n`)
  expect(await pasted(page, 'text/html')).toMatch(/<strong>line 0<\/strong>.*<table.*Harbour<\/td>/)
  await answer.getByRole('button', { name: 'Star this answer' }).click()
  await answer.getByRole('button', { pressed: true }).waitFor()
  const stored = page.waitForResponse((one) => one.url().includes('/positions/') && one.request().postDataJSON()?.index > 40)
  await page.getByRole('group', { name: 'Messages' }).evaluate((box) => box.scrollTo(0, box.scrollHeight / 2))
  const { index } = (await stored).request().postDataJSON()
  await page.close()

  const next = await open(undefined, width)
  if (width === 390) await next.getByRole('link', { name: 'Overview' }).click()
  await next.getByRole('link', { name: `${name} take line 0` }).click()
  await next.getByRole('button', { name: 'Star this answer', pressed: true }).waitFor()
  await next.goBack()
  await next.getByRole('region', { name: 'Continue reading' }).getByRole('link', { name }).click()
  await next.locator(`article[data-index="${index + 1}"]`).waitFor()
})

it('copies an agent’s whole answer from below its last words', async () => {
  const page = await open('Cart')
  const copy = page.getByRole('button', { name: 'Copy this answer' })
  await page.locator('article', { hasText: 'The cookie had expired.' }).locator(copy).click()
  await page.getByText('Copied', { exact: true }).waitFor()
  expect(await pasted(page)).toBe('Let me look.\n\nThe cookie had expired.\n')
  expect(await page.locator('article', { hasText: 'Let me look.' }).locator(copy).count()).toBe(0)
})

it('takes a click on Copy while the transcript is still scrolling', async () => {
  const page = await open('Trams')
  await page.evaluate(() => navigator.clipboard.writeText('Nothing yet'))
  await page.getByRole('button', { name: 'Copy this answer' }).first().hover()
  await page.mouse.down()
  await page.getByRole('group', { name: 'Messages' }).evaluate(async (box) => {
    let by = -1
    setInterval(() => {
      by = -by
      box.scrollBy(0, by)
    }, 30)
    for (let n = 0; n < 5; n++) await new Promise((resolve) => box.addEventListener('scroll', resolve, { once: true }))
  })
  await page.mouse.up()
  await expect.poll(() => pasted(page)).toContain('**line 0**')
})

it.each(['key', 'menu'])('copies all 60 turns and none of the app’s text after “Select all” by %s', async (way) => {
  const page = await open('Trams')
  if (way === 'key') await page.keyboard.press('Control+a')
  else await page.evaluate(() => document.execCommand('selectAll'))
  await page.keyboard.press('Control+c')
  await page.getByText('Copied all prompts and answers').waitFor()
  const text = await pasted(page)
  expect(text?.match(/^Trams question/gm)).toHaveLength(60)
  expect(text).not.toContain('Library')
})

it('offers one Markdown file for a conversation that is too long to copy', async () => {
  const page = await open('Logs')
  await page.keyboard.press('Control+a')
  await page.keyboard.press('Control+c')
  await page.getByText('Too long to copy').waitFor()
  const { name, content } = await saved(page, 'Save as Markdown')
  expect(name).toMatch(/\.md$/)
  expect(content).toContain('Logs question 59')
})

it('offers Copy, Star, Note, Edit and Share for selected text', async () => {
  const page = await open('Trams')
  const bar = page.getByRole('toolbar', { name: 'Selected text' })
  const words = page.getByText('line 0', { exact: true })
  await words.selectText()
  await expect
    .poll(() => bar.getByRole('button').allInnerTexts())
    .toEqual(['Copy', 'Star', 'Note', 'Edit', 'Share', 'Share as highlight'])
  await bar.getByRole('button', { name: 'Copy' }).click()
  await page.getByText('Copied', { exact: true }).waitFor()
  expect(await pasted(page)).toBe('line 0')
  await bar.getByRole('button', { name: 'Star' }).click()
  await page.locator('[data-starred]', { has: words }).waitFor()
  await words.selectText()
  await bar.getByRole('button', { name: 'Share', exact: true }).click()
  await page.getByRole('dialog').waitFor()
})

it('edits the paragraph that holds the selected text', async () => {
  const page = await open('Trams')
  await page.getByText('line 0', { exact: true }).selectText()
  await page.getByRole('toolbar', { name: 'Selected text' }).getByRole('button', { name: 'Edit' }).click()
  await page.getByRole('textbox', { name: 'Your version' }).getByText('Trams take').waitFor()
  await page.getByRole('button', { name: 'Cancel' }).click()
  await page.getByText('line 0', { exact: true }).waitFor()
})

it('copies a selection that spans several units', async () => {
  const page = await open('Trams')
  const end = await page.locator('article[data-index="2"] table').elementHandle()
  await page
    .locator('article[data-index="1"] [data-unit]')
    .evaluate((start, last) => last && getSelection()?.setBaseAndExtent(start, 0, last, last.childNodes.length), end)
  await page.getByRole('toolbar', { name: 'Selected text' }).getByRole('button', { name: 'Copy' }).click()
  await page.getByText('Copied', { exact: true }).waitFor()
  expect(await pasted(page)).toBe(`Trams take **line 0** today.\n\n${table}\n`)
})

it('selects the whole message with the checkbox beside the speaker’s name', async () => {
  const page = await open('Trams')
  await page.getByRole('checkbox', { name: 'Select this message' }).nth(1).click()
  await expect.poll(() => page.locator('[data-chosen="true"]').count()).toBe(2)
})

it('shows one checkbox at a time under the pointer', async () => {
  const row = (await open('Trams')).locator('article[data-index="1"]')
  const shown = () =>
    row
      .getByRole('checkbox')
      .evaluateAll((boxes) => boxes.map(({ firstElementChild: box }) => box && getComputedStyle(box).opacity))
  await row.getByRole('heading').hover()
  await expect.poll(shown).toEqual(['1', '0'])
  await row.locator('[data-unit]').hover()
  await expect.poll(shown).toEqual(['0', '1'])
})

it('shows a selection’s buttons in one row, all of one width', async () => {
  const page = await open()
  await page.getByRole('button', { name: 'List options' }).click()
  await page.getByRole('menuitem', { name: 'Select' }).click()
  const boxes = []
  for (const name of ['Archive', 'Make private', 'Export …', 'Delete'])
    boxes.push(await page.getByRole('button', { name }).boundingBox())
  expect(new Set(boxes.map((box) => box && `${box.y} ${Math.round(box.width)}`)).size).toBe(1)
})

it('exports the conversations that are selected in the list', async () => {
  const page = await open()
  await page.getByRole('button', { name: 'List options' }).click()
  await page.getByRole('menuitem', { name: 'Select' }).click()
  for (const name of ['Trams', 'Buses']) await page.getByRole('checkbox', { name }).click()
  const { content } = await saved(page, 'Export …')
  expect(['trams', 'buses', 'ferries'].map((name) => content.toLowerCase().includes(name))).toEqual([true, true, false])
})
