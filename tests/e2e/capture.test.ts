/** Writing something into the library, on the built product in a real browser. */
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { type SignedInBrowser, signedInBrowser } from '../kit/browser/signed-in.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { setUpWith } from '../kit/requires.ts'

let here: SignedInBrowser
setUpWith('chromium', async (cleanup) => {
  here = cleanup.use(await signedInBrowser(cleanup.use(await newMachine())))
})

it('keeps a snippet’s text when saving fails offline, and saves the snippet exactly once after reconnecting', async () => {
  const { page, context } = here
  await page.keyboard.press('Control+k')
  await page.getByRole('combobox').fill('New snippet')
  await page.keyboard.press('Enter')
  const field = page.getByRole('textbox', { name: 'Write or paste something' })
  await field.waitFor()
  expect(await axeFindings(page)).toEqual([])
  await field.fill('Rye needs **more** water')
  await page.getByRole('textbox', { name: /^Title/ }).fill('Bread')
  await page.getByRole('textbox', { name: /^Tags/ }).fill('rye, baking')
  await context.setOffline(true)
  await field.press('Control+Enter')
  await page.getByText('VIVIM is not responding.').waitFor()
  expect(await field.inputValue()).toBe('Rye needs **more** water')
  await context.setOffline(false)
  await page.getByRole('link', { name: 'View snippet' }).click()
  await page.getByRole('heading', { name: 'Bread' }).waitFor()
  await page.locator('article strong', { hasText: 'more' }).waitFor()
  expect(await page.locator('article').count()).toBe(1)
  for (const tag of ['rye', 'baking']) await page.getByText(tag, { exact: true }).first().waitFor()
})

it('saves a snippet submitted offline and clears its draft on reconnecting, even if the user has left the screen', async () => {
  const { page, context } = here
  const field = page.getByRole('textbox', { name: 'Write or paste something' })
  const elsewhere = () => page.getByRole('link', { name: 'Library' }).first().click()
  await page.keyboard.press('Control+k')
  await page.getByRole('combobox').fill('New snippet')
  await page.keyboard.press('Enter')
  await field.fill('Barley needs less')
  await context.setOffline(true)
  await field.press('Control+Enter')
  await page.getByText('VIVIM is not responding.').waitFor()
  await elsewhere()
  await page.goBack()
  expect(await field.inputValue()).toBe('Barley needs less')
  await elsewhere()
  await context.setOffline(false)
  await page.getByText('Saved to your library.').waitFor()
  await page.goBack()
  expect(await field.inputValue()).toBe('')
})
