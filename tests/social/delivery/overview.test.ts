/** The evidence behind the Network page's rows and picture. */
import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { expect, it, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { isUnchecked } from '../../../node-core/contract/api/network-check.ts'
import { DAY } from '../../../node-core/contract/durations.ts'
import { newPhrase } from '../../../node-core/crypto/phrase.ts'
import { freePort } from '../../../resources/cluster/service.ts'
import { forTest } from '../../kit/cleanup.ts'
import { soon } from '../../kit/mail/nodes.ts'
import { peerSettings } from '../../kit/nodes/peer-nodes.ts'
import { reverseProxy, WEB_ADDRESS } from '../../kit/nodes/reach-setups.ts'
import { type SocialNode, type SocialOptions, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf, follow } from '../../kit/social/feed.ts'
import { mailboxesFor } from '../../kit/social/mailboxes.ts'

const friendsOf = async (node: SocialNode) => (await node.call('overview.links', {})).friends
const write = (from: SocialNode, to: SocialNode) => from.call('shares.create', { comment: 'Hello', policy: { people: [to.did] } })

async function twoFriends(options: SocialOptions = {}) {
  const [ada, bo] = [forTest(await socialNode({ ...options, handle: 'ada' })), forTest(await socialNode({ handle: 'bo' }))]
  await follow(ada, bo)
  await follow(bo, ada)
  return { ada, bo }
}

it('gives a friend’s name and last path, without a time or an address', async () => {
  const { ada, bo } = await twoFriends()
  expect(await friendsOf(ada)).toEqual([{ id: bo.did, name: 'bo', connected: false, path: 'direct', waiting: null }])
})

it('shows a message as waiting until the friend has it', async () => {
  const { ada, bo } = await twoFriends()
  await bo.stop()
  await write(ada, bo)
  await soon(() => friendsOf(ada)).toMatchObject([{ waiting: 'here' }])
  await bo.start()
  await ada.call('delivery.retry', {})
  await soon(() => friendsOf(ada)).toMatchObject([{ waiting: null }])
})

it('shows a message that is in a friend’s mailbox', async () => {
  const { ada, bo } = await twoFriends()
  mailboxesFor(ada, bo)
  await bo.stop()
  await write(ada, bo)
  await soon(() => friendsOf(ada)).toMatchObject([{ path: 'mail', waiting: 'mailbox' }])
})

it('records no delivery path for a presence update', async () => {
  const { ada, bo } = await twoFriends()
  const circle = await circleOf(ada, 'Bakers', [bo])
  await bo.call('presence.set', { circles: [circle] })
  await settled(ada, bo)
  const sent = vi.spyOn(ada.delivery.paths, 'sent')
  await ada.call('presence.set', { circles: [circle] })
  await soon(() => bo.call('presence.get', { did: ada.did })).toMatchObject({ status: 'available' })
  await settled(ada, bo)
  expect(sent).not.toHaveBeenCalled()
})

it('does not refresh a friend’s profile, even if it is a day old', async () => {
  let ahead = 0
  const { ada, bo } = await twoFriends({ clock: { ...systemClock, now: () => Date.now() + ahead } })
  const request = vi.spyOn(ada.delivery, 'request')
  ahead = 2 * DAY
  await ada.call('overview.get', {})
  await friendsOf(ada)
  ahead = 0
  // A refresh would begin within 256 ms.
  await setTimeout(400)
  expect(request.mock.calls.filter(([, , { type }]) => type.startsWith('people.'))).toEqual([])
  ahead = 2 * DAY
  await ada.call('people.get', { person: bo.did })
  await soon(() => request.mock.calls.some(([, , { type }]) => type.startsWith('people.'))).toBe(true)
})

it('shows a peer connection only while it is open', async () => {
  const ada = forTest(await socialNode({ handle: 'ada', settings: peerSettings }))
  const bo = forTest(await socialNode({ handle: 'bo', settings: peerSettings }))
  await ada.call('people.follow', { who: await bo.invite() })
  await settled(ada, bo)
  expect(await friendsOf(ada)).toMatchObject([{ connected: true, path: 'direct' }])
  await bo.stop()
  await soon(() => friendsOf(ada)).toMatchObject([{ connected: false, path: 'direct' }])
})

it('confirms a configured web address by a delivery that arrives there', async () => {
  const cleanup = forTest(new AsyncDisposableStack())
  const port = await freePort()
  const outbound = await reverseProxy(cleanup, port)
  const ada = cleanup.use(await socialNode({ handle: 'ada', settings: { port, publicUrl: WEB_ADDRESS } }))
  const headline = async () => (await ada.call('overview.get', {})).headline
  expect(await headline()).toBe('unchecked')
  await cleanup.use(await socialNode({ handle: 'bo', outbound })).call('people.follow', { who: 'ada@good.example' })
  await soon(headline).toBe('web')
})

/** A server whose public name leads to loopback, which its address guard refuses. */
async function serverWithPrivateName() {
  const settings = { publicUrl: WEB_ADDRESS, allowLoopbackPeers: false }
  const outbound = { names: { addressesOf: async () => ['127.0.0.1'] } }
  return { ada: forTest(await socialNode({ handle: 'ada', settings, outbound })), host: new URL(WEB_ADDRESS).host }
}

it('leaves a web address unchecked if it leads to a private address from here', async () => {
  const { ada } = await serverWithPrivateName()
  expect((await ada.call('network.check', {})).checks.filter(isUnchecked)).toMatchObject([{ route: 'web' }])
  expect((await ada.call('overview.get', {})).headline).not.toBe('address-down')
})

it('finds a user of the same server although the server cannot reach its own address', async () => {
  const { ada, host } = await serverWithPrivateName()
  const { code } = await ada.call('hosting.create-invite', {})
  const bo = ada.client((await ada.call('hosting.sign-up', { code, phrase: newPhrase(randomBytes) })).did)
  await bo.call('profile.set', { handle: 'bo' })
  expect(await bo.call('people.lookup', { who: `@ada@${host}` })).toMatchObject({ id: ada.did, handle: `ada@${host}` })
  await expect(bo.call('people.lookup', { who: `adda@${host}` })).rejects.toMatchObject({ code: 'not-found' })
})
