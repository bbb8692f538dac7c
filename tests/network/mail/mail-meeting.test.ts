/** Two homes with no IPFS and no VIVIM relay. A mail relay is their meeting point, and its STUN and TURN server. */
import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { callLogOf, fakeDevices, recordConnections, seesAndHears } from '../../kit/browser/calls.ts'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { connectedToMail, mailMachine, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { type Host, newInternet } from '../../kit/network/internet.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { leaveOut, requires, requiresPrograms } from '../../kit/requires.ts'
import { soak } from '../../kit/soak.ts'

async function userAt(host: Host, handle: string, relay: TestRelay) {
  const settings = { network: 'internet', ipfs: false, publicStun: false, portMapping: false, mail: true } as const
  const user = await userOn(await mailMachine([relay], host), handle, [], settings)
  await connectedToMail(user, 1)
  return Object.assign(user, { place: host.place })
}

async function befriend(ada: ProcessNode, bo: ProcessNode) {
  await bo.call('people.follow', { who: await ada.invite() })
  await soon(() => bo.call('people.get', { person: ada.did })).toMatchObject({ following: 'accepted' })
  await ada.call('people.follow', { who: bo.did })
  await soon(() => ada.call('people.get', { person: bo.did })).toMatchObject({ following: 'accepted' })
}

it('connects a video call between two homes behind symmetric NATs, with mail as the only meeting point', async (test) => {
  for (const requirement of ['network', 'nat', 'mail', 'chromium'] as const) await requires(test, requirement)
  requiresPrograms(test, 'turnserver')
  await using internet = newInternet()
  await using relay = await mailRelay({ host: internet.publicHost(), turn: true })
  await using ada = await userAt(internet.home('symmetric').host(), 'ada', relay)
  await using bo = await userAt(internet.home('symmetric').host(), 'bo', relay)
  await befriend(ada, bo)
  await soon(() => ada.peer(bo.peerId)).toMatchObject({ path: 'relay', transport: 'webrtc' })
  // After a restart no mail is on its way, so the call itself has to bring the nodes together.
  await Promise.all([ada.stop(), bo.stop()])
  await Promise.all([ada.start(), bo.start()])

  await using cleanup = new AsyncDisposableStack()
  async function pageOf(user: typeof ada, other: typeof ada) {
    await connectedToMail(user, 1)
    const browser = await launchChromiumAt(user.machine.folder, (line) => [...user.place(line), ...fakeDevices])
    cleanup.defer(() => browser.close())
    const context = await browser.newContext({ locale: 'en' })
    await context.addInitScript(recordConnections)
    const page = await context.newPage()
    page.setDefaultTimeout(60_000)
    const { link } = (await user.machine.done(['link', '--json'])).json()
    await page.goto(link)
    await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
    await page.goto(new URL(`/people?id=${other.did}`, link).href)
    return page
  }
  const [caller, callee] = await Promise.all([pageOf(ada, bo), pageOf(bo, ada)])
  // A symmetric NAT picks its ports at random, and sometimes one that browsers block. Here the caller always reports such a port.
  const signals: string[] = []
  await caller.route('**/p2p/ice', (route) => {
    const postData = `${route.request().postData()}`.replaceAll(/\d+ typ srflx/g, '6566 typ srflx')
    signals.push(postData)
    return route.continue({ postData })
  })
  await press(caller, 'Video call')
  await press(callee.getByRole('region', { name: / with / }), 'Accept')
  try {
    for (const page of [caller, callee]) await seesAndHears(page)
  } catch (cause) {
    const cards = await Promise.all([caller, callee].map((page) => page.getByRole('region', { name: / with / }).allInnerTexts()))
    const peers = await Promise.all([ada.peer(bo.peerId), bo.peer(ada.peerId)])
    const logs = await Promise.all([caller, callee].map(callLogOf))
    throw new Error(['The call has no picture or sound.', JSON.stringify({ cards, peers }), ...logs].join('\n\n'), { cause })
  }
  await caller.getByText('Connected through a server').waitFor()
  expect(signals.join()).toContain('6566 typ srflx')
  expect(await ada.call('reconcile.run', {})).toEqual({ asked: 1, answered: 1 })
})

it('moves from mail to a direct connection behind ordinary NATs, and sends a large file over it', async (test) => {
  if (!soak) leaveOut(test, 'runs in the soak suite')
  for (const requirement of ['network', 'nat', 'mail'] as const) await requires(test, requirement)
  requiresPrograms(test, 'turnserver')
  await using internet = newInternet()
  await using relay = await mailRelay({ host: internet.publicHost(), turn: true })
  await using ada = await userAt(internet.home().host(), 'ada', relay)
  await using bo = await userAt(internet.home().host(), 'bo', relay)
  await befriend(ada, bo)
  await soon(() => ada.peer(bo.peerId)).toMatchObject({ path: 'direct', transport: 'webrtc' })

  const file = randomBytes(20_000_000)
  const { id: chat } = await ada.call('chats.open', { who: bo.did })
  const { blob } = await ada.upload('chats.upload', {}, file)
  const { id: message } = await ada.call('chats.send', { chat, files: [{ blob, name: 'noise.bin' }] })
  await soon(async () => (await bo.call('chats.messages', {})).items[0]?.id).toBe(message)
  expect((await bo.download('chats.file', { chat, message, index: 0 })).equals(file)).toBe(true)
  expect((await ada.call('mail.status', {})).today.bytes).toBeLessThan(500_000)
})
