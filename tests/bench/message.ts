/**
 * Node-to-node latency of a direct message over loopback: from the send call in one process until the message is decrypted,
 * durable and announced in the other. Each message is acknowledged before the next is sent. The limit is `sync-live`,
 * which runs first. With `--hosted`, one node is a host behind a TLS proxy and the other has no address. The direction in which
 * the message has to be collected is then compared with the other one.
 */

import { fork, spawnSync } from 'node:child_process'
import { on } from 'node:events'
import { join } from 'node:path'
import { z } from 'zod'
import { hostSettings, tlsProxy } from '../kit/nodes/hosted-friends.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { median, percentile, printFigures, rounded, say } from './kit/figures.ts'
import type { Order } from './kit/message.child.ts'
import { readOptions } from './kit/options.ts'

const TARGET = 3
const WARM_UP = 50
const HOSTED_TARGET = 2
const { size, has } = readOptions({ size: 400, seed: 1, rounds: 1 }, ['hosted'])

function syncLive() {
  say('Running sync-live …')
  const { stdout } = spawnSync(process.execPath, [join(import.meta.dirname, 'sync-live.ts'), '--size', String(size)], {
    encoding: 'utf8',
  })
  const direction = z.object({ p50: z.number() })
  return z.object({ details: z.object({ pushed: direction, told: direction }) }).parse(JSON.parse(stdout)).details
}
const sync = has('hosted') ? undefined : syncLive()

say('Exchanging messages …')
await using node = await socialNode({ handle: 'ada', settings: has('hosted') ? hostSettings : {} })
using proxy = has('hosted') ? await tlsProxy(node) : undefined
const child = fork(join(import.meta.dirname, 'kit/message.child.ts'), proxy ? [String(proxy.port)] : [])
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
  const who = await reply()
  await order({ follow: await node.invite() })
  const { id: chat } = await node.call('chats.open', { who })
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
const medianOf = (direction: 0 | 1): number => median(times.filter((_, index) => index % 2 === direction))
const [ours, limit] = sync ? [median(times), (sync.pushed.p50 + sync.told.p50) / 2] : [medianOf(0), medianOf(1)]
printFigures({
  name: 'message',
  size,
  unit: 'ms',
  ours,
  limit,
  target: sync
    ? `median ≤ ${TARGET}× the mean of sync-live’s two medians`
    : `median from the host ≤ ${HOSTED_TARGET}× that to it`,
  ok: ours <= (sync ? TARGET : HOSTED_TARGET) * limit,
  details: { p90: rounded(percentile(times, 0.9)), p99: rounded(percentile(times, 0.99)), sync },
})
