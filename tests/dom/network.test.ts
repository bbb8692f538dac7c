/** What the top of the Network page says about how friends reach the user. */
import { expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { fill, loaded, openApp, press, screen, shows, user, within } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { loopbackRelay } from '../kit/nodes/peer-nodes.ts'
import { reachSetups, WEB_ADDRESS } from '../kit/nodes/reach-setups.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'

const top = () => screen.getByRole('region', { name: 'Your node' })
const row = (name: string) => within(top()).getByRole('listitem', { name })
const states = () =>
  ['Server', 'Peer-to-peer', 'Mailboxes', 'Fediverse'].map((name) => row(name).querySelector('h3 + *').textContent)
const pictured = (name: string) =>
  within(screen.getByRole('list', { name }))
    .getAllByRole('listitem')
    .map(({ textContent }) => textContent.trim())

async function open(setup: keyof typeof reachSetups, headline: string) {
  const node = await reachSetups[setup](forTest(new AsyncDisposableStack()))
  await openApp(node, '/settings/network')
  await screen.findByRole('heading', { name: headline })
  await screen.findByRole('list', { name: 'Friends' })
  return node
}

it('says that a node which was never connected is on this computer only', async () => {
  await open('offline', 'VIVIM runs on this computer only')
  await shows('Friends on other computers can’t reach you yet.', top())
  expect(states()).toEqual(['This computer only', 'Off', 'Off', 'Off'])
  await within(top()).findByRole('button', { name: 'Connect over the internet' })
  expect(await axeFindings(top())).toEqual([])
})

it('says that friends reach a node with only mailboxes by mail', async (test) => {
  await requires(test, 'mail')
  const node = await open('mail', 'Friends reach you by mail')
  await shows('While VIVIM is closed, their messages wait in your mailboxes.', top())
  expect(states().slice(0, 3)).toEqual(['This computer only', 'Off', 'Working'])
  await shows((await node.call('mail.status', {})).relays[0].address, row('Mailboxes'))
  await shows('Bo Last sent by mail Waiting to be collected', screen.getByRole('list', { name: 'Friends' }))
})

it('says that friends reach a node with a tunnel at its web address', async () => {
  const node = await open('tunnel', 'Friends reach you at your web address')
  await shows('Without a working mailbox, their messages arrive only while VIVIM is running.', top())
  expect(states()).toEqual(['On the web', 'Off', 'Off', 'On the web'])
  await shows(WEB_ADDRESS, row('Server'))
  await press('Copy the address: Fediverse')
  expect(await navigator.clipboard.readText()).toBe('@ada@good.example')

  await node.call('tunnel.down', {})
  await screen.findByRole('heading', { name: 'VIVIM runs on this computer only' })
})

it('says on a laptop that friends reach its home server', async (test) => {
  await requires(test, 'mail')
  await open('homeServer', 'Friends reach you through “NAS”')
  await shows('They write to your mailboxes, and “NAS” collects from there.', top())
  expect(states().slice(0, 3)).toEqual(['On “NAS”', 'Off', 'Working'])
  expect([pictured('Your other devices'), pictured('Friends')]).toEqual([['NAS Connected directly'], ['BBo Through “NAS”']])
})

it('says that friends cannot reach a node whose relay is down', async () => {
  await open('relayDown', 'Friends can’t reach you: your relay isn’t answering')
  expect(states()).toEqual(['This computer only', 'Relay not answering', 'Off', 'Off'])
  await shows('Waiting to be sent', screen.getByRole('list', { name: 'Friends' }))
  expect(await axeFindings(top())).toEqual([])
})

it('fills only the button that adds another route while the relay is down', async () => {
  await open('relayDown', 'Friends can’t reach you: your relay isn’t answering')
  await shows('That adds ways to reach you that don’t need your relay.', top())
  await loaded()
  const filled = within(screen.getByRole('main'))
    .getAllByRole('button')
    .filter(({ className }) => className.includes('primary'))
  expect(filled.map(({ textContent }) => textContent)).toEqual(['Connect over the internet'])
})

it('stops saying that friends reach a node which no longer responds', async () => {
  const node = await open('tunnel', 'Friends reach you at your web address')
  await node.stop()
  await screen.findByRole('heading', { name: 'VIVIM is not responding. This is its last known status.' })
  expect(top().textContent).not.toContain('Friends reach you')
})

it('drops the result of a failed check once the row works again', async () => {
  const node = await open('relayDown', 'Friends can’t reach you: your relay isn’t answering')
  await press('Check now', row('Peer-to-peer'))
  await within(row('Peer-to-peer')).findByText(/^\/ip4\//)
  await node.call('network.configure', { relays: [forTest(await loopbackRelay()).address] })
  await screen.findByRole('heading', { name: 'Friends reach you through a relay' })
  expect(within(row('Peer-to-peer')).queryByText(/^\/ip4\//)).toBeNull()
})

it('says what a relay sees before it turns mailboxes on', async () => {
  const settings = { publicUrl: WEB_ADDRESS, defaultMailRelays: ['192.0.2.1'] }
  const node = forTest(await socialNode({ handle: 'ada', settings }))
  await openApp(node, '/settings/network')
  await press('Turn on', row('Mailboxes'))
  await shows('Who runs the relays?', await screen.findByRole('dialog'))
  expect((await node.call('mail.status', {})).enabled).toBe(false)
  await press('Turn on mailboxes')
  expect((await node.call('mail.status', {})).enabled).toBe(true)
})

it('shows a configured address as down once its check has failed', async () => {
  await openApp(forTest(await socialNode({ handle: 'ada', settings: { publicUrl: WEB_ADDRESS } })), '/settings/network')
  await screen.findByRole('heading', { name: 'Friends are sent to your web address, which isn’t checked yet' })
  await press('Check now', row('Server'))
  await screen.findByRole('heading', { name: 'Friends can’t reach you: your web address isn’t answering' })
})

it('leads from Ctrl K to the Network page for “Fediverse”, “server” and “peer”', async () => {
  const node = forTest(await socialNode({ handle: 'ada' }))
  for (const typed of ['Fediverse', 'server', 'peer']) {
    await openApp(node, '/notes')
    await user.keyboard('{Control>}k{/Control}')
    await fill(screen.findByRole('combobox', { name: 'Search or type a command' }), typed)
    await user.click(await screen.findByRole('option', { name: new RegExp(`^${typed}.*Go to$`, 'i') }))
    await screen.findByRole('region', { name: 'Your node' })
  }
})

it.each([
  [{ publicUrl: WEB_ADDRESS }, '@ada@good.example', true],
  [{ allowLoopbackPeers: false }, '@ada', false],
])('shows the own address on the profile, with the settings %o', async (settings, address, mayCopy) => {
  await openApp(forTest(await socialNode({ handle: 'ada', settings })), '/profile')
  await within(screen.getByRole('main')).findByText(address)
  await loaded()
  expect(screen.queryByRole('button', { name: 'Copy your address' }) !== null).toBe(mayCopy)
})

it('says on the welcome page that VIVIM is the user’s own server', async () => {
  await openApp(forTest(await socialNode()), '/welcome')
  await shows('VIVIM is your own server')
})
