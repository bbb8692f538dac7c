/** Sends announcements in the background. Only the newest one for each recipient is kept. */
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../base/feature.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Delivery } from '../../network/delivery/index.ts'
import { type Announcement, announce } from './messages.ts'

const MAX_PARALLEL = 32
const MAX_PENDING = 20_000
const TIMEOUT_MS = 10_000
/** After two failures in a row a person is skipped for this long, unless they announce themselves. */
const BACK_OFF_MS = 120_000

interface Job {
  account: Did
  to: Did
  body: Announcement
}

export function createAnnouncer(
  { clock, failed }: ContextWith<'clock' | 'failed'>,
  delivery: Pick<Delivery, 'request'>,
  onReply: (account: Did, from: Did, body: Announcement) => Promise<unknown>,
) {
  const stopping = new AbortController()
  const pending = new Map<string, Job>()
  const running = new Map<string, Promise<void>>()
  const retryAt = new LRUCache<string, number>({ maxSize: MAX_PENDING, sizeCalculation: () => 1 })

  async function run(key: string, { account, to, body }: Job): Promise<void> {
    const signal = AbortSignal.any([stopping.signal, AbortSignal.timeout(TIMEOUT_MS)])
    try {
      const reply = await delivery.request(account, to, announce, body, signal)
      retryAt.delete(key)
      if (reply) await onReply(account, to, reply)
    } catch (error) {
      if (!signal.aborted && !isVivimError(error)) failed('announcing presence')(error)
      // A member who has not yet received the circle's roster refuses for a moment only.
      if (!isVivimError(error, 'forbidden')) retryAt.set(key, retryAt.has(key) ? clock.monotonic() + BACK_OFF_MS : 0)
    }
  }

  function startJobs(): void {
    for (const [key, job] of pending) {
      if (running.size >= MAX_PARALLEL || stopping.signal.aborted) return
      if (running.has(key)) continue
      pending.delete(key)
      const finished = run(key, job).finally(() => {
        running.delete(key)
        startJobs()
      })
      running.set(key, finished)
    }
  }

  return {
    send(account: Did, to: Did, body: Announcement): void {
      const key = `${account} ${to}`
      const skipped = body.status !== 'offline' && (retryAt.get(key) ?? 0) > clock.monotonic()
      if (pending.has(key) || (!skipped && pending.size < MAX_PENDING)) pending.set(key, { account, to, body })
      startJobs()
    },
    heardFrom: (account: Did, from: Did): void => void retryAt.delete(`${account} ${from}`),
    async stop(): Promise<void> {
      stopping.abort()
      await Promise.all(running.values())
    },
  }
}
