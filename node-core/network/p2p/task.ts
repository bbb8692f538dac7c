/** Background work that lives as long as a peer. */
import type { Peer } from '../../ports/p2p.ts'

interface Schedule {
  /** The pause after a successful run. */
  readonly everyMs: number
  /** The least pause between runs, which bounds the work that remote events can cause. */
  readonly gapMs?: number
  onError?(error: unknown): void
}
const FIRST_RETRY_MS = 1000
const MAX_RETRY_MS = 60_000

/** Runs `work` now and then periodically, never concurrently, backing off after errors. Returns a function that requests a run. */
export function repeat(
  { stopped }: Pick<Peer, 'stopped'>,
  { everyMs, gapMs = 200, onError }: Schedule,
  work: () => Promise<unknown>,
): () => void {
  let timer: NodeJS.Timeout | undefined
  let busy = false
  let requested = false
  let failures = 0

  async function run(): Promise<void> {
    clearTimeout(timer)
    busy = true
    requested = false
    try {
      await work()
      failures = 0
    } catch (error) {
      failures++
      if (!stopped.aborted) onError?.(error)
    }
    if (stopped.aborted) return
    const pause = failures === 0 ? everyMs : Math.min(FIRST_RETRY_MS * 2 ** (failures - 1), MAX_RETRY_MS)
    timer = setTimeout(() => {
      busy = false
      timer = setTimeout(request, requested ? 0 : pause).unref()
    }, gapMs).unref()
  }
  function request(): void {
    if (busy) requested = true
    else if (!stopped.aborted) void run()
  }
  stopped.addEventListener('abort', () => clearTimeout(timer))
  queueMicrotask(request)
  return request
}

/** A signal that aborts after `milliseconds`, when the peer stops, or with one of `others`. */
export const within = (peer: Peer, milliseconds: number, ...others: AbortSignal[]): AbortSignal =>
  AbortSignal.any([peer.stopped, AbortSignal.timeout(milliseconds), ...others])
