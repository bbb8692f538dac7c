/** A phone reaches its node by WebTransport through kubo, on a test internet. */
import { expect, it } from 'vitest'
import { launchChromiumAt } from '../kit/browser/chromium.ts'
import { newInternet } from '../kit/network/internet.ts'
import { eventually, kuboOn } from '../kit/network/peers.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { requires } from '../kit/requires.ts'

it('a paired browser reaches the node’s API through a WebTransport relay after the node’s HTTP port changes', async (test) => {
  for (const requirement of ['network', 'nat', 'kubo', 'chromium'] as const) await requires(test, requirement)
  await using stack = new AsyncDisposableStack()
  const internet = stack.use(newInternet())
  const kubo = stack.use(await kuboOn(internet.publicHost(), ['udp/4001/quic-v1/webtransport']))
  // The node listens on TCP only, so the relay is the one address that a browser can dial.
  const host = internet.home().host()
  const node = stack.use(
    await userOn(await newMachine(host), 'ada', ['--p2p-listen', `/ip4/${host.address}/tcp/0`, '--relay', kubo.address]),
  )
  const reserved = () =>
    eventually(async () => `${(await node.call('network.status', {})).addresses}`).toContain('/webtransport/')
  await reserved()
  const origin = /http:\/\/127\.0\.0\.1:\d+/.exec(node.output())?.[0]

  const browser = stack.adopt(await launchChromiumAt(node.machine.folder, host.place), (one) => one.close())
  const page = await (await browser.newContext()).newPage()
  const { link, pairing } = await node.call('pairings.create', {})
  await page.goto(`${origin}${link}`)
  await page.getByRole('button', { name: 'Request access' }).click()
  const fingerprint = (await page.locator('output').textContent()) ?? ''
  const { device } = await node.call('pairings.confirm', { pairing, fingerprint, full: false })
  await page.evaluate(async () => void (await navigator.serviceWorker.ready))
  await page.goto(`${origin}/settings/devices`)
  await page.getByText('Connects directly or through your relay').waitFor()

  // The node comes back on another HTTP port.
  await node.stop()
  await node.start()
  expect(node.output()).not.toContain(`${origin}/`)
  await reserved()
  await page.reload()
  await page.getByText('Peer-to-peer', { exact: true }).waitFor()
  await page.getByText(fingerprint).waitFor()
  await node.call('devices.rename', { device: device.did, name: 'Renamed over QUIC' })
  await page.getByText('Renamed over QUIC').first().waitFor()
})
