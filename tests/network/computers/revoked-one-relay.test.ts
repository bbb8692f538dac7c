import { it } from 'vitest'
import { forTest } from '../../kit/cleanup.ts'
import { mailNode, soon } from '../../kit/mail/nodes.ts'
import { mailRelay } from '../../kit/mail/relay.ts'
import { pairedWith } from '../../kit/nodes/restores.ts'
import { requires } from '../../kit/requires.ts'

it('replaces its only mailbox and can pair a computer after it revokes one that is off', async (test) => {
  await requires(test, 'mail')
  const relay = forTest(await mailRelay())
  const desktop = forTest(await mailNode('ada', [relay]))
  const laptop = forTest(await mailNode('ada', [relay], { prepare: pairedWith(desktop, { name: 'laptop', kind: 'desktop' }) }))
  const { device } = laptop.node.context.accountOf(laptop.did)
  await soon(async () => (await desktop.call('computers.list', {})).items).toHaveLength(1)
  await laptop.stop()
  await desktop.call('devices.revoke', { device })
  await soon(() => desktop.call('mail.status', {})).toMatchObject({
    state: 'ready',
    relays: [{ retired: true }, { state: 'connected' }],
  })
  await soon(async () => (await desktop.call('pairings.create', {})).computerLink).toBeTruthy()
})
