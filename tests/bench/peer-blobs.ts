/** A verified blob of `size` MiB, beside an unverified stream on bare js-libp2p. Both are sent from memory. */
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { blobIdOf } from '../../node-core/crypto/blob-id.ts'
import { fetchBlob, serveBlobs } from '../../node-core/network/p2p/blob-stream.ts'
import { barePeer } from '../kit/network/bare-peer.ts'
import { bareLibp2pPair } from './kit/baselines/bare-libp2p.ts'
import { compareRates } from './kit/compare.ts'
import { timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 128, seed: 1, rounds: 5 })
const chunks = Array.from({ length: size * 16 }, () => randomBytes(1 << 16))
const digest = chunks.reduce((hash, chunk) => hash.update(chunk), createHash('sha256')).digest()
const blob = { id: blobIdOf(digest), size: size * 2 ** 20, ticket: '' }

await using sender = await barePeer()
await using receiver = await barePeer()
await serveBlobs(sender, async () => chunks)
await using bare = await bareLibp2pPair()
await bare.sender.handle('/bytes', async (stream) => {
  for (const chunk of chunks) if (!stream.send(chunk)) await once(stream, 'drain')
  await stream.close()
})

async function consume(source: AsyncIterable<{ byteLength: number }>): Promise<void> {
  let received = 0
  for await (const { byteLength } of source) received += byteLength
  if (received !== blob.size) throw new Error(`Received ${received} of ${blob.size} bytes.`)
}
await compareRates(
  { name: 'peer-blobs', size, rounds, unit: 'MiB/s', atLeast: 0.6 },
  {
    ours: () => timed(() => consume(fetchBlob(receiver, blob, [sender.target]))),
    limit: () => timed(async () => consume(await bare.receiver.dialProtocol(bare.sender.peerId, '/bytes'))),
  },
)
