export const MINUTE = 60_000
export const HOUR = 60 * MINUTE
export const DAY = 24 * HOUR
/** Mail that has not arrived by then counts as lost. It allows for clocks that differ a little. */
export const IN_TRANSIT_MS = 10 * MINUTE
/** Older mail says nothing about whether its sender is running. */
export const FRESH_MS = 3 * MINUTE
