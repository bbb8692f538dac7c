/** Phones and a user whose computer is off, restored or replaced, in a browser. Each phone is Delta Chat's real core. */
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { goTo } from '../../kit/browser/navigate.ts'
import { pairThroughScreens } from '../../kit/browser/pair-computer.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { fileFolder } from '../../kit/cleanup.ts'
import { befriendPhone, deltaChatPhone, pairPhone } from '../../kit/mail/delta-chat.ts'
import { connectedToMail, soon, trusting } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay } from '../../kit/mail/relay.ts'
import { type Host, newInternet, withFiles } from '../../kit/network/internet.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { requires } from '../../kit/requires.ts'

const folder = fileFolder()
const path = (name: string): string => join(folder, name)

/** Runs the imitated chat sites on port 443 of `host`, and returns their certificate. */
async function chatSitesOn(host: Host): Promise<string> {
  const script = `
    import { connect, createServer } from 'node:net'
    import { pipeline } from 'node:stream'
    const { port, authority } = await (await import(process.argv[1])).chatSites()
    const forward = (client) => pipeline(client, connect(port, '127.0.0.1'), client, () => {})
    createServer(forward).listen(443, () => console.log(authority))`
  const kit = import.meta.resolve('../../kit/browser/chat-sites.ts')
  const { stdout } = host.start([process.execPath, '--input-type=module', '-e', script, kit])
  return String((await once(stdout as NodeJS.ReadableStream, 'data'))[0])
}

it('takes a phone’s link while the computer is off, and keeps a friend after a restore and on a second computer', {
  timeout: 900_000,
}, async (test) => {
  for (const requirement of ['chromium', 'network', 'nat', 'delta-chat'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const internet = cleanup.use(newInternet())
  const relay = cleanup.use(await mailRelay({ host: internet.publicHost() }))
  relay.rules.rate.burst = 100
  const sites = internet.publicHost()
  await writeFile(path('roots.pem'), `${(await mailAuthority()).pem}\n${await chatSitesOn(sites)}`)
  await writeFile(path('hosts'), `${await readFile('/etc/hosts', 'utf8')}\n${sites.address} chatgpt.com\n`)

  async function computer(name: string, restoreFrom?: string[]) {
    const host = withFiles(internet.home('symmetric').host(), { '/etc/hosts': path('hosts') })
    const machine = cleanup.use(await trusting([relay], await newMachine({ place: host.place, bare: Boolean(restoreFrom) })))
    Object.assign(machine.environment, { NODE_EXTRA_CA_CERTS: path('roots.pem'), VIVIM_DEVICE_NAME: name })
    if (restoreFrom) await machine.done(['restore', ...restoreFrom])
    // Nothing listens at these addresses.
    await changeSettings(machine.data, {
      ipfsBootstrap: [`/ip4/${relay.ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`],
      stunServers: [`${relay.ip}:3478`],
    })
    const call: ReturnType<typeof socketClient>['call'] = (...given) => socketClient(socketOf(machine), undefined).call(...given)
    async function visit(work: (page: Page) => Promise<unknown>): Promise<void> {
      await using node = await machine.serve()
      await using browser = await launchChromiumAt(machine.folder, host.place)
      const page = await browser.newPage()
      page.setDefaultTimeout(60_000)
      await page.goto(node.link)
      await page.locator('h1').first().waitFor()
      await work(page).catch(async (cause: unknown) => {
        throw new Error(`${name}\n${await page.locator('body').ariaSnapshot()}\n${node.output()}`, { cause })
      })
    }
    return { machine, call, visit }
  }
  const phone = async (name: string) => cleanup.use(await deltaChatPhone(name, relay, internet.home('symmetric').host()))
  const [desktop, bo, bea, own] = [await computer('desktop'), await computer('bo'), await phone('Bea'), await phone('Pocket')]

  /** The user posts, answers Bea's reply, and updates and revokes the post. */
  async function exchangeWithBea(page: Page, words: string): Promise<void> {
    await goTo(page, 'Feed')
    await press(page, 'New post')
    const dialog = page.getByRole('dialog')
    await dialog.getByRole('checkbox', { name: 'Bea', exact: true }).check()
    await dialog.getByRole('textbox').first().fill(words)
    await press(dialog, 'Share')
    await bea.reply(await bea.gets(words), `Bea read: ${words}`)
    await page.getByRole('link', { name: 'Manage' }).last().click()
    await page.waitForURL(/\/shares\/./)
    const manage = page.url()
    await page.goto(manage.replace('/shares/', '/post/'))
    const reply = page
      .getByRole('article')
      .filter({ hasText: `Bea read: ${words}` })
      .last()
    await press(reply, 'Reply')
    await reply.getByRole('textbox', { name: 'Your reply' }).fill(`An answer to ${words}`)
    await press(reply, 'Send')
    await bea.gets(`An answer to ${words}`)
    await page.goto(manage)
    await press(page, 'Edit')
    await dialog.getByRole('textbox').first().fill(`Updated ${words}`)
    await press(dialog, 'Save')
    await bea.gets(`Updated ${words}`)
    await dialog.waitFor({ state: 'detached' })
    await press(page, 'Revoke')
    await press(page.getByRole('alertdialog'), 'Revoke')
    await bea.loses(`Updated ${words}`)
  }

  let chat = 0
  await desktop.visit(async (page) => {
    await bo.visit(async (bosPage) => {
      for (const [handle, user] of Object.entries({ ada: desktop, bo })) {
        await user.call('profile.set', { handle })
        await user.call('mail.configure', { enabled: true })
        await connectedToMail(user, 1)
      }
      await befriendPhone(desktop, bea)
      ;({ chat } = await pairPhone(desktop, own))
      const { id, invite } = await desktop.call('shares.invite', { comment: 'Sourdough' })
      await bo.call('invites.accept', { text: invite.link })
      await soon(async () => (await bo.call('feed.list', {})).items).toMatchObject([{ id }])
      await bo.call('feed.reply', { id, text: 'Which flour?' })
      await own.reply(await own.gets('New reply'), 'Rye, from my phone')
      for (const one of [page, bosPage]) {
        await one.goto(new URL(`/post/${id}`, one.url()).href)
        await one.getByText('Rye, from my phone').waitFor()
      }
    })
  })

  await own.send(chat, { text: 'https://chatgpt.com/share/share01' })
  await desktop.visit(async (page) => {
    await own.gets('Added to your library')
    await page.goto(new URL('/feed', page.url()).href)
    await goTo(page, 'Library')
    await page.locator('[data-conversation]', { hasText: 'chatgpt title' }).waitFor()
    await writeFile(path('words'), (await desktop.call('account.phrase', {})).phrase, { mode: 0o600 })
    await desktop.machine.done(['backup', path('backup')])
  })

  const restored = await computer('restored', [path('backup'), '--phrase-file', path('words')])
  const laptop = await computer('laptop')
  await restored.visit(async (page) => {
    await page.goto(new URL('/feed', page.url()).href)
    await page.getByRole('link', { name: 'Set up networking' }).click()
    await press(page, 'Connect over the internet')
    await page.getByText('Friends can reach you over the internet.').waitFor()
    await exchangeWithBea(page, 'the restored post')
    await laptop.visit((second) => pairThroughScreens(page, second))
  })
  await laptop.visit(async (page) => {
    await press(page, 'Use this computer')
    await page.getByRole('button', { name: 'Use this computer' }).waitFor({ state: 'detached' })
    await exchangeWithBea(page, 'the second post')
  })
})
