/** A phone and its computer in one home, a friend in another, and two mail relays between them. */
import type { Page } from 'playwright-core'
import { expect, it } from 'vitest'
import { axeFindings } from '../../kit/browser/axe.ts'
import { newNetworkPhone } from '../../kit/browser/network-phone.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { connectedToMail, exchanged, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { type Home, newInternet } from '../../kit/network/internet.ts'
import { noisePicture } from '../../kit/network/public-network.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { requires } from '../../kit/requires.ts'
import { feedIds, replyTexts } from '../../kit/social/feed.ts'

const go = (page: Page, name: string) => page.getByRole('link', { name }).first().click()
/** The page warns before unloading while a draft is only in its memory. */
const isSaved = (page: Page) => page.evaluate(() => dispatchEvent(new Event('beforeunload', { cancelable: true })))
const messagesAt = async (node: ProcessNode) => (await node.call('chats.messages', {})).items.map(({ text }) => text)

it('a phone reads an unopened post, replies and chats while its computer is off, and the friend gets each once', async (test) => {
  for (const requirement of ['chromium', 'network', 'nat', 'mail'] as const) await requires(test, requirement)
  await using cleanup = new AsyncDisposableStack()
  const internet = cleanup.use(newInternet())
  const relay = async () => cleanup.use(await mailRelay({ host: internet.publicHost() }))
  const relays = [await relay(), await relay()]
  async function person(handle: string, home: Home): Promise<ProcessNode> {
    const settings = { mail: true, mailRelays: relays.map(({ name }) => name) }
    const node = cleanup.use(await userOn(await mailMachine(relays, home.host()), handle, ['--port', '4747'], settings))
    await connectedToMail(node, 2)
    return node
  }
  const home = internet.home('symmetric')
  const [ada, bo] = await Promise.all([person('ada', home), person('bo', internet.home('symmetric'))])
  const { id: circle } = await bo.call('circles.create', { name: 'Bakers' })
  await ada.call('invites.accept', { text: (await bo.call('invites.create', { circle })).link })
  await soon(async () => (await ada.call('circles.list', {})).items).toMatchObject([{ state: 'active' }])

  // One address leads through the certificate to the request.
  await ada.call('connection.set-lan-access', { open: true })
  const { pairing, link } = await ada.call('pairings.create', {})
  const scanned = `${(await ada.call('pairings.list', {})).certificate?.page}${link}`
  const handset = home.host()
  const phone = cleanup.use(await newNetworkPhone({ at: (_, line) => handset.place(line) }))
  const setup = await phone.open(scanned)
  await setup.getByText('does not trust the certificate yet').waitFor()
  await phone.trust(setup)
  const page = await phone.open(scanned)
  await press(page, 'Request access')
  const fingerprint = (await page.locator('output').textContent()) ?? ''
  const { device } = await ada.call('pairings.confirm', { pairing, fingerprint })
  await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  const { origin } = new URL(page.url())
  await page.evaluate(async () => void (await navigator.serviceWorker.ready))
  await page.goto(`${origin}/settings/offline`)

  await bo.call('chats.send', { chat: (await bo.call('chats.open', { who: ada.did })).id, text: 'Coming on Sunday?' })
  await soon(() => messagesAt(ada)).toEqual(['Coming on Sunday?'])
  const { blob } = await bo.upload('shares.add-picture', {}, noisePicture(120))
  const { id } = await bo.call('shares.create', { comment: 'Rye loaf', pictures: [{ blob }], policy: { circles: [circle] } })
  // Only the picture takes more than 100 kB.
  await page.getByText(/^\d{3}\b.*\(posts: 1\)/).waitFor()
  // The phone has not read these drafts.
  const chat = `chat ${(await ada.call('chats.open', { who: bo.did })).id}`
  await ada.call('drafts.set', { place: chat, text: JSON.stringify({ key: 'home', text: 'At home' }) })
  await ada.call('drafts.set', { place: 'share', text: JSON.stringify({ changes: { comment: 'Written at home' } }) })
  await ada.stop()

  await page.goto(`${origin}/post/${id}`)
  await page.getByText('Offline since').waitFor()
  await page.getByText('Rye loaf').waitFor()
  await soon(() => page.evaluate(() => [...document.images].some(({ naturalHeight }) => naturalHeight === 120))).toBe(true)
  await press(page, 'Like')
  await page.getByRole('textbox', { name: 'Your reply' }).fill('Looks good')
  await press(page, 'Send')
  await page.getByText('Waiting for your computer').waitFor()
  await soon(() => page.getByRole('textbox', { name: 'Your reply' }).inputValue()).toBe('')
  expect(await axeFindings(page)).toEqual([])
  // A post hides the tabs.
  await go(page, 'Back')
  await go(page, 'Messages')
  await go(page, 'Coming on Sunday?')
  await page.getByRole('textbox').fill('I am')
  await page.keyboard.press('Control+Enter')
  await page.getByText('Waiting for your computer').waitFor()
  await page.getByRole('textbox').fill('On the train')
  await soon(() => isSaved(page)).toBe(true)
  await page.reload()
  await page.getByRole('log').getByText('I am').waitFor()
  await soon(() => page.getByRole('textbox').inputValue()).toBe('On the train')
  const chatAddress = page.url()
  for (const [path, shown] of [
    [`circles/${circle}`, 'Rye loaf'],
    ['people', '@bo'],
    ['notifications', 'Rye loaf'],
  ] as const) {
    await page.goto(`${origin}/${path}`)
    await page.getByRole('main').getByText(shown).first().waitFor()
    expect(await page.getByRole('main').getByRole('alert').count()).toBe(0)
  }
  await go(page, 'Feed')
  await press(page, 'New post')
  await page.getByRole('dialog').locator('textarea').first().fill('Written on the train')
  await press(page, 'Save as draft')
  await page.getByText('4 changes pending').click()
  await page.getByText('Draft of a share').scrollIntoViewIfNeeded()

  await ada.start()
  await page.reload()
  await soon(() => replyTexts(bo, id)).toContain('Looks good')
  await soon(() => messagesAt(bo)).toContain('I am')
  await press(page, 'Review')
  expect(await page.getByRole('dialog').locator('textarea').first().inputValue()).toBe('Written on the train')
  await press(page, 'Discard draft')
  await page.getByRole('button', { name: 'Review' }).waitFor({ state: 'detached' })
  await page.goto(`${origin}/feed`)
  await press(page, 'New post')
  await soon(() => page.getByRole('dialog').locator('textarea').first().inputValue()).toBe('Written at home')
  await page.goto(chatAddress)
  await soon(() => page.getByRole('textbox').inputValue()).toBe('At home\nOn the train')
  await soon(async () => JSON.parse((await ada.call('drafts.get', { place: chat })).text).text).toBe('At home\nOn the train')
  await page.reload()
  await soon(() => page.getByRole('textbox').inputValue()).toBe('At home\nOn the train')
  for (const node of [ada, bo]) await exchanged(node, relays)
  expect(await bo.call('feed.thread', { id })).toMatchObject({ post: { likes: 1 }, replies: [{ text: 'Looks good' }] })
  expect([await messagesAt(bo), await feedIds(ada)]).toEqual([['I am', 'Coming on Sunday?'], [id]])

  await ada.call('devices.revoke', { device: device.did })
  await soon(() => page.evaluate(async () => (await indexedDB.databases()).map(({ name }) => name))).not.toContain('vivim-held')
})
