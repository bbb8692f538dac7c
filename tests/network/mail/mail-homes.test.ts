/** People behind home routers who are never online together, with two mail relays and no IPFS. */
import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { expect, it, type TestContext } from 'vitest'
import { changeSettings } from '../../../node-core/config/change-settings.ts'
import { axeFindings } from '../../kit/browser/axe.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { skipIntroduction } from '../../kit/browser/first-run.ts'
import { goTo } from '../../kit/browser/navigate.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { forTest } from '../../kit/cleanup.ts'
import { exchanged, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { leaveOut, requires } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

async function world(test: TestContext, cleanup: AsyncDisposableStack) {
  for (const requirement of ['network', 'nat', 'mail'] as const) await requires(test, requirement)
  const internet = cleanup.use(newInternet())
  const relays = [
    cleanup.use(await mailRelay({ host: internet.publicHost(), turn: true })),
    cleanup.use(await mailRelay({ host: internet.publicHost() })),
  ] as const
  /** Nothing listens at the bootstrap address. */
  const settings = {
    ipfsBootstrap: [`/ip4/${relays[0].ip}/tcp/4001/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN`],
    stunServers: [`${relays[0].ip}:3478`],
  }
  async function home() {
    const host = internet.home('symmetric').host()
    const machine = cleanup.use(await mailMachine(relays, host))
    await changeSettings(machine.data, settings)
    return { host, machine }
  }
  return { relays, home }
}

/** A Claude Code session that ends with a 5 MB picture. VIVIM_TEST_IMPORT can name a real session to start it. */
async function sessionWithPicture(): Promise<{ buffer: Buffer; title: string }> {
  const { VIVIM_TEST_IMPORT: file, VIVIM_TEST_IMPORT_TITLE: title = 'Why is my sourdough flat' } = process.env
  const entry = (uuid: string, before: { uuid: string | null; sessionId: string }, content: object[]) => ({
    type: 'user',
    timestamp: '2026-10-01T10:00:00.000Z',
    cwd: '/home/ada',
    version: '2.0.0',
    sessionId: before.sessionId,
    parentUuid: before.uuid,
    uuid,
    message: { role: 'user', content },
  })
  const own = JSON.stringify(entry('first', { uuid: null, sessionId: 'one' }, [{ type: 'text', text: title }]))
  const lines = (file ? await readFile(file, 'utf8') : own).trim().split('\n')
  const last = lines.map((line) => JSON.parse(line)).findLast(({ uuid }) => uuid)
  const source = { type: 'base64', media_type: 'image/png', data: noisePicture(2800).toString('base64') }
  lines.push(
    JSON.stringify(
      entry('picture', last, [
        { type: 'text', text: 'Here is a photo.' },
        { type: 'image', source },
      ]),
    ),
  )
  return { title, buffer: Buffer.from(`${lines.join('\n')}\n`) }
}

it('two users connect from one invite, and exchange a conversation with a 5 MB picture and a reply, in their browsers', async (test) => {
  await requires(test, 'chromium')
  await using cleanup = new AsyncDisposableStack()
  const { relays, home } = await world(test, cleanup)
  /** Returns a function that runs the user's node for as long as `work` takes. */
  async function user() {
    const { host, machine } = await home()
    const browser = await launchChromiumAt(machine.folder, host.place)
    cleanup.defer(() => browser.close())
    return async <T>(work: (page: Page, sockets: () => string[]) => Promise<T>): Promise<T> => {
      await using node = await machine.serve()
      await using context = await browser.newContext({ permissions: ['clipboard-read', 'clipboard-write'] })
      const page = await context.newPage()
      page.setDefaultTimeout(90_000)
      await page.goto(node.link)
      return await work(page, host.sockets).catch(async (cause: unknown) => {
        throw new Error(`${await page.locator('body').ariaSnapshot()}\n${node.output()}`, { cause })
      })
    }
  }
  const [ada, bo] = [await user(), await user()]

  const message = await ada(async (page, sockets) => {
    await page.getByLabel('Display name').fill('Ada')
    await skipIntroduction(page)
    await goTo(page, 'People')
    await press(page, 'Add a friend')
    await page.getByText('What they can see').click()
    await page.getByText('Who runs the relays?').click()
    for (const { name } of relays) await page.getByRole('link', { name, exact: true }).waitFor()
    expect([sockets(), await axeFindings(page)]).toEqual([[], []])
    await press(page, 'Connect over the internet')
    await page.getByText('Friends can reach you over the internet.').waitFor()
    await press(page, 'Close dialog')
    await goTo(page, 'Network')
    await page.getByText('Messages wait for you while VIVIM is closed').waitFor()
    await press(page, 'Check the connection')
    await page.getByText('At least one route to your friends works.').waitFor()
    expect(await page.getByText('a test mail to yourself came back').count()).toBe(2)
    await page.getByText('If your mailboxes work, you don’t need it.').waitFor()
    expect(await axeFindings(page)).toEqual([])
    await goTo(page, 'People')
    await press(page, 'Add a friend')
    await press(page, 'Create an invite')
    await press(page, 'Copy invite')
    await page.getByRole('button', { name: 'Copied' }).waitFor()
    return await page.evaluate(() => navigator.clipboard.readText())
  })
  expect(message).toMatch(/ vivim:\/\/invite\/[\w-]{1,352}$/)

  await bo(async (page) => {
    await page.getByLabel('Display name').fill('Bo')
    await press(page, 'I have an invite')
    await page.getByRole('textbox', { name: /invite/i }).fill(message)
    await press(page, 'Accept invite')
    await page.getByText('Your request is on its way.').waitFor()
    await page.getByRole('button', { name: /^Skip/ }).click()
    await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  })

  const { buffer, title } = await sessionWithPicture()
  await ada(async (page) => {
    // A new browser profile shows the introduction again, until Bo's request has been read.
    await skipIntroduction(page)
    await goTo(page, 'Import')
    await page
      .locator('main input[type=file]')
      .first()
      .setInputFiles({ name: 'one.jsonl', mimeType: 'application/octet-stream', buffer })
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
    await goTo(page, 'My shares')
    await page
      .getByRole('main')
      .getByText(/on its way/i)
      .waitFor()
  })

  await bo(async (page) => {
    // Bo signed up last.
    await soon(() => Promise.all(relays.map((relay) => relay.stored([...relay.accounts.keys()].at(-1))))).toEqual([0, 0])
    await goTo(page, 'Feed')
    await page.reload()
    await page
      .getByRole('article')
      .filter({ hasText: title })
      .getByRole('link', { name: /^Reply/ })
      .click()
    await page.getByText('Here is a photo.').scrollIntoViewIfNeeded()
    await page.waitForFunction(() => [...document.images].some(({ naturalHeight }) => naturalHeight === 2800))
    await page.getByRole('textbox', { name: 'Your reply' }).fill('Only noise')
    await press(page, 'Send')
    await page
      .getByRole('main')
      .getByRole('img', { name: /on its way/i })
      .or(page.getByRole('main').getByText(/on its way/i))
      .first()
      .waitFor()
  })

  await ada(async (page) => {
    await goTo(page, 'Notifications')
    await page.getByText('Only noise').waitFor()
    await goTo(page, 'My shares')
    await page.getByRole('main').getByText('Delivered', { exact: true }).waitFor()
  })
  // A node counts its mails from its start, so a relay may ask it to wait when visits are seconds apart.
  expect(relays.flatMap(({ refusals }) => refusals).filter((reply) => !reply.includes('Too much mail'))).toEqual([])
})

it('three members use a circle and a group chat while one relay dies for good', { timeout: 900_000 }, async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  await using cleanup = new AsyncDisposableStack()
  const { relays, home } = await world(test, cleanup)
  let running = [...relays]
  async function person(handle: string): Promise<ProcessNode> {
    const node = forTest(await userOn((await home()).machine, handle, []))
    expect((await node.machine.done(['connect'])).stdout).toContain(`https://${relays[1].name}/privacy.html`)
    await node.stop()
    return node
  }
  async function visit<T>(node: ProcessNode, work?: () => Promise<T>): Promise<T> {
    await node.start()
    await exchanged(node, running)
    const result = await work?.()
    await exchanged(node, running)
    await node.stop()
    return result as T
  }
  const texts = async (node: ProcessNode, chat: string) =>
    (await node.call('chats.messages', { chat })).items.flatMap(({ text, event }) => (event ? [] : text)).reverse()
  const [ada, bo, cy] = [await person('ada'), await person('bo'), await person('cy')]

  const { circle, links } = await visit(ada, async () => {
    const { id } = await ada.call('circles.create', { name: 'Family' })
    return {
      circle: id,
      links: [await ada.call('invites.create', { circle: id }), await ada.call('invites.create', { circle: id })],
    }
  })
  for (const [index, friend] of [bo, cy].entries())
    await visit(friend, async () => {
      await friend.call('invites.accept', { text: links[index]?.link ?? '' })
      await soon(async () => (await friend.call('invites.connections', {})).items).toMatchObject([{ mailed: true }])
    })
  const { id: chat } = await visit(ada, () => ada.call('chats.create', { name: 'Family', members: [bo.did, cy.did] }))
  for (const friend of [bo, cy])
    await visit(friend, () => soon(async () => (await friend.call('circles.list', {})).items).toMatchObject([{ id: circle }]))

  await relays[0].stop()
  running = [relays[1]]
  const { id: post } = await visit(ada, async () => {
    await ada.call('chats.send', { chat, text: 'Who comes on Sunday?' })
    return await ada.call('shares.create', { comment: 'The recipe', policy: { circles: [circle] } })
  })
  await visit(bo, async () => {
    await soon(() => feedIds(bo)).toEqual([post])
    await bo.call('feed.reply', { id: post, text: 'Looks good' })
    await soon(() => texts(bo, chat)).toEqual(['Who comes on Sunday?'])
    await bo.call('chats.send', { chat, text: 'I do' })
  })
  await visit(cy, async () => {
    await soon(() => replyTexts(cy, post)).toEqual(['Looks good'])
    await soon(() => texts(cy, chat)).toEqual(['Who comes on Sunday?', 'I do'])
    await cy.call('chats.send', { chat, text: 'Me too' })
  })
  await visit(ada, async () => {
    await soon(() => texts(ada, chat)).toEqual(['Who comes on Sunday?', 'I do', 'Me too'])
    expect(await replyTexts(ada, post)).toEqual(['Looks good'])
    expect((await ada.call('shares.get', { share: post })).delivery).toMatchObject({ state: 'delivered', delivered: 2 })
    const { stdout } = await ada.machine.done(['doctor', 'network'])
    expect(stdout).toContain(`The mail relay ${relays[0].name} does not answer`)
    expect(stdout).toContain(`A mail to yourself through ${relays[1].name} came back`)
  })
})
