/** A link host offers only a few lifetimes, and an upload gets the longest that ends by the share's expiry. */
import { MINUTE } from '../../durations.ts'

/** The latest end of an upload that is made at `now`. “In 7 days” was counted from before the preview, so it has some slack. */
export const latestEnd = (expires: number | null, now: number): number =>
  expires === null ? Infinity : expires + Math.min(10 * MINUTE, (expires - now) / 20)
