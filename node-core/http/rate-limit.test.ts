import fastify from 'fastify'
import { expect, it } from 'vitest'
import { clientKey } from '../util/client-key.ts'
import { rateLimits } from './rate-limit.ts'

it.each([
  ['192.0.2.1', '192.0.2.1'],
  ['::ffff:192.0.2.1', '192.0.2.1'],
  ['::FFFF:c000:202', '192.0.2.2'],
  ['2001:DB8:0:1:2:3:4:5', '2001:db8:0:1::'],
  ['2001:db8::1:2:3:4:5', '2001:db8:0:1::'],
  ['2001:db8::', '2001:db8:0:0::'],
  ['fe80::1%eth0', 'fe80:0:0:0::'],
  ['::1', '0:0:0:0::'],
])('counts requests from the IP address %s under the rate-limit key %s', (address, key) => {
  expect(clientKey(address)).toBe(key)
})

it('answers 429 with Retry-After to an IPv6 /64 network that exceeds its request limit, until the minute ends', async () => {
  let now = 0
  await using app = fastify().setErrorHandler((_error, _request, reply) => reply.code(429).send())
  app.get('/', { onRequest: rateLimits({ now: () => now }, 1, () => false)() }, async () => 'ok')
  async function ask(remoteAddress: string) {
    const { statusCode, headers } = await app.inject({ url: '/', remoteAddress })
    return [statusCode, headers['retry-after']]
  }
  expect(await ask('2001:db8::1')).toEqual([200, undefined])
  now = 20_500
  expect(await ask('2001:db8::2')).toEqual([429, '40'])
  expect(await ask('2001:db8:0:1::1')).toEqual([200, undefined])
  now = 60_000
  expect(await ask('2001:db8::2')).toEqual([200, undefined])
})
