/** A laptop's settings while it has a home server. */
import { expect, it } from 'vitest'
import { freePort } from '../../resources/cluster/service.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { loaded, openApp, openSetting, press, screen, user } from '../kit/dom/app.ts'
import { mailNode, soon } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import { backUp, pairedWith } from '../kit/nodes/restores.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'

const device = { name: 'NAS', kind: 'server' } as const

it('warns before revoking until a restored laptop has synced with the server', async () => {
  const laptop = forTest(await socialNode())
  const port = await freePort()
  const settings = { homeServer: `127.0.0.1:${port}`, host: '127.0.0.1', port, homeServerBackups: testFolder() }
  const server = forTest(await socialNode({ settings, prepare: pairedWith(laptop, device) }))
  const nodes = async () => (await laptop.call('nodes.list', {})).items
  await soon(nodes).toMatchObject([{ state: 'live' }])
  await server.stop()
  await forTest(await backUp(laptop)).restore()
  async function revokeDialog(): Promise<string> {
    await openApp(laptop, '/settings/devices')
    await press(/^Revoke.*test node/)
    await screen.findByRole('button', { name: 'Cancel' })
    return document.body.textContent
  }
  expect(await revokeDialog()).toContain('has not synced with your home server')
  await server.start()
  laptop.node.syncNow()
  await soon(nodes).toMatchObject([{ lastSynced: expect.any(Number) }])
  expect(await revokeDialog()).not.toContain('has not synced with your home server')
})

it('clears and sets the preferred home with its checkbox', async (test) => {
  await requires(test, 'mail')
  const relay = forTest(await mailRelay())
  const laptop = forTest(await mailNode('ada', [relay]))
  const server = forTest(await mailNode('ada', [relay], { prepare: pairedWith(laptop, device) }))
  const preferred = async () => (await laptop.call('computers.home', {})).preferred
  await server.call('computers.prefer', {})
  await soon(preferred).toMatchObject({ name: 'NAS' })
  await soon(async () => (await laptop.call('computers.list', {})).items).toHaveLength(1)
  const [there, here] = ['Use “NAS” whenever it is on', 'Use this computer whenever it is on']
  await openSetting(laptop, there)
  await user.click(await screen.findByRole('checkbox', { name: there, checked: true }))
  await soon(preferred).toBeNull()
  await user.click(await screen.findByRole('checkbox', { name: here, checked: false }))
  await soon(preferred).toMatchObject({ here: true })
  await loaded()
  await screen.findByRole('checkbox', { name: here, checked: true })
})
