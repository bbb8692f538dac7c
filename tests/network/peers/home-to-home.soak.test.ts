/** The main journey: two fresh installs behind home routers, driven only through their browsers, with kubo as the only relay. */
import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { axeFindings } from '../../kit/browser/axe.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { skipIntroduction } from '../../kit/browser/first-run.ts'
import { goTo } from '../../kit/browser/navigate.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { type Host, newInternet } from '../../kit/network/internet.ts'
import { noisePicture, publicNetwork } from '../../kit/network/public-network.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { requires } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

/** A Claude Code session with one question. */
function session(id: string, text: string, ...blocks: object[]): Buffer {
  const common = { sessionId: id, timestamp: '2026-10-01T10:00:00.000Z', cwd: '/home/ada', version: '2.0.0' }
  const lines = [
    {
      ...common,
      type: 'user',
      uuid: `${id}-1`,
      parentUuid: null,
      message: { role: 'user', content: [{ type: 'text', text }, ...blocks] },
    },
    {
      ...common,
      type: 'assistant',
      uuid: `${id}-2`,
      parentUuid: `${id}-1`,
      message: { role: 'assistant', content: [{ type: 'text', text: 'Here you go.' }] },
    },
  ]
  return Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
}

async function importAndShare(page: Page, name: string, buffer: Buffer, title: string): Promise<void> {
  await goTo(page, 'Import')
  await page.locator('main input[type=file]').first().setInputFiles({ name, mimeType: 'application/octet-stream', buffer })
  await goTo(page, 'Library')
  await page.getByRole('main').getByText(title).first().click()
  await page
    .getByRole('main')
    .getByRole('button', { name: /^Share/ })
    .first()
    .click()
  const dialog = page.getByRole('dialog')
  await dialog.getByRole('checkbox', { name: 'Bo', exact: true }).check()
  await press(dialog, 'Share')
  await dialog.waitFor({ state: 'detached' })
}

it.for(soak ? (['symmetric', 'cone'] as const) : (['symmetric'] as const))(
  'two users behind NATs of type %s connect with one pasted invite, and exchange a conversation, a picture and a reply',
  { timeout: 300_000 },
  async (nat, test) => {
    for (const requirement of ['network', 'nat', 'kubo', 'chromium'] as const) await requires(test, requirement)
    await using internet = newInternet()
    await using network = await publicNetwork(internet)
    await using cleanup = new AsyncDisposableStack()
    async function enterName(host: Host, name: string): Promise<Page> {
      const machine = cleanup.use(await newMachine({ place: host.place }))
      await changeSettings(machine.data, network.settings)
      const [node, browser] = await Promise.all([machine.serve(), launchChromiumAt(machine.folder, host.place)])
      cleanup.defer(() => browser.close())
      const page = await (await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] })).newPage()
      page.setDefaultTimeout(60_000)
      await page.goto(node.link)
      await page.getByLabel('Display name').fill(name)
      expect(host.sockets()).toEqual([])
      return page
    }
    async function connect(page: Page): Promise<Page> {
      await skipIntroduction(page)
      await goTo(page, 'People')
      await press(page, 'Add a friend')
      await press(page, 'Connect over the internet')
      await page.getByText('Friends can reach you over the internet.').waitFor()
      return page
    }
    const [ada, bo] = await Promise.all([
      enterName(internet.home(nat).host(), 'Ada').then(connect),
      enterName(internet.home(nat).host(), 'Bo'),
    ])

    await press(ada, 'Create an invite')
    await press(ada, 'Copy invite')
    await ada.getByRole('button', { name: 'Copied' }).waitFor()
    const message = await ada.evaluate(() => navigator.clipboard.readText())
    expect(message).toMatch(/^Ada invites you to VIVIM.* vivim:\/\/invite\/[\w-]{1,235}$/)
    expect(await axeFindings(ada)).toEqual([])
    // Accepting is what connects Bo over the internet.
    await skipIntroduction(bo)
    await goTo(bo, 'People')
    await press(bo, 'Add a friend')
    await bo.getByLabel('Got an invite?').fill(message)
    await press(bo, 'Accept invite')
    await press(bo, 'Connect and accept')
    await bo.getByRole('dialog').getByRole('link', { name: 'View profile' }).click()
    await bo.getByRole('heading', { name: 'Ada', exact: true }).waitFor()
    await ada.getByText('You are connected with Bo.').waitFor()
    await ada.getByRole('dialog').press('Escape')

    const { VIVIM_TEST_IMPORT: file, VIVIM_TEST_IMPORT_TITLE: title = 'Why is my sourdough flat' } = process.env
    await importAndShare(ada, 'first.jsonl', file ? await readFile(file) : session('one', title), title)
    await goTo(bo, 'Feed')
    await bo.getByRole('article').getByText(title).first().waitFor()
    const source = { type: 'base64', media_type: 'image/png', data: noisePicture().toString('base64') }
    await importAndShare(
      ada,
      'second.jsonl',
      session('two', 'What is in this picture', { type: 'image', source }),
      'What is in this picture',
    )
    await press(bo, '1 new post')
    const post = bo.getByRole('article').filter({ hasText: 'What is in this picture' })
    await post.getByRole('link', { name: /^Reply/ }).click()
    await bo.waitForFunction(() => [...document.images].some(({ naturalWidth }) => naturalWidth === 600))
    await bo.getByRole('textbox', { name: 'Your reply' }).fill('Only noise')
    await press(bo, 'Send')
    await goTo(ada, 'Notifications')
    await ada.getByText('Only noise').waitFor()
  },
)
