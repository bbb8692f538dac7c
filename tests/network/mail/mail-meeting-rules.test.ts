/** Whose offers to connect are answered by mail. On loopback there is no WebRTC, so the signals carry only contact cards. */
import { it } from 'vitest'
import { meetingAnswer, meetingOffer } from '../../../node-core/network/mail/meeting.ts'
import { exchanged, mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { LOOPBACK } from '../../kit/network/bare-peer.ts'
import { loopbackOnly } from '../../kit/nodes/social-node.ts'
import { setUpWith } from '../../kit/requires.ts'

let relays: [TestRelay]
setUpWith('mail', async (cleanup) => {
  relays = [cleanup.use(await mailRelay())]
})

it('answers a contact’s fresh offer, but not a stranger’s and not an old one', async () => {
  let behind = 0
  const clock = { now: () => Date.now() - behind, monotonic: () => performance.now() }
  // Signals always go by mail. Ada's other requests use HTTP, because each would otherwise wait for a DHT timeout.
  await using ada = await mailNode('ada', relays, { settings: { p2pListen: [LOOPBACK] }, outbound: { dial: loopbackOnly } })
  await using bo = await mailNode('bo', relays, { clock })
  await bo.delivery.resolve(bo.did, await ada.invite())
  const answered: string[] = []
  bo.delivery.on(meetingAnswer, ({ body }) => void answered.push(body.id))
  async function offer(id: string) {
    await bo.delivery.sendOnce(bo.did, ada.did, meetingOffer, { id })
    for (const node of [bo, ada, bo]) await exchanged(node, relays)
  }

  await offer('from a stranger')
  await ada.call('people.follow', { who: bo.did })
  behind = 4 * 60_000
  await offer('old')
  behind = 0
  await offer('fresh')
  await soon(() => answered).toEqual(['fresh'])
})
