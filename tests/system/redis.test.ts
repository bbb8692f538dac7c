/** The Redis adapters, on a real server. Two sets of adapters stand for two processes. */
import { createClient } from '@redis/client'
import fastify from 'fastify'
import { afterAll, afterEach, beforeEach, expect, it } from 'vitest'
import { openRedis, type RedisAdapters } from '../../node-core/adapters/redis/redis.ts'
import { rateLimits } from '../../node-core/http/rate-limit.ts'
import { type Redis, startRedis } from '../../resources/cluster/redis.ts'
import { freePort } from '../../resources/cluster/service.ts'
import { presenceSuite } from '../acceptance/presence.ts'
import { pubSubSuite } from '../acceptance/pubsub.ts'
import { requiresPrograms } from '../kit/requires.ts'

let redis: Redis
const opened: RedisAdapters[] = []
const errors: unknown[] = []
beforeEach(async (context) => {
  requiresPrograms(context, 'redis-server')
  redis ??= await startRedis()
  errors.length = 0
})
afterEach(() => {
  for (const adapters of opened.splice(0)) adapters[Symbol.dispose]()
})
afterAll(() => redis?.[Symbol.asyncDispose]())

async function open(): Promise<RedisAdapters> {
  const adapters = await openRedis(redis.url, (error) => errors.push(error))
  opened.push(adapters)
  return adapters
}
const longPoll = { timeout: 20_000 }

pubSubSuite('Redis, in one process', async () => (await open()).pubsub)
pubSubSuite('Redis, between processes', async () => ({
  publish: (await open()).pubsub.publish,
  subscribe: (await open()).pubsub.subscribe,
}))
presenceSuite('Redis', async () => ({ ...(await open()).presence, put: (await open()).presence.put }))

it('resumes pub/sub subscriptions after Redis restarts, including subscriptions made during the outage', async () => {
  const [first, second] = [await open(), await open()]
  const { signal } = new AbortController()
  const received = new Set<unknown>()
  await second.pubsub.subscribe('old', (message) => received.add(message), signal)
  await redis.service.kill()

  await second.pubsub.subscribe('new', (message) => received.add(message), signal)
  second.pubsub.publish('old', 'local')
  expect([...received]).toEqual(['local'])
  expect(await second.presence.put('outage', 'k', { counter: 1, value: 'away' }, 60_000)).toBe(true)
  expect((await second.presence.get('outage', 'k'))?.value).toBe('away')
  expect(await second.rateCounters.hit('outage', 60_000)).toBeUndefined()
  const startedDuringOutage = await open()

  await redis.service.start()
  await expect
    .poll(() => {
      first.pubsub.publish('old', 'old')
      startedDuringOutage.pubsub.publish('new', 'new')
      return [...received].sort()
    }, longPoll)
    .toEqual(['local', 'new', 'old'])
  await first.presence.put('outage', 'k', { counter: 2, value: 'online' }, 60_000)
  await expect.poll(async () => (await second.presence.get('outage', 'k'))?.value, longPoll).toBe('online')
  // One report for each of the six connections.
  expect(errors).toHaveLength(6)
})

it('delivers a Redis topic’s messages when a process unsubscribes and immediately subscribes again', async () => {
  const [first, second] = [await open(), await open()]
  const leaving = new AbortController()
  const received = new Set<unknown>()
  await second.pubsub.subscribe('again', () => undefined, leaving.signal)
  leaving.abort()
  await second.pubsub.subscribe('again', (message) => received.add(message), new AbortController().signal)
  await expect
    .poll(() => {
      first.pubsub.publish('again', 1)
      return received.size
    }, longPoll)
    .toBe(1)
})

it('returns undefined for a rate-limit counter while Redis hangs, and counts requests again once Redis responds', async () => {
  const { rateCounters } = await open()
  redis.service.pause()
  expect(await rateCounters.hit('hanging', 60_000)).toBeUndefined()
  expect(await rateCounters.hit('hanging', 60_000)).toBeUndefined()
  redis.service.resume()
  // The second hit was never sent.
  await expect.poll(async () => (await rateCounters.hit('hanging', 60_000))?.count, longPoll).toBe(2)
})

it('shares an IP address’s rate limit between processes, and falls back to a limit per process while Redis is down', async () => {
  async function serve() {
    const app = fastify()
    app.setErrorHandler((_error, _request, reply) => reply.code(429).send())
    const newLimit = rateLimits(Date, 3, () => false, (await open()).rateCounters)
    app.get('/', { onRequest: newLimit() }, async () => 'ok')
    return (remoteAddress: string) => app.inject({ url: '/', remoteAddress })
  }
  const [first, second] = [await serve(), await serve()]
  const statuses = async (address: string, ...servers: (typeof first)[]) => {
    const all: number[] = []
    for (const ask of servers) all.push((await ask(address)).statusCode)
    return all
  }
  expect(await statuses('192.0.2.1', first, second, first, second)).toEqual([200, 200, 200, 429])
  expect(Number((await first('192.0.2.1')).headers['retry-after'])).toBeGreaterThan(0)
  expect(await statuses('192.0.2.2', second)).toEqual([200])

  await redis.service.kill()
  expect(await statuses('192.0.2.3', first, first, first, first)).toEqual([200, 200, 200, 429])
  await redis.service.start()
})

it('lets one process read a user’s online status that another process stored, when Redis runs in cluster mode', async () => {
  await using server = await startRedis(['--cluster-enabled', 'yes', '--cluster-port', String(await freePort())])
  const admin = await createClient({ url: server.url }).connect()
  await admin.sendCommand(['CLUSTER', 'ADDSLOTSRANGE', '0', '16383'])
  await expect.poll(() => admin.sendCommand(['CLUSTER', 'INFO']), longPoll).toContain('cluster_state:ok')
  admin.destroy()
  using first = await openRedis(server.url, (error) => errors.push(error))
  using second = await openRedis(server.url, (error) => errors.push(error))
  for (const scope of ['ada', '', '}{']) {
    await first.presence.put(scope, 'k', { counter: 1, value: 'online' }, 60_000)
    expect((await second.presence.get(scope, 'k'))?.value).toBe('online')
  }
  expect(errors).toEqual([])
})
