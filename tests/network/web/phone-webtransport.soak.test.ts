/** A phone reaches its node through kubo or a peer relay, on a test internet. Both have their default listeners. */
import { expect, it } from 'vitest'
import { launchChromiumAt } from '../../kit/browser/chromium.ts'
import { newInternet } from '../../kit/network/internet.ts'
import { eventually, kuboOn, relayOn } from '../../kit/network/peers.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { requires } from '../../kit/requires.ts'

const KUBO_DEFAULTS = ['udp/4001/webrtc-direct', 'udp/4001/quic-v1', 'udp/4001/quic-v1/webtransport']

it.for([
  ['kubo', 'webtransport', KUBO_DEFAULTS],
  // A browser tries webrtc-direct first.
  ['kubo without webrtc-direct', 'webtransport', KUBO_DEFAULTS.slice(1)],
  ['a peer relay', 'webrtc-direct', undefined],
] as const)(
  'a paired browser reaches the node’s API through %s after the node’s HTTP port changes',
  async ([, transport, sockets], test) => {
    for (const requirement of ['network', 'nat', 'kubo', 'chromium'] as const) await requires(test, requirement)
    await using stack = new AsyncDisposableStack()
    const internet = stack.use(newInternet())
    const relay = stack.use(await (sockets ? kuboOn(internet.publicHost(), sockets) : relayOn(internet.publicHost())))
    // The node listens on TCP only, so the relay is the one address that a browser can dial.
    const host = internet.home().host()
    const node = stack.use(
      await userOn(await newMachine(host), 'ada', ['--p2p-listen', `/ip4/${host.address}/tcp/0`, '--relay', relay.address]),
    )
    const reserved = () =>
      eventually(async () => `${(await node.call('network.status', {})).addresses}`).toContain(`/${transport}/`)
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
  },
)
