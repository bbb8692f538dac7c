import { expect, it, vi } from 'vitest'
import { barePeer, LOOPBACK } from '../../../tests/kit/network/bare-peer.ts'

vi.mock('@chainsafe/libp2p-quic', () => ({
  quic: () => () => {
    throw new Error('The system refused the socket.')
  },
}))

it('starts a libp2p peer on TCP alone, and lists QUIC as missing, when QUIC cannot open a socket', async () => {
  await using peer = await barePeer({ listen: [LOOPBACK, '/ip4/127.0.0.1/udp/0/quic-v1'] })
  expect(peer.missingTransports).toEqual(['QUIC'])
  expect(peer.addresses()).toEqual([expect.stringContaining('/tcp/')])
})
