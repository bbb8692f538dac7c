/** Removes one member of a large circle, until every other member's new key is encrypted, signed and handed to a transport. */
import { hpkeSeal } from '../../node-core/crypto/hpke.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { stranger } from '../kit/social/strangers.ts'
import { median, printFigures } from './kit/figures.ts'
import { circleWith } from './kit/large-circle.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 1.5
const WARM_UP = 2
const { size, rounds } = readOptions({ size: 500, seed: 1, rounds: 5 })
await using node = await socialNode({ handle: 'owner' })
let sent = (): void => {}
node.delivery.addTransport({ name: 'counter', reaches: () => true, send: async () => void sent() })
const contacts = await Promise.all(
  Array.from({ length: size + rounds + WARM_UP }, () => node.delivery.learn(node.did, stranger().card.bytes)),
)
const circle = await circleWith(node, 'Large', contacts)

const rotations: number[] = []
const bare: number[] = []
while (contacts.length > size) {
  const done = Promise.withResolvers<void>()
  let left = contacts.length
  sent = () => void (--left === 0 && done.resolve())
  let started = performance.now()
  await node.call('circles.remove', { circle, who: contacts.pop()?.account ?? '' })
  await done.promise
  rotations.push(performance.now() - started)
  await settled(node)
  started = performance.now()
  for (const { key } of contacts) await hpkeSeal('envelope', '', new Uint8Array(32), key)
  bare.push(performance.now() - started)
}
const [ours, limit] = [median(rotations.slice(WARM_UP)), median(bare.slice(WARM_UP))]
printFigures({
  name: 'share',
  size,
  unit: 'ms',
  ours,
  limit,
  target: `≤ ${TARGET}× one bare HPKE seal per member, in sequence`,
  ok: ours <= TARGET * limit,
  details: {},
})
