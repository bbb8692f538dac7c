import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { press, socialUser } from '../kit/browser/social-browser.ts'
import { conversation, raw } from '../kit/exports/chatgpt.ts'
import { requires } from '../kit/requires.ts'
import { stranger } from '../kit/social/strangers.ts'

it('leaves out messages added to a conversation after sharing when the user shares its link post again in public', async (test) => {
  await requires(test, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const browser = cleanup.adopt(await launchChromium(), (one) => one.close())
  const { call, machine, node, page } = await socialUser(cleanup, browser, 'ada')
  async function importMessages(...texts: string[]): Promise<void> {
    const path = join(machine.folder, 'conversations.json')
    const messages = texts.map((text, n) => raw(`m${n}`, { content_type: 'text', parts: [text] }))
    await writeFile(path, JSON.stringify([conversation(messages, { update_time: 1_700_000_000 + texts.length })]))
    await machine.done(['import', path])
  }
  await call('profile.set', { handle: 'ada' })
  await importMessages('Meant to be shared')
  const items = (await call('conversations.list', {})).items.map(({ id }) => id)
  const excluded = stranger().card.account
  const { id: share } = await call('shares.create', { items, policy: { link: true, except: [excluded] } })
  await importMessages('Meant to be shared', 'Written later')
  expect((await call('shares.preview', { items })).content.units).toHaveLength(2)

  await page.setViewportSize({ width: 390, height: 600 })
  await page.goto(`${node.origin}/shares/${share}`)
  await page.getByText('Hide from:').waitFor()
  await press(page, 'Edit')
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('region').getByText('Meant to be shared').waitFor()
  const button = await dialog.getByRole('button', { name: 'Save', exact: true }).boundingBox()
  expect(button?.y).toBeLessThan(600)
  expect(await axeFindings(page)).toEqual([])
  await press(dialog, 'Share again')
  await dialog.getByRole('checkbox', { name: 'Public' }).check()
  await press(dialog, 'Share')
  await dialog.waitFor({ state: 'detached' })
  const again = (await call('shares.list', {})).items.find(({ id }) => id !== share)
  expect(await call('shares.get', { share: again?.id ?? '' })).toMatchObject({
    policy: { public: true, link: false, except: [excluded] },
    content: { units: [{ text: 'Meant to be shared' }] },
  })

  // A long preview scrolls by itself, and leaves no empty space below the dialog's buttons.
  const { id } = await call('library.capture', { text: 'Step\n\n```sh\nls\n```\n\n- [x] done\n\n$$x^2$$\n\n'.repeat(20) })
  await page.goto(`${node.origin}/c/${id}`)
  await press(page, 'Share')
  await dialog.getByRole('region').getByText('Step').last().waitFor()
  const spaceBelow = () =>
    dialog.evaluate((element) => {
      element.scrollTo(0, element.scrollHeight)
      const footer = element.querySelector(':scope > div:last-of-type')
      return element.getBoundingClientRect().bottom - (footer?.getBoundingClientRect().bottom ?? 0)
    })
  expect(await spaceBelow()).toBeLessThan(4)
})

it('keeps the Share button uncovered on a narrow screen while an error’s toast shows', async (test) => {
  await requires(test, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const { call, node, page } = await socialUser(cleanup, cleanup.use(await launchChromium()), 'ada')
  await call('profile.set', { handle: 'ada' })
  const { id } = await call('library.capture', { text: 'Pick medlars after the first frost.' })
  await page.route(/\/api\/v1\/shares(\/of-conversations)?$/, (route) =>
    route.request().method() === 'POST' ? route.fulfill({ status: 507, json: { code: 'storage-full' } }) : route.continue(),
  )
  await page.setViewportSize({ width: 390, height: 844 })
  await page.goto(`${node.origin}/c/${id}`)
  await press(page, 'Share')
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('checkbox', { name: 'Public' }).check()
  await press(dialog, 'Share')
  const toast = await page.locator('[data-toasts]:has([data-error])').boundingBox()
  const button = await dialog.getByRole('button', { name: 'Share', exact: true }).boundingBox()
  expect(toast.y + toast.height).toBeLessThan(button.y)
})
