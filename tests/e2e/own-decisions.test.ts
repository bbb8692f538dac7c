/** Taking a passage out, reviewing a stolen token's uploads, and handing a tab to the next person. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { pushRoute } from '../kit/browser/push-route.ts'
import { signedInBrowser } from '../kit/browser/signed-in.ts'
import { press } from '../kit/browser/social-browser.ts'
import { type Machine, warmMachine } from '../kit/nodes/machine.ts'
import { type PlainHttp, signIn } from '../kit/nodes/plain-http.ts'
import { setUpWith } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

const pictures = process.env['VIVIM_TEST_PICTURES']
let machine: Machine
let page: Page
let origin: string
let http: PlainHttp
const newLink = async (): Promise<string> => /http\S+/.exec((await machine.done(['link'])).stdout)?.[0] ?? ''
setUpWith('chromium', async (cleanup) => {
  machine = cleanup.use(await warmMachine())
  const session = claudeSession(join(machine.folder, 'history'))
  session.turn('Whom do I call?', 'Call the cooper.\n\n5550142\n\n```js\ndial(5550143)\n```\n\nHe answers at noon.', {
    name: 'Bash',
    input: { command: 'grep cooper 5550144.txt' },
    result: '5550145',
  })
  await machine.done(['import', session.path])
  const browser = cleanup.use(await signedInBrowser(machine))
  ;[page, origin] = [browser.page, browser.node.origin]
  http = await signIn(await newLink())
})

async function shoot(name: string): Promise<void> {
  for (const width of pictures ? [390, 1280] : []) {
    await page.setViewportSize({ width, height: 800 })
    await page.screenshot({ path: join(pictures ?? '', `${name}-${width}.png`) })
  }
}
async function rewrite(words: string, text: string): Promise<void> {
  await page.locator('[data-unit]').getByText(words).first().selectText()
  await press(page.getByRole('toolbar', { name: 'Selected text' }), 'Edit')
  const field = page.getByRole('textbox', { name: 'Your version' })
  await field.getByText(words).waitFor()
  await field.press('ControlOrMeta+a')
  await (text ? page.keyboard.insertText(text) : field.press('Backspace'))
  await press(page, 'Save')
  await field.waitFor({ state: 'detached' })
}

it('shows and hands over a conversation without an emptied passage or a step that was taken out, and with edited code', async () => {
  await page.locator('[data-conversation]').click()
  await rewrite('5550142', '')
  await page.getByText('Taken out by you').waitFor()
  await rewrite('5550143', '```js\ndial(cooper)\n```')
  await page.locator('[data-unit] code', { hasText: 'dial(cooper)' }).waitFor()
  await page.locator('[data-kind="tool-call"]').getByRole('checkbox').last().click()
  await page.getByRole('button', { name: 'Take out' }).dblclick()
  await expect.poll(() => page.getByText('Taken out by you').count()).toBe(3)
  expect(await page.locator('main').textContent()).not.toContain('55501')
  await shoot('passages')
  await page
    .getByRole('button', { name: /^Continue/ })
    .last()
    .click()
  const prompt = await page.getByRole('textbox', { name: 'What the assistant gets' }).inputValue()
  expect(prompt).toMatch(/Call the cooper\.\s+```js\ndial\(cooper\)\n```\s+He answers/)
  expect(prompt).not.toContain('55501')
  await shoot('continue')
  await press(page, 'Done')
})

it('edits the right place in code with Windows line endings', async () => {
  const session = claudeSession(join(machine.folder, 'windows'))
  session.turn('Which script?', '```bat\r\necho one\r\necho two\r\n\r\necho three\r\n```')
  await machine.done(['import', session.path])
  await pushRoute(page, '/')
  await page.locator('[data-conversation]', { hasText: 'Which script?' }).first().click()
  await page.locator('[data-unit] code', { hasText: 'echo two' }).selectText()
  await press(page.getByRole('toolbar', { name: 'Selected text' }), 'Edit')
  const field = page.getByRole('textbox', { name: 'Your version' })
  await field.getByText('echo two').click()
  expect((await field.locator('.cm-line').nth(3).boundingBox())?.height).toBeGreaterThan(0)
  await field.press('End')
  await page.keyboard.type(' more')
  await press(page, 'Save')
  await field.waitFor({ state: 'detached' })
  await page
    .getByRole('button', { name: /^Continue/ })
    .last()
    .click()
  const prompt = await page.getByRole('textbox', { name: 'What the assistant gets' }).inputValue()
  expect(prompt).toContain('echo one\necho two more\n\necho three')
  await press(page, 'Done')
})

it('deletes only the uploads that the user ticks', async () => {
  const { token } = await http.json('tokens.create', { name: 'Server', scopes: ['upload'] })
  for (const title of ['Mine', 'Planted', 'Also mine']) {
    const session = claudeSession(join(machine.folder, 'uploads'))
    session.turn(title, 'Yes.')
    const headers = { authorization: `Bearer ${token}` }
    await fetch(`${origin}/api/v1/uploads`, { method: 'POST', headers, body: readFileSync(session.path) })
  }
  await pushRoute(page, '/settings/api')
  await press(page, 'Review changes')
  await page.getByRole('checkbox', { name: 'Planted' }).check()
  expect(await axeFindings(page)).toEqual([])
  await shoot('uploads')
  await press(page.getByRole('dialog'), 'Delete permanently')
  await press(page.getByRole('alertdialog'), 'Delete permanently')
  await page.getByRole('checkbox', { name: 'Also mine' }).waitFor()
  await press(page, 'Done')
  expect((await http.json('uploads.list')).items).toMatchObject([{ conversations: 2 }])
})

async function search(words: string): Promise<void> {
  await pushRoute(page, '/search')
  const field = page.getByRole('searchbox', { name: 'Search messages, titles and notes' })
  await field.fill(words)
  await field.press('Enter')
  await field.fill('')
  await page.getByRole('button', { name: words }).waitFor()
}

it.each([
  [
    'a sign-out',
    async () => {
      await pushRoute(page, '/settings/devices')
      await press(page, 'Sign out of this browser')
      await Promise.all([
        page.waitForEvent('load'),
        page.getByRole('alertdialog').getByRole('button', { name: 'Sign out' }).click(),
      ])
      await page.getByRole('heading', { name: 'You are signed out' }).waitFor()
    },
  ],
  ['no sign-out', async () => {}],
])('shows the next sign-in on a tab no recent search after %s', async (name, leave) => {
  await search('a private worry')
  await leave()
  const { hash } = new URL(await newLink())
  await Promise.all([name === 'no sign-out' && page.waitForEvent('load'), page.evaluate((next) => location.assign(next), hash)])
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  await search('barrels')
  expect(await page.locator('main').textContent()).not.toContain('a private worry')
})
