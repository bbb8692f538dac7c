/** The browser's libp2p link against the built node, over TCP. `e2e/phone-transports` runs it in a browser, over WebRTC. */
import { expect, it, vi } from 'vitest'
import { fetchRequestKey } from '../../renderer/connection/encrypted-fetch.ts'
import { dialNode } from '../../renderer/connection/libp2p-link.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { signIn } from '../kit/nodes/plain-http.ts'

vi.mock('@libp2p/webrtc', async () => ({ webRTCDirect: (await import('@libp2p/tcp')).tcp }))

it('answers more requests than the node allows open streams, whether their responses are read or cancelled', async () => {
  await using machine = await newMachine()
  const node = await machine.serve(['--p2p-listen', '/ip4/127.0.0.1/tcp/0'])
  const http = await signIn(node.link)
  const addresses = async () => (await http.json('network.status')).addresses
  await expect.poll(addresses).not.toEqual([])
  const { instance } = await fetchRequestKey((path) => fetch(`${node.origin}${path}`))
  const link = await dialNode(instance, await addresses())
  const init = { headers: { authorization: `Bearer ${http.token}` }, signal: AbortSignal.timeout(60_000) }
  const ask = () => link.fetch('/api/v1/devices', init)

  for (let count = 0; count < 40; count++) await (await ask()).body?.cancel()
  const answers = await Promise.all(Array.from({ length: 40 }, async () => await (await ask()).json()))
  expect(answers.map(({ items }) => items?.length)).toEqual(Array(40).fill(1))
})
