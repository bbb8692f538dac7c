/** Revoking a laptop in the settings, and deciding about its last changes. */
import { expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { fill, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { playDesktopApp } from '../kit/dom/desktop.ts'
import { soon } from '../kit/mail/nodes.ts'
import { relayEvents } from '../kit/nodes/relay-events.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

/** The desktop has the root key. The two do not sync. */
async function twoComputers() {
  const desktop = forTest(await socialNode({ handle: 'ada' }))
  const laptop = forTest(await socialNode({ prepare: pairedWith(desktop, { name: 'laptop', kind: 'desktop' }) }))
  for (const { id } of (await laptop.call('nodes.list', {})).items) await laptop.call('nodes.remove', { node: id })
  return { desktop, laptop }
}

async function openDevicesInDesktopApp(node: SocialNode) {
  const { bridge } = playDesktopApp({})
  const call = async (name: string, input: { phrase: string }) =>
    name === 'phrase.keep-root'
      ? { value: void (await node.call('account.set-root', { cold: false, ...input })) }
      : bridge.call(name, input)
  await openApp(node, '/settings/devices', { bridge: { ...bridge, call } })
}

it('keeps the changes before the first one that the user unticks', async () => {
  const { desktop, laptop } = await twoComputers()
  await laptop.call('library.capture', { text: 'Mine.', title: 'Mine' })
  await laptop.call('profile.set', { bio: 'By the thief' })

  await openApp(desktop, '/settings/devices')
  await press(/^Revoke.*laptop/)
  await press('Revoke', await screen.findByRole('alertdialog'))
  await shows(/none of its changes wait/)
  await relayEvents(laptop, desktop)
  await user.click(await screen.findByRole('checkbox', { name: /Changed your profile/ }))
  await press('Keep 1, discard the rest')
  await soon(async () => (await desktop.call('conversations.list', {})).items).toMatchObject([{ title: 'Mine' }])
  expect((await desktop.call('profile.get', {})).profile?.bio).toBe('')
  expect((await desktop.call('devices.changes', {})).items).toEqual([])
})

it('asks about the changes of a computer that is revoked after a restore', async () => {
  const { desktop, laptop } = await twoComputers()
  await laptop.call('profile.set', { bio: 'Later' })
  await openApp(desktop, '/restore/finish')
  await press(/^Revoke.*laptop/)
  await press('Revoke', await screen.findByRole('alertdialog'))
  await shows(/none of its changes wait/)
  await relayEvents(laptop, desktop)
  await press('Keep all')
  await soon(async () => (await desktop.call('profile.get', {})).profile?.bio).toBe('Later')
})

it('shows a browser the command that revokes the first computer', async () => {
  const { desktop, laptop } = await twoComputers()
  await openApp(laptop, '/settings/devices')
  await press(/^Revoke.*test node/)
  await press('Revoke', await screen.findByRole('alertdialog'))
  await shows(new RegExp(`vivim device revoke ${(await desktop.call('account.get', {})).device.did}`))
})

it('asks for the recovery phrase in the desktop app, and then revokes the first computer', async () => {
  const { desktop, laptop } = await twoComputers()
  await openDevicesInDesktopApp(laptop)
  await press(/^Revoke.*test node/)
  await press('Revoke', await screen.findByRole('alertdialog'))
  await fill(screen.findByRole('textbox', { name: 'Your recovery phrase' }), (await desktop.call('account.phrase', {})).phrase)
  await press('Revoke', screen.getByRole('dialog'))
  await shows(/none of its changes wait/)
  expect((await laptop.call('devices.list', {})).items).toContainEqual(
    expect.objectContaining({ name: 'test node', state: 'revoked' }),
  )
})

it('asks for the recovery phrase before it authorizes a computer that a revoked one added', async () => {
  const { desktop, laptop } = await twoComputers()
  const third = forTest(await socialNode({ prepare: pairedWith(desktop, { name: 'third', kind: 'desktop' }) }))
  for (const { id } of (await third.call('nodes.list', {})).items) await third.call('nodes.remove', { node: id })
  const { phrase } = await desktop.call('account.phrase', {})
  await laptop.call('account.revoke-device', { device: (await desktop.call('account.get', {})).device.did, phrase })
  await relayEvents(third, laptop)

  await openDevicesInDesktopApp(laptop)
  await press(/^Authorize.*third/)
  await fill(screen.findByRole('textbox', { name: 'Your recovery phrase' }), phrase)
  await press('Authorize', screen.getByRole('dialog'))
  await soon(async () => (await laptop.call('devices.list', {})).items).toContainEqual(
    expect.objectContaining({ name: 'third', state: 'active' }),
  )
})
