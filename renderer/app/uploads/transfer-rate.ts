/** Estimates transfer rate and remaining time from recent samples. */

/** Sampling window in milliseconds, balancing stability and accuracy. */
const windowMs = 8000
/** Minimum sampling time in milliseconds. */
const minSampleMs = 500

export interface Sample {
  /** Milliseconds, by any clock. */
  readonly at: number
  readonly bytes: number
}

/** Appends `next` and drops samples outside the window. */
export const withSample = (samples: readonly Sample[], next: Sample): Sample[] => [
  ...samples.filter(({ at }) => next.at - at <= windowMs),
  next,
]

/** Bytes per second, or null without enough data. */
export function rateOf(samples: readonly Sample[]): number | null {
  const [first] = samples
  const last = samples.at(-1)
  if (!first || !last || last.at - first.at < minSampleMs || last.bytes <= first.bytes) return null
  return ((last.bytes - first.bytes) / (last.at - first.at)) * 1000
}

/** Seconds until `total` is reached, or null without enough data. */
export function secondsLeft(samples: readonly Sample[], total: number): number | null {
  const rate = rateOf(samples)
  const last = samples.at(-1)
  return rate === null || !last ? null : Math.max(0, (total - last.bytes) / rate)
}
