/** From a fresh install to a reply from a phone, in a browser. Each phone is Delta Chat's real core. */

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { axeFindings } from '../../kit/browser/axe.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { goTo } from '../../kit/browser/navigate.ts'
import { readQr } from '../../kit/browser/read-qr.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { fileFolder } from '../../kit/cleanup.ts'
import { exportOf, richAnswer } from '../../kit/exports/share-samples.ts'
import { deltaChatPhone } from '../../kit/mail/delta-chat.ts'
import { mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { requires } from '../../kit/requires.ts'

const file = join(fileFolder(), 'shared.html')

async function look(page: Page, name: string): Promise<void> {
  await picture(page, name)
  expect.soft(await axeFindings(page, ['light'])).toEqual([])
}

/** With VIVIM_TEST_PICTURES, saves the screen to that folder at two widths. */
async function picture(page: Page, name: string): Promise<void> {
  const before = page.viewportSize()
  const folder = process.env['VIVIM_TEST_PICTURES']
  for (const width of folder ? [390, 1280] : []) {
    await page.setViewportSize({ width, height: 800 })
    await page.screenshot({ path: join(folder ?? '', `${name}-${width}.png`) })
  }
  if (before) await page.setViewportSize(before)
}

it('reads a phone’s reply on visit 5, and pairs the user’s own phone', { timeout: 400_000 }, async (test) => {
  for (const requirement of ['chromium', 'network', 'nat', 'delta-chat'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const internet = cleanup.use(newInternet())
  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))
  const home = internet.home('symmetric')
  const host = home.host()
  const machine = cleanup.use(await mailMachine([relay], host))
  // Nothing listens at these addresses.
  await changeSettings(machine.data, {
    ipfsBootstrap: [`/ip4/${relay.ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`],
    stunServers: [`${relay.ip}:3478`],
  })
  const browser = cleanup.use(await launchChromiumAt(machine.folder, host.place))
  const bea = cleanup.use(await deltaChatPhone('Bea', relay, home.host()))
  async function visit(work: (page: Page) => Promise<void>): Promise<void> {
    await using node = await machine.serve()
    await using context = await browser.newContext()
    const page = await context.newPage()
    page.setDefaultTimeout(30_000)
    await page.goto(node.link)
    await work(page).catch(async (cause: unknown) => {
      throw new Error(`${await page.locator('body').ariaSnapshot()}\n${node.output()}`, { cause })
    })
  }

  let link = ''
  await visit(async (page) => {
    await page.getByLabel('Display name').fill('Ada')
    await press(page, 'Continue')
    const { call } = socketClient(socketOf(machine), undefined)
    await soon(async () => (await call('profile.get', {})).profile?.name).toBe('Ada')
    const archive = join(machine.folder, 'export.zip')
    await writeFile(archive, await exportOf('Sourdough', ['Why is my loaf flat?', richAnswer(1)]))
    await machine.done(['import', archive])
    await page.goto(new URL(`/c/${(await call('conversations.list', {})).items[0]?.id}`, page.url()).href)
    await press(page, 'Share')
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('checkbox', { name: 'Someone new' }).check()
    await press(dialog, 'Connect over the internet')
    await dialog.getByText('Friends can reach you over the internet.').waitFor()
    await press(dialog, 'Create an invite')
    await dialog.getByText('Other ways to send it').click()
    link = await readQr(dialog.getByRole('img', { name: 'Code to scan with Delta Chat' }), page)
    await look(page, 'invite')
    const [download] = await Promise.all([page.waitForEvent('download'), dialog.getByRole('button', { name: /^Save/ }).click()])
    await download.saveAs(file)
  })

  const reader = await (await browser.newContext({ javaScriptEnabled: false, viewport: { width: 390, height: 800 } })).newPage()
  await reader.goto(pathToFileURL(file).href)
  expect(await reader.getByText('npm start').isVisible()).toBe(false)
  await picture(reader, 'file-top')
  await reader.getByRole('link', { name: 'Reply from your phone' }).click()
  await picture(reader, 'file-steps')
  expect(await reader.getByRole('link', { name: 'Chat with Ada' }).getAttribute('href')).toBe(link)
  await bea.open(link)
  await soon(() => relay.submitted.some(({ from }) => bea.addresses.includes(from))).toBe(true)
  await bea.stop()

  // The node reads its mail before it quits.
  await visit((page) => page.getByRole('navigation', { name: 'Main navigation' }).waitFor())

  await bea.start()
  const share = await bea.gets('Show Full Message')
  await reader.setContent(await bea.page(share))
  expect(await reader.locator('html').evaluate((root) => root.scrollWidth)).toBeLessThanOrEqual(390)
  await picture(reader, 'page')
  await bea.reply(share, 'That helped, thanks')

  await visit(async (page) => {
    await goTo(page, 'Notifications')
    await page.locator('main a[href^="/post/"]').first().click()
    const reply = page.getByRole('article').filter({ hasText: 'That helped, thanks' }).last()
    await reply.getByText('Only you and Bea').waitFor()
    await press(reply, 'Reply')
    await reply.getByRole('textbox', { name: 'Your reply' }).fill('Glad to hear it')
    await press(reply, 'Send')
    await bea.gets('Glad to hear it')
    await page.getByText('Sent', { exact: true }).waitFor()
    await look(page, 'thread')

    await goTo(page, 'People')
    await page.getByRole('link', { name: 'Bea Delta Chat' }).click()
    await page.getByText('Bea uses Delta Chat.').waitFor()
    await press(page, 'Invite again')
    await page.getByRole('img', { name: 'Code to scan with Delta Chat' }).waitFor()
    await look(page, 'person')
    await bea.send(share.chatId, { file: await bea.file('voice.mp3', Buffer.alloc(500)), viewtype: 'Voice' })
    await page.getByRole('main').getByRole('link', { name: 'Message' }).click()
    await page.getByText('A voice message that VIVIM cannot show.').last().waitFor()
    await look(page, 'chat')

    await goTo(page, 'Library')
    await page.getByRole('link', { name: 'Sourdough' }).first().click()
    await press(page, 'Share')
    const editor = page.getByRole('dialog')
    const comment = editor.getByRole('textbox', { name: 'Comment' })
    await editor.getByRole('checkbox', { name: 'Bea', exact: true }).waitFor()
    await editor.getByRole('checkbox', { name: 'All my friends' }).check()
    await editor.getByText('Options', { exact: true }).click()
    await press(editor, 'More')
    await editor.getByLabel('View limit').fill('3')
    // The warning is beside the button, because the audience has scrolled away.
    await editor.getByRole('status').getByText('Bea will not get this').waitFor()
    await picture(page, 'left-out')
    await editor.getByLabel('View limit').fill('')
    await comment.fill('A second share')
    await press(editor, 'Share')
    const second = await bea.gets('A second share')
    await page.getByRole('link', { name: 'Manage' }).last().click()
    await press(page, 'Edit')
    await comment.fill('Now updated')
    await press(editor, 'Save')
    expect((await bea.gets('Now updated')).id).toBe(second.id)
    expect(await bea.page(second)).toContain('Now updated')
    await picture(page, 'updated')
    await press(page, 'Revoke')
    await press(page.getByRole('alertdialog'), 'Revoke')
    await bea.loses('Now updated')

    const own = cleanup.use(await deltaChatPhone('Pocket', relay, home.host()))
    await goTo(page, 'Settings')
    await goTo(page, 'Devices')
    await press(page, 'Pair a device')
    await page.getByRole('button', { name: 'Use Delta Chat' }).waitFor()
    await look(page, 'ways')
    const linkRequests: string[] = []
    page.on('request', (request) => request.url().endsWith('/delta-chat/phones') && linkRequests.push(request.method()))
    await press(page, 'Use Delta Chat')
    const chat = await own.open(await readQr(page.getByRole('img', { name: 'Code to scan with Delta Chat' }), page))
    await look(page, 'pair')
    // A second link would cancel the first.
    expect(linkRequests).toEqual(['POST'])
    const [code = ''] = /\d{6}/.exec((await own.gets('Approve this phone')).text) ?? []
    const dialog = page.getByRole('dialog')
    await dialog.getByText(code).waitFor()
    await look(page, 'approve')
    await press(dialog, 'Numbers match: approve')
    await press(dialog, 'Done')
    await page.getByLabel('Notifications on this phone').waitFor()
    await look(page, 'devices')
    await own.send(chat, { text: 'You said:\nHow far is the lighthouse?\nChatGPT said:\nTen miles.' })
    await goTo(page, 'Library')
    await page.getByText('How far is the lighthouse?').first().waitFor()
  })
})
