import { randomBytes } from 'node:crypto'
import { setImmediate } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { fakeClock, timers } from '../../../tests/kit/clock.ts'
import { newKey } from '../../../tests/kit/social/strangers.ts'
import { MINUTE } from '../../contract/durations.ts'
import { type ErrorCode, VivimError } from '../../contract/errors.ts'
import { didOf } from '../../crypto/ed25519.ts'
import type { HttpClient } from '../../ports/web.ts'
import { startPolling } from './polling.ts'
import { MAX_BATCH, type Poll } from './wire.ts'

/** A host answers the polls with batches of these sizes, and then with empty ones. The inbox refuses every envelope. */
async function collect(sizes: readonly number[], refusal: ErrorCode) {
  const [time, privateKey] = [timers(), newKey()]
  const polls: Poll[] = []
  let received = 0
  const http: HttpClient = {
    get: () => expect.unreachable(),
    check: () => expect.unreachable(),
    async request(url, { body }) {
      const items = Array.from({ length: sizes[polls.length] ?? 0 }, (_, index) => ({ id: `${index}`, envelope: '' }))
      polls.push(JSON.parse(JSON.parse(String(body)).poll))
      return { url, status: 200, headers: {}, body: Buffer.from(JSON.stringify({ items })) }
    },
  }
  async function receive(): Promise<never> {
    received++
    throw new VivimError(refusal)
  }
  const instance = { did: didOf(privateKey), privateKey }
  const polling = startPolling(
    { after: time.after, clock: fakeClock(), failed: () => () => expect.unreachable(), instance, random: randomBytes },
    { http, receive },
    'https://host.example',
    () => true,
  )
  onTestFinished(polling.stop)
  // Nothing here does I/O, so the polling runs to its first pause within one turn of the event loop.
  await setImmediate()
  return { polls, received, pause: time.untilNext() }
}

it('reports “not-home” while networking is off, so that the sender keeps its message', async () => {
  const { polls } = await collect([1], 'network-off')
  expect(polls[1]?.results).toEqual([{ id: '0', error: 'not-home' }])
})

it('pauses for a minute once a host has sent more than 600 refused envelopes', async () => {
  const { received, pause } = await collect(Array(40).fill(MAX_BATCH), 'proof-invalid')
  expect([received, pause]).toEqual([19 * MAX_BATCH, MINUTE])
})

it('takes nothing from a batch with too many envelopes', async () => {
  expect((await collect([MAX_BATCH + 1], 'proof-invalid')).received).toBe(0)
})
