import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { requires } from '../kit/requires.ts'

it('replaces words from the user’s “Words to remove” list and a ticked secret with placeholders in a new share', async (test) => {
  await requires(test, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const browser = cleanup.adopt(await launchChromium(), (one) => one.close())
  const { call, node, page } = await socialUser(cleanup, browser, 'ada')
  const dialog = page.getByRole('dialog')
  await call('profile.set', { handle: 'ada' })
  const unlabelled = createHash('sha256').digest('base64').replaceAll(/\W/g, '')
  const { id } = await call('library.capture', { title: 'Handover', text: `Acme sent ${unlabelled}` })

  await page.goto(`${node.origin}/settings/privacy`)
  await page.getByLabel(/^Words to remove/).fill('Acme\n\nGlobex')
  await press(page, 'Save words')
  await expect.poll(() => call('shares.get-words', {})).toEqual({ words: ['Acme', 'Globex'] })

  await page.goto(`${node.origin}/c/${id}`)
  await press(page, 'Share')
  const find = dialog.getByRole('region', { name: /^These may be secrets/ }).getByRole('checkbox')
  await find.check()
  await dialog.getByText('[redacted secret]').first().waitFor()
  await dialog.getByRole('checkbox', { name: /link/i }).check()
  await press(dialog, 'Share')
  await press(dialog, 'Done')
  const share = (await call('shares.list', {})).items[0]?.id ?? ''
  expect((await call('shares.get', { share })).content?.units).toMatchObject([{ text: '[redacted] sent [redacted secret]' }])

  await call('shares.edit', { share, policy: { permissions: { quote: true } } })
  await page.goto(`${node.origin}/post/${share}`)
  await press(page, 'Quote')
  await dialog.getByRole('checkbox', { name: 'Public' }).check()
  await dialog.getByText(/^The post you are quoting is private/).waitFor()

  await page.goto(`${node.origin}/c/${id}`)
  await press(page, 'Conversation options')
  await page.getByRole('menuitem', { name: /^Delete/ }).click()
  const prompt = page.getByRole('alertdialog')
  await prompt.getByRole('listitem').getByText('Handover').waitFor()
  expect(await axeFindings(page)).toEqual([])
  await press(prompt, 'Revoke these shares')
  await prompt.getByText(/^The shares were revoked/).waitFor()
  expect((await call('shares.get', { share })).state).toBe('revoked')
})
