/**
 * Encrypted, signed deliveries to 100 loopback hosts, with none dead and with 20 dead (half reset connections, half never
 * answer). The hosts run the real handshake and count envelopes without opening them. They share the sender's process.
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { didOf } from '../../node-core/crypto/ed25519.ts'
import { createHandshake } from '../../node-core/network/delivery/handshake.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { type MessagingNode, withMessaging } from '../kit/social/messaging.ts'
import { newKey, stranger } from '../kit/social/strangers.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const HOSTS = 100
const TARGET = 1.2
const MAX_GROWTH_MIB = 16
const { size, rounds } = readOptions({ size: 10_000, seed: 1, rounds: 3 })
setFlagsFromString('--expose-gc')
const collect: () => void = runInNewContext('gc')

function liveMebibytes(): number {
  collect()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return (heapUsed + arrayBuffers) / 2 ** 20
}

async function host({ context, delivery, did }: MessagingNode, state: 'up' | 'resets' | 'hangs', delivered: () => void) {
  const privateKey = newKey()
  const instance = { did: didOf(privateKey), privateKey }
  const server = createServer(async (request, response) => {
    if (state === 'resets') request.socket.destroy()
    if (state !== 'up') return
    if (request.url === '/inbox') request.resume().on('end', () => response.writeHead(202).end(delivered))
    else response.end(JSON.stringify(request.method === 'GET' ? handshake.describe() : handshake.respond(await json(request))))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const handshake = createHandshake({ ...context, instance }, { ...delivery, publicUrl: () => url })
  const { account } = await delivery.learn(did, stranger({ instance: instance.did, urls: [url] }).card.bytes)
  return { server, account }
}

async function measure(dead: number, messages: number) {
  await using node = await socialNode({ handle: 'sender' }).then(withMessaging)
  const expected = messages * (HOSTS - dead)
  const done = Promise.withResolvers<void>()
  const memory: number[] = []
  let count = 0
  const delivered = (): void => {
    if (++count % (expected / 4) === 0) memory.push(liveMebibytes())
    if (count === expected) done.resolve()
  }
  const hosts = await Promise.all(
    Array.from({ length: HOSTS }, (_, n) => host(node, n >= dead ? 'up' : n % 2 ? 'resets' : 'hangs', delivered)),
  )
  const started = performance.now()
  for (let n = 0; n < messages; n++) await node.send('x'.repeat(1500), ...hosts.map(({ account }) => account))
  await done.promise
  const milliseconds = performance.now() - started
  await node.stop()
  for (const { server } of hosts) server.close().closeAllConnections()
  say(`${dead} dead: ${expected} deliveries in ${Math.round(milliseconds)} ms`)
  return { perSecond: (expected / milliseconds) * 1000, growth: Math.max(...memory) - (memory[0] ?? 0) }
}

await measure(0, 3)
const healthy: Awaited<ReturnType<typeof measure>>[] = []
const degraded: typeof healthy = []
for (let round = 0; round < rounds; round++) {
  healthy.push(await measure(0, Math.ceil(size / HOSTS)))
  degraded.push(await measure(20, Math.ceil(size / HOSTS)))
}
const rateOf = (runs: typeof healthy): number => median(runs.map(({ perSecond }) => perSecond))
const [ours, limit] = [1000 / rateOf(degraded), 1000 / rateOf(healthy)]
const growth = Math.max(...[...healthy, ...degraded].map((run) => run.growth))
printFigures({
  name: 'federate-out',
  size,
  unit: 'ms for each delivery',
  ours,
  limit,
  target: `with 20 hosts dead, a delivery to the rest takes ≤ ${TARGET}× as long; live memory grows ≤ ${MAX_GROWTH_MIB} MiB after the first quarter`,
  ok: ours <= TARGET * limit && growth <= MAX_GROWTH_MIB,
  details: {
    perSecond: rounded(rateOf(healthy)),
    perSecondWithDeadHosts: rounded(rateOf(degraded)),
    growthMiB: rounded(growth),
  },
})
