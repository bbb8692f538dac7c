/** A laptop's settings while it has a home server. */
import { randomBytes } from 'node:crypto'
import { entropyToMnemonic } from '@scure/bip39'
import { wordlist } from '@scure/bip39/wordlists/english.js'
import { expect, it } from 'vitest'
import { freePort } from '../../resources/cluster/service.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { loaded, openApp, openSetting, screen, user } from '../kit/dom/app.ts'
import { mailNode, soon } from '../kit/mail/nodes.ts'
import { mailRelay } from '../kit/mail/relay.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requires } from '../kit/requires.ts'

const device = { name: 'NAS', kind: 'server' } as const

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

it('says that a computer which dials this one has the whole library', async (test) => {
  await requires(test, 'mail')
  const relay = forTest(await mailRelay())
  const laptop = forTest(await mailNode('ada', [relay]))
  forTest(await mailNode('ada', [relay], { prepare: pairedWith(laptop, device) }))
  await laptop.call('library.capture', { text: 'Written on the laptop' })
  await soon(async () => (await laptop.call('computers.list', {})).items).toMatchObject([{ lacks: 0, upToDate: true }])
  await openApp(laptop, '/settings/devices')
  await screen.findByText('Synced: both computers have everything')
})

it('says that a sixth account gets no mailbox before it is added', async () => {
  const port = await freePort()
  const laptop = forTest(await socialNode({ handle: 'ada' }))
  const settings = { homeServer: `127.0.0.1:${port}`, host: '127.0.0.1', port, homeServerBackups: testFolder() }
  const server = forTest(await socialNode({ settings, prepare: pairedWith(laptop, device) }))
  const listed = async () => (await laptop.call('servers.list', {})).items[0]
  await soon(listed).toBeDefined()
  async function add(name: string) {
    const { link } = await laptop.call('servers.add-person', { device: (await listed()).id })
    const phrase = entropyToMnemonic(randomBytes(32), wordlist)
    await server.call('hosting.sign-up', { code: link.replace(/.*#join=/, ''), phrase, name })
    await soon(async () => (await listed()).people).toContainEqual(expect.objectContaining({ name }))
  }
  for (const name of ['Cy', 'Di', 'Ed']) await add(name)
  await openApp(laptop, '/settings/devices')
  await user.click(await screen.findByRole('button', { name: 'Add a person' }))
  await screen.findByRole('button', { name: 'Show the QR code' })
  const warning = /Only the first 5 accounts/
  expect(screen.queryByText(warning)).toBeNull()
  await add('Flo')
  await screen.findByText(warning)
})
