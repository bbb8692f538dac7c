/** System clock and randomness. */
import { randomBytes, randomFillSync } from 'node:crypto'
import type { Clock, RandomBytes } from '../ports/clock.ts'

export const systemClock: Clock = { now: () => Date.now(), monotonic: () => performance.now() }

// Pooled because a call costs the same for 16 bytes as for 4 KiB. Each byte is used once, then zeroed.
const pool = Buffer.alloc(4096)
const pooled = 64
let next = pool.length

export const systemRandom: RandomBytes = (length) => {
  if (length > pooled) return Uint8Array.from(randomBytes(length))
  if (next + length > pool.length) {
    randomFillSync(pool)
    next = 0
  }
  const bytes = Uint8Array.from(pool.subarray(next, next + length))
  pool.fill(0, next, next + length)
  next += length
  return bytes
}

/** Runs `run` later, without keeping the process alive. Returns a function that cancels it. */
export function after(milliseconds: number, run: () => void): () => void {
  const timer = setTimeout(run, milliseconds).unref()
  return () => clearTimeout(timer)
}
