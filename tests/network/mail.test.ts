/** The mail route between whole nodes, through two relays made of Postfix and Dovecot. */
import { expect, it } from 'vitest'
import { exchanged, mailNode, session, soon } from '../kit/mail/nodes.ts'
import { mailRelay, type TestRelay } from '../kit/mail/relay.ts'
import { setUpWith } from '../kit/requires.ts'
import { withMessaging } from '../kit/social/messaging.ts'

let relays: [TestRelay, TestRelay]
setUpWith('mail', async (cleanup) => {
  relays = [cleanup.use(await mailRelay()), cleanup.use(await mailRelay())]
})

it('delivers a message and its receipt between nodes on different relays that never run together', async () => {
  await using bo = withMessaging(await mailNode('bo', [relays[1]]))
  const invite = await bo.invite()
  await bo.stop()
  await using ada = withMessaging(await mailNode('ada', [relays[0]]))
  await ada.resolve(invite)
  await ada.send('hello', bo.did)
  await exchanged(ada, relays)
  expect(await ada.status()).toMatchObject({ pending: 0, onItsWay: 1 })
  await ada.stop()

  await session(bo, relays)
  expect(bo.received).toEqual(['hello'])
  await session(ada, relays, () => soon(ada.status).toMatchObject({ pending: 0, onItsWay: 0, failed: 0 }))
  expect([...ada.errors, ...bo.errors]).toEqual([])
})
