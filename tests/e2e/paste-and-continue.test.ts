/** The share target, the Continue dialog and the setup buttons. The node runs with a throwaway home. */
import { mkdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { axeFindings } from '../kit/browser/axe.ts'
import { launchChromium } from '../kit/browser/chromium.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

it('imports a chat transcript shared to the web app, and offers a “codex resume” command to continue the chat', {
  timeout: 180_000,
}, async (context) => {
  await requires(context, 'chromium')
  await using machine = await warmMachine()
  await mkdir(join(machine.folder, 'home/.codex'), { recursive: true })
  const { link, origin } = await machine.serve()
  await using browser = await launchChromium()
  const page = await (await browser.newContext({ viewport: { width: 1280, height: 800 } })).newPage()
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click()
  const checkAccessibility = async () => expect(await axeFindings(page)).toEqual([])
  await page.goto(link)
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()

  // The share target of an app that an earlier release installed. `touch.test.ts` has today's.
  const action = '/import/paste'
  await page.goto(`${origin}${action}?${new URLSearchParams({ text: 'You said:\nHow far?\nChatGPT said:\nTen miles.' })}`)
  await press('Add to library')
  await page.getByText('Added 2 messages.').waitFor()
  expect(page.url()).toBe(origin + action)
  await checkAccessibility()
  await page.getByRole('link', { name: 'Open the conversation' }).click()
  await press('Continue')
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await page.evaluate('window.open = (url) => { window.openedUrl = url }; undefined')
  await press('Claude')
  await page.getByRole('link', { name: 'Open Claude' }).waitFor()
  expect(await page.evaluate('window.openedUrl')).toBe('https://claude.ai/new')
  expect(await page.evaluate('navigator.clipboard.readText()')).toContain('Ten miles.')
  await press('Codex')
  await page.getByText('codex resume').waitFor()
  await checkAccessibility()

  await page.goto(`${origin}/import`)
  const buffer = Buffer.from('Ada: Why is the honey dark?\nRobo: It is from buckwheat.\nAda: Is it safe?\nRobo: Yes.')
  await page.locator('input[type=file]').first().setInputFiles({ name: 'chat.txt', mimeType: 'text/plain', buffer })
  await page.getByRole('radio', { name: /I am “Ada”.*Why is the honey dark/ }).check()
  await checkAccessibility()
  await press('Add to library')
  await page.getByRole('link', { name: /Why is the honey dark/ }).waitFor()

  await page.goto(`${origin}/settings/api`)
  await press('Add Codex')
  await page.getByRole('alertdialog').getByText('Files and folders').click()
  await page.getByText('[mcp_servers.vivim]').waitFor()
  await checkAccessibility()
  await press('Add')
  await page.getByRole('button', { name: 'Remove Codex' }).waitFor()
  expect(await readFile(join(machine.folder, 'home/.codex/config.toml'), 'utf8')).toContain(machine.data)

  await page.goto(`${origin}/import/extension`)
  const download = page.waitForEvent('download')
  await page.getByRole('link', { name: 'Download the extension' }).click()
  expect((await download).suggestedFilename()).toBe('vivim-extension.zip')
  await checkAccessibility()
})
