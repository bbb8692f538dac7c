/** Time and randomness under a test's control. */

import { createHash } from 'node:crypto'
import { createScheduler } from '../../node-core/base/scheduler.ts'
import type { Clock, RandomBytes } from '../../node-core/ports/clock.ts'

export interface FakeClock extends Clock {
  /** Advances time by milliseconds. A negative value sets the wall clock back, but never the monotonic one. */
  advance(milliseconds: number): void
}

/** A clock that stands still until it is moved. */
export function fakeClock(start = Date.UTC(2026, 10, 1)): FakeClock {
  let now = start
  let monotonic = 0
  return {
    now: () => now,
    monotonic: () => monotonic,
    advance(milliseconds) {
      now += milliseconds
      monotonic += Math.max(0, milliseconds)
    },
  }
}

/** A seeded byte stream: equal seeds give equal bytes, and a stream does not repeat. */
export function seededRandom(seed: number | string): RandomBytes {
  let counter = 0
  return (length) => {
    const blocks: Uint8Array[] = []
    for (let made = 0; made < length; made += 32) blocks.push(createHash('sha256').update(`${seed}/${counter++}`).digest())
    return Uint8Array.from(Buffer.concat(blocks).subarray(0, length))
  }
}

/** Timers that run when the test says so. */
export function timers() {
  let now = 0
  const waiting = new Set<{ at: number; run: () => void }>()
  return {
    after(milliseconds: number, run: () => void) {
      const one = { at: now + milliseconds, run }
      waiting.add(one)
      return () => void waiting.delete(one)
    },
    /** Milliseconds until the next timer is due. */
    untilNext: (): number => Math.min(...[...waiting].map(({ at }) => at - now)),
    advance(milliseconds: number) {
      now += milliseconds
      for (const one of [...waiting].sort((a, b) => a.at - b.at)) if (one.at <= now && waiting.delete(one)) one.run()
    },
  }
}

/** A scheduler whose timers run when the test says so. */
export function testScheduler(clock = fakeClock()) {
  const time = timers()
  const errors: unknown[] = []
  const scheduler = createScheduler({ clock, after: time.after, failed: () => (error) => void errors.push(error) })
  function advance(milliseconds: number): void {
    clock.advance(milliseconds)
    time.advance(milliseconds)
  }
  return { scheduler, errors, advance }
}
