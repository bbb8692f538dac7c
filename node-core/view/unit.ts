import type { z } from 'zod'
import type { unit } from '../contract/api/library/conversations.ts'

/** A unit as returned by `conversations.units` and `units.get`. */
export type Unit = z.output<typeof unit>

/** Whether this is a placeholder for a long message that has not yet synced from another node. */
export const isAwaited = ({ kind, name, data }: Unit): boolean =>
  kind === 'unknown' && name === 'awaited' && (data === null || data === undefined)
