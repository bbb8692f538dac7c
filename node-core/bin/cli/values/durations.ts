/** Durations on the command line, such as `7d`. */
import { MINUTE } from '../../../contract/durations.ts'
import type { Validator } from './validators.ts'

const MINUTES: Readonly<Record<string, number>> = { m: 1, h: 60, d: 1440, w: 10_080, y: 525_600 }

/** Gives milliseconds. */
export const duration: Validator<number> = {
  what: 'a duration, like 30m, 12h, 7d, 4w or 1y',
  parse: (text) =>
    /^[1-9]\d{0,3}[mhdwy]$/.test(text) ? Number.parseInt(text, 10) * (MINUTES[text.slice(-1)] ?? 0) * MINUTE : undefined,
}
