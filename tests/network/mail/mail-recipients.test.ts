/** Relays that limit or refuse a mail's recipients, or that cannot be verified. */
import { randomBytes } from 'node:crypto'
import { expect, it } from 'vitest'
import { after, systemClock } from '../../../node-core/adapters/clock.ts'
import { createMailNetwork } from '../../../node-core/adapters/mail/mail-network.ts'
import { createScheduler } from '../../../node-core/base/scheduler.ts'
import { x25519Of } from '../../../node-core/crypto/x25519.ts'
import { createLink } from '../../../node-core/network/mail/link.ts'
import type { Notebook } from '../../../node-core/network/mail/state.ts'
import { createUploader } from '../../../node-core/network/mail/uploader.ts'
import { forTest } from '../../kit/cleanup.ts'
import { mailMachine, mailNode, relaysOnly, soon } from '../../kit/mail/nodes.ts'
import { mailAuthority, mailRelay, type TestRelay } from '../../kit/mail/relay.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { requires, setUpWith } from '../../kit/requires.ts'
import { withMessaging } from '../../kit/social/messaging.ts'

setUpWith('mail', async () => {})

/** Returns a function that mails `count` addresses, and gives the number of recipients of each mail that the relay took. */
async function uploaderOn(relay: TestRelay) {
  const route = async () => ({ dial: relaysOnly, addresses: [relay.ip], proxied: false })
  const network = createMailNetwork({ route, authorities: (await mailAuthority()).pem })
  const notebook: Notebook = {
    notes: { avoided: {}, failingSince: {}, bounces: [], usage: { day: 0, mails: 0, bytes: 0 } },
    changed() {},
  }
  const tasks = createScheduler({ clock: systemClock, after, failed: () => () => {} })
  forTest({ [Symbol.asyncDispose]: tasks.stop })
  const [context, deps] = [{ clock: systemClock }, { network, notebook, tasks }]
  const mailbox = { host: relay.ip, address: `abcdefghi@[${relay.ip}]`, password: 'long enough', accountKey: '', retired: null }
  const link = createLink(context, mailbox, { ...deps, onMail() {}, onChange() {} })
  await soon(link.inbox).toBeDefined()
  const { upload } = createUploader(context, { ...deps, links: () => [link], dailyBytes: 1e9, async onRefused() {} })
  relay.rules.forward = () => []
  return async (count: number): Promise<number[]> => {
    const addresses = Array.from({ length: count }, (_, n) => `to${n}@[${relay.ip}]`)
    await upload(
      [{ key: x25519Of(randomBytes(32)).publicKey, addresses }],
      [{ kind: 'parcel', bytes: randomBytes(9) }],
      tasks.signal,
    )
    return relay.submitted.splice(0).map(({ to }) => to.length)
  }
}

it('keeps to the relay’s limit of recipients or else to 50, and sends again to only those who got a 452', async () => {
  const relay = forTest(await mailRelay())
  relay.rules.rate.burst = 100
  expect(await (await uploaderOn(relay))(100)).toEqual([100])
  relay.rules.maxRecipients = undefined
  expect(await (await uploaderOn(relay))(60)).toEqual([50, 10])
  relay.rules.maxRecipients = '4'
  const send = await uploaderOn(relay)
  expect(await send(6)).toEqual([4, 2])
  relay.rules.recipient = (_, { to }) => (to.length >= 3 ? '452 4.5.3 Too many recipients' : undefined)
  expect(await send(4)).toEqual([3, 1])
  let refusals = 2
  relay.rules.recipient = (to) => (to.startsWith('to1@') && refusals-- > 0 ? '452 4.2.2 Mailbox full' : undefined)
  expect(await send(3)).toEqual([2])
  await soon(() => relay.submitted.map(({ to }) => to)).toEqual([[`to1@[${relay.ip}]`]])
})

it('lists an address that got a 550, and keeps a message that no address took without blaming the relay', async () => {
  const [relay, other] = [forTest(await mailRelay()), forTest(await mailRelay())]
  const ada = withMessaging(forTest(await mailNode('ada', [relay])))
  const bo = withMessaging(forTest(await mailNode('bo', [relay, other])))
  await ada.resolve(await bo.invite())
  relay.rules.recipient = () => '452 4.2.2 Mailbox full'
  await ada.send('one', bo.did)
  await soon(ada.status).toMatchObject({ onItsWay: 0, items: [{ error: 'peer-unreachable' }] })
  expect(await ada.call('mail.status', {})).toMatchObject({ relays: [{ problem: null }], bounces: [] })
  relay.rules.recipient = (to) => (other.accounts.has(to) ? '550 5.1.1 No such user' : undefined)
  await soon(() => bo.received).toEqual(['one'])
  await soon(() => ada.call('mail.status', {})).toMatchObject({ bounces: [{ person: bo.did, status: '5.1.1' }] })
})

it('says in “vivim connect” that a relay given by IP address has a self-signed certificate', async (test) => {
  await requires(test, 'network')
  await using internet = newInternet()
  await using relay = await mailRelay({ host: internet.publicHost(), selfSigned: true })
  await using ada = await userOn(await mailMachine([relay], internet.publicHost()), 'ada')
  const { stdout } = await ada.machine.done(['connect', '--no-ipfs', '--no-stun', '--no-port-mapping', '--mail-relay', relay.ip])
  expect(stdout).toContain(`${relay.ip} cannot be used, because its certificate is self-signed.`)
  expect(relay.accounts.size).toBe(0)
})
