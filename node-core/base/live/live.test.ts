import { expect, it } from 'vitest'
import { testScheduler } from '../../../tests/kit/clock.ts'
import type { Did } from '../../contract/ids.ts'
import type { Capability } from '../../contract/method.ts'
import { createAsyncQueue } from '../../util/async-queue.ts'
import { createLive } from './live.ts'

it('refuses to add a subscription to an event stream when the caller’s account or permissions differ from its opener’s', async () => {
  const stop = new AbortController()
  const callOf = (account: string, ...capabilities: Capability[]) =>
    ({ caller: 'session', account: account as Did, capabilities, signal: stop.signal }) as const
  const silence = () => createAsyncQueue<never>(1, 'end').read(stop.signal)
  const { handlers } = createLive(
    {
      changes: { announce() {}, follow: () => () => {}, quietMs: () => undefined },
      random: (length) => new Uint8Array(length),
      scheduler: testScheduler().scheduler,
    },
    {
      changes: silence,
      async *hints() {
        yield { event: 'changed', data: { unread: 0, topics: [] } }
        yield* silence()
      },
      newest: async () => 0,
      methods: () => ({}),
      callAs: async () => ({}),
    },
  )
  await (await handlers['live.stream']({}, callOf('ada', 'read')))[Symbol.asyncIterator]().next()
  const input = { stream: 'a'.repeat(26), subscription: 'one', route: 'GET /api/v1/nothing', input: {} }
  const codeFor = (call: ReturnType<typeof callOf>) => handlers['live.subscribe'](input, call).catch(({ code }) => code)
  expect(await codeFor(callOf('bo', 'read'))).toBe('conflict')
  expect(await codeFor(callOf('ada', 'read', 'admin'))).toBe('conflict')
  // The reader itself gets as far as the check of the route.
  expect(await codeFor(callOf('ada', 'read'))).toBe('bad-request')
  stop.abort()
})
