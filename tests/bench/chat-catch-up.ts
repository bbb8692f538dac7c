/** Getting 10 missing chat messages again in a long chat, against a chat a hundredth as long. Both nodes run in this thread. */
import { VivimError } from '../../node-core/contract/errors.ts'
import { messageRecords, numberRecords, numbersKey, ownKey, ownRecords } from '../../node-core/social/messages/collections.ts'
import { dataMessage, messageId } from '../../node-core/social/messages/wire.ts'
import type { Machine } from '../network/simulator/machine.ts'
import { startTrio } from '../network/simulator/world.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 100_000, seed: 1, rounds: 5 })
const MISSING = 10
const MESSAGES_PER_COMMIT = 200

function nodeOf({ node }: Machine) {
  if (!node) throw new Error('The node is off.')
  return node
}

async function chatWith(history: number) {
  say(`Storing ${history} messages…`)
  const world = await startTrio()
  const { ada, bo, wait, network } = world
  await ada.call('people.follow', { who: bo.did })
  const { id: chat } = await ada.call('chats.open', { who: bo.did })
  const { id: firstId } = await ada.call('chats.send', { chat, text: 'First' })
  await wait(1000)
  const first = await nodeOf(ada).context.records(ada.did).get(messageRecords, firstId)
  if (!first?.series) throw new Error('The message has no series.')
  const { series } = first
  // The history is written to both stores directly, which takes minutes less than sending it.
  for (const machine of [ada, bo])
    for (let from = 2; from <= history; from += MESSAGES_PER_COMMIT) {
      const last = Math.min(history, from + MESSAGES_PER_COMMIT - 1)
      await nodeOf(machine)
        .context.records(machine.did)
        .update((batch) => {
          for (let number = from; number <= last; number++) {
            const [key, time] = [`key ${number}`, first.time + number]
            const id = messageId(chat, ada.did, key)
            batch.add(messageRecords, id, {
              id,
              chat,
              from: ada.did,
              key,
              time,
              order: time,
              series,
              number,
              text: key,
              files: [],
            })
            if (machine === ada) batch.add(ownRecords, ownKey(chat, series, number), id)
          }
          batch.put(numberRecords, numbersKey(chat, ada.did), [[series, [[1, last]]]])
        })
    }
  await wait(history + 60_000)
  let isLosing = false
  nodeOf(bo).delivery.extend({
    filter({ type }) {
      if (isLosing && type === dataMessage.type) throw new VivimError('envelope-invalid')
      return true
    },
  })
  return {
    [Symbol.asyncDispose]: world[Symbol.asyncDispose],
    async round() {
      isLosing = true
      const ids: string[] = []
      for (let n = 0; n < MISSING; n++) ids.push((await ada.call('chats.send', { chat, text: `Missing ${n}` })).id)
      await wait(1000)
      isLosing = false
      const before = network.bytes
      const { milliseconds } = await timed(() => bo.call('reconcile.run', {}).then(() => wait(1000)))
      const { items } = await bo.call('chats.messages', { chat })
      if (!ids.every((id) => items.some((message) => message.id === id))) throw new Error('Some messages were not sent again.')
      return { milliseconds, bytes: network.bytes - before }
    },
  }
}

await using small = await chatWith(Math.ceil(size / 100))
await using large = await chatWith(size)
const results: Record<'small' | 'large', Awaited<ReturnType<typeof small.round>>>[] = []
for (let round = 0; round < rounds; round++) results.push({ small: await small.round(), large: await large.round() })

const [bytes, milliseconds] = (['bytes', 'milliseconds'] as const).map((measure) => ({
  small: rounded(median(results.map((one) => one.small[measure]))),
  large: rounded(median(results.map((one) => one.large[measure]))),
}))
printFigures({
  name: 'chat-catch-up',
  size,
  ours: milliseconds?.large ?? 0,
  limit: milliseconds?.small ?? 0,
  unit: `ms to get ${MISSING} messages again (median)`,
  target: 'at most 2× the time and bytes at a hundredth of the size',
  ok: [bytes, milliseconds].every((one) => one && one.large <= 2 * one.small),
  details: { bytes, milliseconds },
})
