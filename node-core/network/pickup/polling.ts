/** Collects from one host: holds a poll open, passes what arrives to the inbox, and reports each result. */

import type { ContextWith } from '../../base/feature.ts'
import { attempt } from '../../contract/attempt.ts'
import { backoff } from '../../contract/backoff.ts'
import { MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, toProblem, VivimError } from '../../contract/errors.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import { responseError, type TransportHost } from '../delivery/index.ts'
import {
  batchSchema,
  HEARTBEAT_MS,
  type Item,
  MAX_BODY_BYTES,
  MAX_WAIT_MS,
  PICKUP_PATH,
  type Poll,
  type Result,
  signPoll,
} from './wire.ts'

const RETRY_DELAYS = { first: 1000, most: 5 * MINUTE }
const VISIT = { waitMs: 10_000, pauseMs: 15 * MINUTE }
/** Results that are ready this soon, and are this small, travel with the next poll. The others get a request of their own. */
const WITH_POLL = { ms: 100, length: 16_384 }
const REFUSALS_PER_MINUTE = 600

export type PollingContext = ContextWith<'after' | 'clock' | 'failed' | 'instance' | 'random'>
export interface Polling {
  /** Ends a pause between attempts. */
  retryNow(): void
  stop(): Promise<void>
}

/** While `staysConnected` is false, the host is only visited now and then. */
export function startPolling(
  { after, clock, failed, instance, random }: PollingContext,
  delivery: Pick<TransportHost, 'http' | 'receive'>,
  origin: string,
  staysConnected: () => boolean,
): Polling {
  const stopping = new AbortController()
  const { signal } = stopping
  const handling = new Set<Promise<unknown>>()
  const mayRefuse = createRateLimiter(clock, REFUSALS_PER_MINUTE, MINUTE)
  let isFlooding = false
  let endPause = (): void => {}

  async function wait(milliseconds: number, unless: Promise<unknown>): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    await Promise.race([promise, unless]).finally(after(milliseconds, resolve))
  }

  async function post(fields: Pick<Poll, 'first' | 'results' | 'waitMs'>): Promise<Item[]> {
    const nonce = Buffer.from(random(12)).toString('base64url')
    const response = await delivery.http.request(origin + PICKUP_PATH, {
      body: signPoll({ ...fields, origin, nonce, instance: instance.did, time: clock.now() }, instance.privateKey),
      headers: { 'content-type': 'application/json' },
      limit: MAX_BODY_BYTES,
      timeout: fields.waitMs + 2 * MINUTE,
      idleTimeout: 1.5 * HEARTBEAT_MS,
      signal,
    })
    if (response.status !== 200) throw responseError(response)
    const batch = attempt(() => batchSchema.parse(JSON.parse(Buffer.from(response.body).toString())))
    if (!batch) throw new VivimError('peer-failed')
    return batch.items
  }

  async function receive({ id, envelope }: Item): Promise<Result> {
    try {
      const reply = await delivery.receive(Buffer.from(envelope))
      return { id, reply: reply?.toBase64() }
    } catch (error) {
      if (!mayRefuse(origin)) isFlooding = true
      // As at the HTTPS inbox, turning the network off must not make the sender give up.
      return { id, error: isVivimError(error, 'network-off') ? 'not-home' : toProblem(error).code }
    }
  }

  /** A slow handler must not delay the next poll, because it may be waiting for something that the poll brings. */
  async function handle(items: readonly Item[]): Promise<Result[]> {
    const results: Result[] = []
    let isLate = false
    const all = Promise.allSettled(
      items.map(async (item) => {
        const result = await receive(item)
        if (isLate || (result.reply?.length ?? 0) > WITH_POLL.length)
          await post({ first: false, waitMs: 0, results: [result] }).catch(ignoreErrors())
        else results.push(result)
      }),
    ).finally(() => handling.delete(all))
    handling.add(all)
    await wait(WITH_POLL.ms, all)
    isLate = true
    return results
  }

  let failures = 0
  const retryDelay = (): number => backoff(RETRY_DELAYS, ++failures) * (1 + (random(1)[0] ?? 0) / 1024)

  /** Polls until the connection ends. Returns the pause before the next one. */
  async function collect(): Promise<number> {
    let results: Result[] = []
    isFlooding = false
    for (let first = true; !isFlooding; first = false) {
      const started = clock.monotonic()
      const wasHeld = (): boolean => clock.monotonic() - started >= HEARTBEAT_MS
      const items = await post({ first, results, waitMs: staysConnected() ? MAX_WAIT_MS : VISIT.waitMs }).finally(() => {
        if (wasHeld()) failures = 0
      })
      if (items.length === 0 && !staysConnected()) return VISIT.pauseMs
      if (items.length === 0 && !wasHeld()) return retryDelay()
      failures = 0
      results = await handle(items)
    }
    return MINUTE
  }

  // This is no task of the scheduler, because it never becomes idle.
  async function run(): Promise<void> {
    while (!signal.aborted) {
      const pause = await collect().catch((error: unknown) => {
        if (!isVivimError(error) && !signal.aborted) failed('collecting from a host')(error)
        return retryDelay()
      })
      const ended = Promise.withResolvers<void>()
      endPause = ended.resolve
      if (!signal.aborted) await wait(pause, ended.promise)
    }
  }
  const running = run()

  return {
    retryNow: () => endPause(),
    async stop() {
      stopping.abort()
      endPause()
      await running
      await Promise.all(handling)
    },
  }
}
