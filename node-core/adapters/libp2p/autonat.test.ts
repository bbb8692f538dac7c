import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { createLibp2p } from 'libp2p'
import { expect, it, onTestFinished } from 'vitest'

async function peer() {
  const node = await createLibp2p({
    addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
  })
  onTestFinished(() => node.stop())
  return node
}

it('gives a forced dial its own connection while another dial is under way, so that closing a dial-back drops nobody', async () => {
  const [relay, member] = await Promise.all([peer(), peer()])
  const [address] = member.getMultiaddrs()
  const [usual, forced] = await Promise.all([relay.dial(address), relay.dial(address, { force: true })])
  await forced.close()
  expect(usual.status).toBe('open')
})
