/** Pairing's forms. The window is one side, and the test plays the other. `e2e/pairing` has the whole journey. */
import { beforeEach, expect, it } from 'vitest'
import { makeDeviceKeys } from '../../renderer/device/key.ts'
import { awaitConfirmation, claim } from '../../renderer/device/pairing.ts'
import { storeInMemory } from '../../renderer/stored-value.ts'
import { forTest } from '../kit/cleanup.ts'
import { fill, hides, navigate, openApp, press, screen, shows, user } from '../kit/dom/app.ts'
import { axeFindings } from '../kit/dom/axe.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'

let node: SocialNode
beforeEach(async () => {
  node = forTest(await socialNode())
})

const heading = (name: string) => screen.findByRole('heading', { name })
const pairing = async () => (await node.call('pairings.list', {})).items[0]
const secretOf = (link: string) => link.slice('/#pair='.length)

/** A phone asks for access. `outcome` waits for the answer. */
async function phoneAsks(link: string) {
  const deps = { fetch: (target, init) => fetch(node.url + target, init), pending: storeInMemory(), device: storeInMemory() }
  const asked = await claim(deps, { keys: await makeDeviceKeys(crypto), name: 'Pocket', kind: 'phone', secret: secretOf(link) })
  return { outcome: () => awaitConfirmation(deps, asked, () => {}, AbortSignal.timeout(60_000)) }
}

it('explains a malformed or wrong code, and pairs with the right one in any spelling', async () => {
  const { pairing: id, code } = await node.call('pairings.create', {})
  await openApp(node, '/', { secret: null })
  await press('Pair this browser')
  for (const [typed, answer] of [
    ['ABCD', 'Invalid code'],
    ['aaaa aaaa', 'This code or link is invalid'],
    [` ${code.slice(0, 4).toUpperCase()} ${code.slice(4)}`, 'Compare the numbers'],
  ]) {
    await fill(screen.findByLabelText('Pairing code'), typed)
    await press('Request access')
    await shows(answer)
  }
  const { device } = await pairing()
  await shows(device.fingerprint)
  await node.call('pairings.confirm', { pairing: id, fingerprint: device.fingerprint })
  await screen.findByRole('navigation', { name: 'Main navigation' })
})

it('shows “Access denied” on a phone that the user denies', async () => {
  const { pairing: id, link } = await node.call('pairings.create', {})
  await openApp(node, '/', { secret: { pair: secretOf(link) } })
  await press('Request access')
  await heading('Compare the numbers')
  await node.call('pairings.cancel', { pairing: id })
  await heading('Access denied')
  await press('Back')
  await heading('Sign in to VIVIM')
})

it('asks for a code on a second phone that reuses the link', async () => {
  const { link } = await node.call('pairings.create', {})
  await phoneAsks(link)
  await openApp(node, '/', { secret: { pair: secretOf(link) } })
  await press('Request access')
  await shows('This code or link is invalid')
  await screen.findByLabelText('Pairing code')
})

it('shows the pairing’s code, and refuses the phone on “Deny”', async () => {
  await openApp(node, '/settings/devices')
  await press('Pair a device')
  const dialog = await screen.findByRole('dialog')
  await shows(/[A-Z2-7]{4}-[A-Z2-7]{4}/, dialog)
  const { code, link } = await pairing()
  await shows(`${code.slice(0, 4)}-${code.slice(4)}`.toUpperCase(), dialog)
  const phone = await phoneAsks(link)
  await press('Deny', dialog)
  expect(await phone.outcome()).toBe('refused')
})

it('warns of a device that was approved elsewhere until the user acknowledges it, and can rename it', async () => {
  await openApp(node, '/settings/devices')
  const devices = location.pathname
  await navigate('/help')
  const { pairing: id, link } = await node.call('pairings.create', {})
  const phone = await phoneAsks(link)
  await node.call('pairings.confirm', { pairing: id, fingerprint: (await pairing()).device.fingerprint })
  expect(await phone.outcome()).toBe('confirmed')
  const warning = await screen.findByText(/“Pocket” was added to your account\./)
  expect(await axeFindings(warning.parentElement)).toEqual([])
  await press('Got it')
  await hides('was added to your account')

  await openApp(node, devices, { preferences: JSON.parse(localStorage.getItem('preferences')) })
  await press('Rename Pocket')
  await fill(screen.findByLabelText('Device name'), 'Tablet')
  await user.keyboard('{Enter}')
  await screen.findByRole('button', { name: 'Rename Tablet' })
  expect(document.body.textContent).not.toContain('was added to your account')
})
