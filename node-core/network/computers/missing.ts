/** How much of the library another computer lacks, going by what it has said over a connection or by mail. */
import type { Connection } from '../../account/sync/index.ts'
import type { VectorClock } from '../../contract/api/sync.ts'
import { covers } from './update.ts'

type Counts = Connection['counts']

const includes = (some: VectorClock, all: VectorClock): boolean => covers({ events: some, rows: 0 }, { events: all, rows: 0 })

/** Null if the computer has said nothing, or said that it lacks nothing before it had all of the events in `own`. */
export function lackingThere(said: Counts, own: VectorClock): number | null {
  if (said.some(({ clock, lacks }) => lacks === 0 && includes(clock, own))) return 0
  const lacking = said.flatMap(({ lacks }) => lacks || [])
  return lacking.length > 0 ? Math.min(...lacking) : null
}

/**
 * The number of parts and files that this computer lacks, plus the number that the other one lacks. The user reads 0 as "synced",
 * so the result is null instead of 0 unless the other computer has confirmed that both have the same events.
 */
export function missingOnEither(said: Counts, own: VectorClock, lackingHere: number): number | null {
  const there = lackingThere(said, own)
  const count = (there ?? 0) + lackingHere
  return count > 0 || (there === 0 && said.every(({ clock }) => includes(own, clock))) ? count : null
}
