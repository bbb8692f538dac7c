/** Injectable time and randomness. Implementations: `adapters/clock.ts` and `tests/kit/clock.ts`. */
export interface Clock {
  /** Milliseconds since 1970-01-01T00:00Z. */
  now(): number
  /** Milliseconds from an arbitrary start, never going back: for durations. */
  monotonic(): number
}
/** Cryptographically strong bytes. */
export type RandomBytes = (length: number) => Uint8Array
