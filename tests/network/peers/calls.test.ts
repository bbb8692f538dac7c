/** Two machines, each with a node and a Chromium. The tests run in order and build on each other. */
import { randomBytes } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import { socketClient } from '../../../node-core/bin/client/socket.ts'
import { axeFindings } from '../../kit/browser/axe.ts'
import {
  befriend,
  launchWithDevices,
  longPoll,
  newCallNetwork,
  recordConnections,
  seesAndHears,
  startCoturn,
  statsOf,
} from '../../kit/browser/calls.ts'
import { chromiumMissing } from '../../kit/browser/chromium.ts'
import { press } from '../../kit/browser/social-browser.ts'
import { addresses, type Network, networkMissing, type Place } from '../../kit/network/network.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { socketOf } from '../../kit/nodes/socket-path.ts'
import { findProgram } from '../../kit/programs.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'

const SECRET = 'a secret that coturn and the nodes share'
const cleanup = new AsyncDisposableStack()
let ada: User
let bo: User

async function newUser(network: Network, place: Place, turn: string) {
  const machine = cleanup.use(await newMachine({ place: (line) => network.at(place, line) }))
  await writeFile(join(machine.folder, 'secret'), SECRET)
  Object.assign(machine.environment, { VIVIM_TURN_SERVERS: turn, VIVIM_TURN_SECRET_FILE: join(machine.folder, 'secret') })
  const node = await machine.serve(['--p2p-listen', `/ip4/${addresses[place]}/tcp/4748`])
  const browser = cleanup.adopt(await launchWithDevices(network, place, machine.folder), (one) => one.close())
  const context = await browser.newContext({ locale: 'en' })
  await context.addInitScript(recordConnections)
  const page = await context.newPage()
  return { node, page, call: socketClient(socketOf(machine), undefined).call, card: page.getByRole('region', { name: / with / }) }
}
type User = Awaited<ReturnType<typeof newUser>>

beforeAll(async () => {
  if ((await chromiumMissing()) || networkMissing() || !findProgram('turnserver')) return
  const network = cleanup.use(newCallNetwork())
  const { url } = cleanup.use(await startCoturn(network, SECRET))
  ;[ada, bo] = await Promise.all([newUser(network, 'node', url), newUser(network, 'phone', url)])
})
afterAll(() => cleanup.disposeAsync())
beforeEach(async (test) => {
  await requires(test, 'chromium')
  await requires(test, 'network')
  requiresPrograms(test, 'turnserver')
})

const shows = (user: User, text: string) => user.card.getByText(text).first().waitFor()

async function sendFile(from: User, to: User, size: number): Promise<void> {
  const buffer = randomBytes(size)
  const choosing = from.page.waitForEvent('filechooser')
  await press(from.page, 'Send a file directly')
  await (await choosing).setFiles({ name: 'notes.bin', mimeType: 'application/octet-stream', buffer })
  await shows(to, 'notes.bin')
  await press(to.card, 'Accept')
  const [download] = await Promise.all([to.page.waitForEvent('download'), press(to.card, 'Save file')])
  expect(download.suggestedFilename()).toBe('notes.bin')
  expect(buffer.equals(await readFile(await download.path()))).toBe(true)
  await shows(from, 'File sent')
  await press(to.card, 'Close')
}

it('shows a user’s online or away status to members of the circle that the user selected in Settings', async () => {
  const ids = await befriend(ada.call, bo.call)
  await Promise.all(
    [ada, bo].map(async ({ page, node }, index) => {
      await page.goto(node.link)
      await page.getByRole('navigation', { name: 'Main navigation' }).waitFor()
      await page.goto(`${node.origin}/settings/presence`)
      await page.getByRole('checkbox', { name: 'Friends' }).check()
      await expect.poll(async () => (await [ada, bo][index]?.call('presence.settings', {}))?.circles, longPoll).toHaveLength(1)
    }),
  )
  expect(await axeFindings(ada.page)).toEqual([])
  await bo.page.goto(`${bo.node.origin}/people?id=${ids[0]}`)
  await bo.page.getByText('Online', { exact: true }).waitFor()
  await ada.page.getByRole('radio', { name: 'Invisible' }).check()
  await bo.page.getByText('Last seen').waitFor()
  await ada.page.getByRole('radio', { name: 'Away' }).check()
  await bo.page.getByText('Away', { exact: true }).waitFor()
  await ada.page.goto(`${ada.node.origin}/people?id=${ids[1]}`)
  await ada.page.getByText('Online', { exact: true }).waitFor()
})

it('tells the caller when the person called has turned calls off or declines, and opens no connection on a decline', async () => {
  await bo.call('calls.configure', { enabled: false })
  await press(ada.page, 'Voice call')
  await shows(ada, 'This person does not accept calls')
  await bo.call('calls.configure', { enabled: true })
  await press(ada.page, 'Voice call')
  await shows(bo, 'Incoming voice call')
  expect(await axeFindings(bo.page)).toEqual([])
  await press(bo.card, 'Decline')
  await shows(ada, 'Declined')
  expect(await bo.page.evaluate(() => Reflect.get(globalThis, 'connections').length)).toBe(0)
  expect((await statsOf(ada.page)).sending).toEqual([])
})

it('two users with a direct connection can hold a video call, switch microphone and camera off, and send a file', async () => {
  await press(ada.page, 'Video call')
  await press(bo.card, 'Accept')
  for (const user of [ada, bo]) await seesAndHears(user.page)
  await shows(ada, 'Connected directly')

  await press(ada.card, 'Mute microphone')
  await shows(bo, 'Their microphone is muted')
  expect((await statsOf(ada.page)).sending).toEqual(['video'])
  await press(bo.card, 'Camera')
  await ada.page.getByLabel('The other person’s camera').waitFor({ state: 'detached' })
  await expect.poll(async () => (await statsOf(bo.page)).sending).toEqual(['audio'])
  await press(bo.card, 'Camera')
  await seesAndHears(ada.page)
  expect(await axeFindings(ada.page, ['dark'])).toEqual([])
  await press(bo.card, 'Hang up')
  await shows(ada, 'Call ended')

  await sendFile(ada, bo, 9_000_001)
})

it('makes a video call and sends a file through a TURN server (coturn) when relaying is forced', async () => {
  for (const { call } of [ada, bo]) await call('calls.configure', { relayOnly: true })
  await press(bo.page, 'Video call')
  await press(ada.card, 'Accept')
  for (const user of [ada, bo]) {
    await seesAndHears(user.page)
    await shows(user, 'Connected through a server')
    expect((await statsOf(user.page)).candidates).toEqual(['relay'])
  }
  await press(bo.card, 'Hang up')
  await shows(ada, 'Call ended')
  await sendFile(bo, ada, 1_000_000)
})
