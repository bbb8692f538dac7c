/** From a share dialog without a web address to a link that opens on another network, and a phone that replies through it. */
import { expect, it } from 'vitest'
import { axeFindings } from '../../kit/browser/axe.ts'
import { chooseLink, press } from '../../kit/browser/social-browser.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { hostedTunnels, TAILSCALE_ADDRESS } from '../../kit/network/hosted-tunnels.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { eventually } from '../../kit/network/peers.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { requires, requiresPrograms } from '../../kit/requires.ts'

it('a user without a web address gets one from the share dialog, and their link and phone work from another network', {
  timeout: 300_000,
}, async (test) => {
  for (const requirement of ['network', 'nat', 'chromium'] as const) await requires(test, requirement)
  requiresPrograms(test, 'pebble', 'dnsmasq', 'caddy', 'curl', 'openssl', 'ssh', 'sshd')
  await using internet = newInternet()
  await using tunnels = await hostedTunnels(internet, testFolder())
  const laptop = internet.home().host()
  await using alice = await userOn(await newMachine(tunnels.equipped(laptop)), 'alice', [])
  await using own = await tunnels.web.browserOn(laptop)
  await using outside = await tunnels.web.browserOn(internet.publicHost())
  const page = await (await own.newContext({ locale: 'en' })).newPage()
  await page.goto(alice.origin + (await alice.call('links.create', {})).link)
  await page.getByRole('link', { name: 'Feed' }).click()
  await press(page, 'New post')
  await page.getByLabel('Your post').fill('Packing list')
  await chooseLink(page.getByRole('dialog'))
  await press(page, 'Find a link host')
  // No link host answers here, so the alternatives are shown.
  await press(page, 'Get a web address')

  const flow = page.getByRole('dialog', { name: 'Get a web address' })
  await flow.getByRole('link', { name: 'Download Tailscale' }).waitFor()
  expect(await axeFindings(page)).toEqual([])
  await tunnels.install('tailscale')
  await press(flow, 'Continue')
  await press(flow, 'Sign in to Tailscale')
  await flow.getByRole('link', { name: 'Open Tailscale’s sign-in page' }).click()
  await flow.getByRole('link', { name: 'Allow Funnel' }).click()
  await flow.getByText('Your web address works.').waitFor()
  await press(flow, 'Done')

  await press(page.getByRole('dialog'), 'Copy link')
  await page.getByRole('heading', { name: 'Your link is ready' }).waitFor()
  await page.getByText('It opens only while VIVIM is running').waitFor()
  const link = await page.getByRole('textbox', { name: 'Link' }).inputValue()
  await press(page, 'Done')
  await eventually(() => page.evaluate(() => document.activeElement?.textContent)).toBe('New post')
  const phone = await (await outside.newContext({ locale: 'en', viewport: { width: 390, height: 844 } })).newPage()
  await phone.goto(link)
  await phone.getByText('Packing list').waitFor()

  await page.goto(`${alice.origin}/settings/devices`)
  await press(page, 'Pair a device')
  await page.getByRole('dialog').getByText(TAILSCALE_ADDRESS).waitFor()
  await phone.goto(TAILSCALE_ADDRESS + (await alice.call('pairings.list', {})).items[0]?.link)
  await phone.getByLabel('Device name').fill('Phone')
  await press(phone, 'Request access')
  await page.getByRole('button', { name: /match/ }).last().click()
  await phone.getByRole('navigation', { name: 'Main navigation' }).waitFor()
  const id = new URL(link).pathname.slice('/s/'.length)
  await phone.goto(`${TAILSCALE_ADDRESS}/post/${id}`)
  await phone.getByRole('textbox', { name: 'Reply' }).fill('Add socks')
  await press(phone, 'Send')
  await eventually(() => alice.call('feed.thread', { id })).toMatchObject({ replies: [{ text: 'Add socks' }] })
})
