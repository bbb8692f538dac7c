/** Signed 1 KiB messages on an encrypted topic, beside signed plain messages on bare js-libp2p. */
import { randomBytes } from 'node:crypto'
import { EventEmitter, once } from 'node:events'
import { setTimeout } from 'node:timers/promises'
import { joinTopic } from '../../node-core/network/p2p/topic.ts'
import { barePeer } from '../kit/network/bare-peer.ts'
import { bareLibp2pPair } from './kit/baselines/bare-libp2p.ts'
import { compareRates } from './kit/compare.ts'
import { timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const IN_FLIGHT = 200
const MESH_FORMATION_MS = 3000
const { size, rounds } = readOptions({ size: 5000, seed: 1, rounds: 5 })
const [message, secret] = [randomBytes(1024), randomBytes(32)]
const events = new EventEmitter()
let outstanding = 0
const arrived = (): void => void (--outstanding === 0 && events.emit('drained'))

await using sender = await barePeer()
await using receiver = await barePeer()
await receiver.connect(sender.target)
joinTopic(receiver, secret, randomBytes, arrived)
const topic = joinTopic(sender, secret, randomBytes, () => {})
await using bare = await bareLibp2pPair()
for (const { services } of [bare.sender, bare.receiver]) services.pubsub.subscribe('topic')
bare.receiver.services.pubsub.addEventListener('message', arrived)
await setTimeout(MESH_FORMATION_MS)

const run = (publish: () => Promise<unknown>) => () =>
  timed(async () => {
    for (let sent = 0; sent < size; sent += IN_FLIGHT) {
      outstanding = Math.min(IN_FLIGHT, size - sent)
      await Promise.all([
        once(events, 'drained', { signal: AbortSignal.timeout(60_000) }),
        ...Array.from({ length: outstanding }, publish),
      ])
    }
  })
await compareRates(
  { name: 'peer-gossip', size, rounds, unit: 'messages/s', atLeast: 0.8 },
  { ours: run(() => topic.publish(message)), limit: run(() => bare.sender.services.pubsub.publish('topic', message)) },
)
