/**
 * Node-to-node latency of a direct message over loopback: from the send call in one process until the message is decrypted,
 * durable and announced in the other. Each message is acknowledged before the next is sent. The limit is `sync-live`,
 * which runs first.
 */
import { fork, spawnSync } from 'node:child_process'
import { on } from 'node:events'
import { join } from 'node:path'
import { z } from 'zod'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { median, percentile, printFigures, rounded, say } from './kit/figures.ts'
import type { Order } from './kit/message.child.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 3
const WARM_UP = 50
const { size } = readOptions({ size: 400, seed: 1, rounds: 1 })

say('Running sync-live …')
const { stdout } = spawnSync(process.execPath, [join(import.meta.dirname, 'sync-live.ts'), '--size', String(size)], {
  encoding: 'utf8',
})
const direction = z.object({ p50: z.number() })
const { details: sync } = z.object({ details: z.object({ pushed: direction, told: direction }) }).parse(JSON.parse(stdout))

say('Exchanging messages …')
await using node = await socialNode({ handle: 'ada' })
const child = fork(join(import.meta.dirname, 'kit/message.child.ts'))
const replies = on(child, 'message', { close: ['exit'] })
const reply = async (): Promise<string> => z.string().parse((await replies.next()).value?.[0])
function order(given: Order): Promise<string> {
  child.send(given)
  return reply()
}
let arrival = Promise.withResolvers<bigint>()
await node.context.pubsub.subscribe(
  `messages/${node.did}`,
  (event) => JSON.stringify(event).includes(node.did) || arrival.resolve(process.hrtime.bigint()),
  new AbortController().signal,
)

const times: number[] = []
try {
  const { id: chat } = await node.call('chats.open', { who: await reply() })
  await order({ follow: node.address })
  for (let round = 0; round < size / 2 + WARM_UP; round++) {
    const sent = process.hrtime.bigint()
    await node.call('chats.send', { chat, text: `Are we still on for lunch at one? (${round})` })
    const there = BigInt(await reply()) - sent
    await settled(node)
    arrival = Promise.withResolvers()
    const answered = BigInt(await order({ send: chat }))
    const back = (await arrival.promise) - answered
    if (round >= WARM_UP) times.push(Number(there) / 1e6, Number(back) / 1e6)
  }
} finally {
  child.disconnect()
}
const [ours, limit] = [median(times), (sync.pushed.p50 + sync.told.p50) / 2]
printFigures({
  name: 'message',
  size,
  unit: 'ms',
  ours,
  limit,
  target: `median ≤ ${TARGET}× the mean of sync-live’s two medians`,
  ok: ours <= TARGET * limit,
  details: { p90: rounded(percentile(times, 0.9)), p99: rounded(percentile(times, 0.99)), sync },
})
