/** Mail that has not arrived by then counts as lost. It allows for clocks that differ a little. */
import { MINUTE } from '../../contract/durations.ts'
export const IN_TRANSIT_MS = 10 * MINUTE
/** Older mail says nothing about whether its sender is running. */
export const FRESH_MS = 3 * MINUTE
