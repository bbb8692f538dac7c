/** Server-sent event streams, with heartbeats. A stream ends with its session. */
import { once } from 'node:events'
import type { FastifyReply } from 'fastify'
import { isVivimError, toProblem } from '../contract/errors.ts'
import { toJson } from './cbor.ts'
import { commonHeaders } from './headers.ts'
import { toVivimError } from './problems.ts'

/** Schedules `run` once and returns a cancel function. */
export type After = (milliseconds: number, run: () => void) => () => void

export const heartbeat = 15_000
/** Milliseconds to hold back the headers, so an early failure can be an HTTP error. */
const HEADER_DELAY_MS = 250
/** Milliseconds an aborted stream gets to flush to a slow client. */
export const CLOSE_GRACE_MS = 1000

interface ServerSentEvent {
  readonly id?: string
  readonly event: string
  readonly data: unknown
}

/**
 * Sends events until they end, the caller goes away or `signal` aborts. Throws only before anything was sent;
 * a later failure is an `error` event that holds the problem document.
 */
export async function sendEvents(
  reply: FastifyReply,
  events: AsyncIterable<unknown>,
  signal: AbortSignal,
  after: After,
): Promise<void> {
  const source = new Source(events, signal, after)
  let arrived = await source.wait(HEADER_DELAY_MS)
  if (arrived instanceof Failure) throw arrived.error
  reply.hijack()
  const { raw } = reply
  raw.on('error', () => {})
  raw.writeHead(200, { ...commonHeaders, 'content-type': 'text/event-stream; charset=utf-8', 'x-accel-buffering': 'no' })
  raw.flushHeaders()
  try {
    for (; arrived !== 'stopped'; arrived = await source.wait(heartbeat)) {
      if (arrived === 'silence') {
        raw.write(': \n\n')
        continue
      }
      if (arrived instanceof Failure) raw.write(format({ event: 'error', data: toProblem(toVivimError(arrived.error)) }))
      if (arrived instanceof Failure || arrived.done) return
      // Events match the method's output schema; `dispatch` checks this in tests.
      const room = raw.write(format(arrived.value as ServerSentEvent))
      if (!room) await once(raw, 'drain', { signal }).catch(() => {})
      source.ask()
    }
    if (isVivimError(signal.reason)) raw.write(format({ event: 'error', data: toProblem(signal.reason) }))
  } finally {
    raw.end()
    if (signal.aborted)
      raw.once(
        'close',
        after(CLOSE_GRACE_MS, () => raw.destroy()),
      )
    source.close()
  }
}

class Failure {
  readonly error: unknown
  constructor(error: unknown) {
    this.error = error
  }
}
type WaitResult = IteratorResult<unknown> | Failure | 'silence' | 'stopped'

/** Reads one item ahead from an iterator. Waits that time out leak no listeners. */
class Source {
  readonly #iterator: AsyncIterator<unknown>
  readonly #signal: AbortSignal
  readonly #after: After
  #ready: IteratorResult<unknown> | Failure | undefined
  #wake: (arrived: WaitResult) => void = () => {}
  constructor(events: AsyncIterable<unknown>, signal: AbortSignal, after: After) {
    this.#iterator = events[Symbol.asyncIterator]()
    this.#signal = signal
    this.#after = after
    this.ask()
  }

  ask(): void {
    this.#ready = undefined
    const arrive = (arrived: IteratorResult<unknown> | Failure) => {
      this.#ready = arrived
      this.#wake(arrived)
    }
    this.#iterator.next().then(arrive, (error: unknown) => arrive(new Failure(error)))
  }

  wait(milliseconds: number): Promise<WaitResult> {
    if (this.#signal.aborted) return Promise.resolve('stopped')
    if (this.#ready) return Promise.resolve(this.#ready)
    return new Promise((resolve) => {
      const stop = () => this.#wake('stopped')
      const cancelTimer = this.#after(milliseconds, () => this.#wake('silence'))
      this.#signal.addEventListener('abort', stop, { once: true })
      this.#wake = (arrived) => {
        cancelTimer()
        this.#signal.removeEventListener('abort', stop)
        this.#wake = () => {}
        resolve(arrived)
      }
    })
  }

  /** Not awaited: the abort signal wakes an idle source. */
  close(): void {
    this.#iterator.return?.().catch(() => {})
  }
}

const format = ({ id, event, data }: ServerSentEvent): string =>
  `${id === undefined ? '' : `id: ${id}\n`}event: ${event}\ndata: ${toJson(data as object)}\n\n`
