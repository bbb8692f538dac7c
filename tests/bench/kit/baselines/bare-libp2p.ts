/** Two js-libp2p nodes with default settings: the baseline of `peer-blobs`. */
import { identify } from '@libp2p/identify'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { yamux } from '@libp2p/yamux'
import { createLibp2p } from 'libp2p'
import { LOOPBACK } from '../../../kit/network/bare-peer.ts'

const createBare = () =>
  createLibp2p({
    addresses: { listen: [LOOPBACK] },
    transports: [tcp()],
    connectionEncrypters: [noise()],
    streamMuxers: [yamux()],
    services: { identify: identify() },
  })

export async function bareLibp2pPair() {
  const [sender, receiver] = [await createBare(), await createBare()]
  await receiver.dial(sender.getMultiaddrs())
  return { sender, receiver, [Symbol.asyncDispose]: async () => void (await Promise.all([sender.stop(), receiver.stop()])) }
}
