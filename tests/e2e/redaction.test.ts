import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { requires } from '../kit/requires.ts'

it('replaces words from the user’s “Words to remove” list and a possible secret with placeholders in a new share', async (test) => {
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
  await dialog.getByText('A possible secret is visible.').waitFor()
  await dialog.getByRole('checkbox', { name: /link/i }).check()
  await dialog.getByText('[redacted secret]').first().waitFor()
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

it('hides everyone in a letter with one press, and sends a document in a chat only once it is ticked', async (test) => {
  await requires(test, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const browser = cleanup.adopt(await launchChromium(), (one) => one.close())
  const { call, node, page } = await socialUser(cleanup, browser, 'ada')
  const dialog = page.getByRole('dialog')
  await call('profile.set', { handle: 'ada' })
  const text =
    'Tell my landlord, Gareth Pembleton, that the mould at 48 Alderney Road gave my son Theo asthma. I work at Brightwell.'
  const { id } = await call('library.capture', { title: 'Letter to Gareth', text })

  await page.goto(`${node.origin}/c/${id}`)
  await press(page, 'Share')
  await press(dialog, 'Show list')
  await dialog.getByRole('checkbox', { name: /my landlord, Gareth Pembleton ?, that .* 2×/ }).waitFor()
  const offerAndList = dialog.getByRole('region', { name: /^(?:Name model|Everything that is marked)$/ })
  await offerAndList.nth(1).waitFor()
  expect(await offerAndList.last().getAttribute('aria-label')).toBe('Name model')
  await press(dialog, 'Hide all')
  const isTickedAtOnce = await dialog
    .getByRole('checkbox', { name: 'Do this for every new share' })
    .evaluate((box: HTMLInputElement) => {
      box.click()
      return box.checked
    })
  expect(isTickedAtOnce).toBe(true)
  await expect.poll(() => call('shares.get-words', {})).toMatchObject({ hidePersonal: true })
  expect(await axeFindings(page)).toEqual([])
  await dialog.getByRole('checkbox', { name: 'Public' }).check()
  await press(dialog, 'Share')
  await press(dialog, 'Done')
  const { content } = await call('shares.get', { share: (await call('shares.list', {})).items[0]?.id ?? '' })
  expect(content?.title).toBe('Letter to [redacted name 1]')
  expect(JSON.stringify(content)).not.toMatch(/Pembleton|Alderney|Theo|asthma|Brightwell/)

  const { id: chat } = await call('chats.create', { name: 'Flat', members: [] })
  await page.goto(`${node.origin}/messages/${chat}`)
  await page.locator('main input[type=file][multiple]').setInputFiles([
    { name: 'lease.pdf', mimeType: 'application/pdf', buffer: Buffer.from('%PDF-1.7') },
    { name: 'mould.jpg', mimeType: 'image/jpeg', buffer: Buffer.from('ffd8ffe1', 'hex') },
  ])
  await page.getByRole('alert').getByText('mould.jpg was left out').waitFor()
  const tick = page.getByRole('checkbox', { name: 'Send lease.pdf anyway' })
  await tick.waitFor()
  expect(await page.getByRole('button', { name: 'Send', exact: true }).isDisabled()).toBe(true)
  await tick.check()
  await press(page, 'Send')
  await expect.poll(async () => (await call('chats.messages', { chat })).items[0]?.files).toMatchObject([{ name: 'lease.pdf' }])
})
