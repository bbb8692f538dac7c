/** From a fresh install to a friend's reply in three visits, in browsers and by mail alone. */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { axeFindings } from '../../kit/browser/axe.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { toImportStep } from '../../kit/browser/first-run.ts'
import { goTo } from '../../kit/browser/navigate.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { fileFolder } from '../../kit/cleanup.ts'
import { mailMachine } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { newInternet } from '../../kit/network/internet.ts'
import type { Machine } from '../../kit/nodes/machine.ts'
import { requires } from '../../kit/requires.ts'

const file = join(fileFolder(), 'shared.html')

/** Imports the project's sample, or the file that VIVIM_TEST_IMPORT names. */
async function importChats(page: Page): Promise<void> {
  const path = process.env['VIVIM_TEST_IMPORT']
  if (!path) return await page.getByRole('button', { name: /sample/i }).click()
  await page
    .locator('main input[type=file]')
    .first()
    .setInputFiles({ name: 'session.jsonl', mimeType: 'text/plain', buffer: await readFile(path) })
}

async function importNewerChats(machine: Machine): Promise<void> {
  const [path, time] = [join(machine.folder, 'conversations.json'), new Date().toISOString()]
  const chats = ['one', 'two', 'three'].map((name) => ({
    uuid: name,
    name,
    created_at: time,
    updated_at: time,
    chat_messages: [{ uuid: `${name}-1`, sender: 'human', text: name, created_at: time }],
  }))
  await writeFile(path, JSON.stringify(chats))
  await machine.done(['import', path])
}

it('invites someone new to an imported conversation by a file, and reads their reply on visit 3', {
  timeout: 400_000,
}, async (test) => {
  for (const requirement of ['chromium', 'network', 'nat', 'mail'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const internet = cleanup.use(newInternet())
  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))
  /** Returns a function that makes one visit. */
  async function user() {
    const host = internet.home('symmetric').host()
    const machine = cleanup.use(await mailMachine([relay], host))
    // Nothing listens at these addresses.
    await changeSettings(machine.data, {
      ipfsBootstrap: [`/ip4/${relay.ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`],
      stunServers: [`${relay.ip}:3478`],
    })
    return async (work: (page: Page, machine: Machine) => Promise<void>): Promise<void> => {
      await using node = await machine.serve()
      await using browser = await launchChromiumAt(machine.folder, host.place)
      const page = await (await browser.newContext()).newPage()
      page.setDefaultTimeout(60_000)
      await page.goto(node.link)
      await work(page, machine).catch(async (cause: unknown) => {
        throw new Error(`${await page.locator('body').ariaSnapshot()}\n${node.output()}`, { cause })
      })
    }
  }
  const [ada, bo] = [await user(), await user()]

  await ada(async (page, machine) => {
    await page.getByLabel('Display name').fill('Ada')
    await toImportStep(page)
    await importChats(page)
    await goTo(page, 'Library')
    await page.locator('a[href^="/c/"]').first().click()
    await press(page, 'Share')
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('checkbox', { name: 'Someone new' }).check()
    // The dialog stays open while an import brings newer conversations.
    await importNewerChats(machine)
    await press(dialog, 'Connect over the internet')
    await dialog.getByText('Friends can reach you over the internet.').waitFor()
    await press(dialog, 'Create an invite')
    await dialog.getByText('It cannot be revoked, and whoever has it first can use its invite.').waitFor()
    expect(await axeFindings(page, ['light'])).toEqual([])
    const [download] = await Promise.all([page.waitForEvent('download'), dialog.getByRole('button', { name: /^Save/ }).click()])
    await download.saveAs(file)
  })

  await bo(async (page) => {
    const reader = await page.context().newPage()
    await reader.goto(pathToFileURL(file).href)
    await reader.getByText('To reply to Ada').scrollIntoViewIfNeeded()
    await reader.close()
    await press(page, 'I have an invite')
    const [chooser] = await Promise.all([page.waitForEvent('filechooser'), press(page, 'Open a shared file')])
    await chooser.setFiles(file)
    const dialog = page.getByRole('dialog', { name: 'Connect with Ada?' })
    await dialog.getByLabel('Display name').fill('Bo')
    await dialog.getByText('Accepting connects VIVIM over the internet.').waitFor()
    expect(await axeFindings(page, ['light'])).toEqual([])
    await press(dialog, 'Accept invite')
    await page.getByRole('textbox', { name: 'Your reply' }).fill('That helped, thanks')
    await press(page, 'Send')
    await page
      .getByRole('main')
      .getByRole('img', { name: /on its way/i })
      .or(page.getByRole('main').getByText(/on its way/i))
      .first()
      .waitFor()
    // The post was open, so the feed does not count it.
    await page.getByRole('link', { name: 'Feed', exact: true }).click()
    await page.getByText('Ada’s posts will appear after they next open VIVIM.').waitFor()
  })

  await ada(async (page) => {
    // The reply is the first thing that she sees.
    await page.getByRole('heading', { name: 'New since your last visit' }).waitFor()
    await page.getByRole('article').first().getByText('That helped, thanks').waitFor()
  })
})
