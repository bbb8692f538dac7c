/** New events as they come, page by page: for live connections and for event streams. */
import type { SyncAnswer, SyncScope, VectorClock } from '../../contract/api/sync.ts'
import { liveMessageBytes } from '../../contract/live.ts'
import type { Scopes } from '../../ports/scopes.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { merkleRoot } from './merkle.ts'
import { clockOf, epochOf, type Held, type Page, readHeld, readLacking } from './read.ts'

export interface NewsDeps {
  reader: Reader
  keysOf: KeysOf
  /** Resolves when an account has new events after the call, or the signal aborts. */
  changed(account: number, signal: AbortSignal): Promise<void>
  scopes: Scopes
  /** How much a node lacks of what events name. */
  lacking(account: number): Promise<number>
}

/** Bytes of events in one message: in base64url, with what is around them, they stay below what a message may be. */
const MOST = (liveMessageBytes / 4) * 3 - 64 * 1024

/** What a caller holds, as far as it is known; what lies behind is new to it. */
export interface Given {
  /** Absent: all that stands up to `floor`, and nothing behind it. */
  clock?: VectorClock
  floor: number
  /** What it wants. */
  scope: SyncScope | undefined
}
export interface News {
  answer: SyncAnswer
  /** False where the events are too large for a message: the answer says only that there are some. */
  fits: boolean
  /** What the caller holds once it has them. */
  next: Given
}

/** The next page of what is new to a caller; undefined where nothing is. */
export async function readNews(parts: NewsDeps, id: number, given: Given): Promise<News | undefined> {
  const { reader, keysOf, scopes } = parts
  const held = await readHeld(reader, id)
  const { clock, floor, scope } = given
  const within = scope && (() => scopes.partsIn(id, scope))
  const page = await readLacking(reader, { id, sealer: keysOf(id).sealer, within }, held, clock, floor)
  if (page.events.length === 0) return undefined
  const fits = sizeOf(page) <= MOST
  const said = fits ? page : { events: [], position: floor, more: true }
  return {
    answer: await answerWith(parts, id, held, said),
    fits,
    next: { ...given, ...(clock && { clock: advanced(clock, page.places) }), floor: page.position },
  }
}

/** An answer to an exchange that nobody asked for. */
export async function answerWith(
  { reader, lacking }: Pick<NewsDeps, 'reader' | 'lacking'>,
  id: number,
  held: Held,
  { events, position, more }: Pick<Page, 'events' | 'position' | 'more'>,
): Promise<SyncAnswer> {
  return {
    events,
    newCursor: { epoch: await epochOf(reader, id), seq: position },
    vectorClock: clockOf(held),
    merkleRoot: merkleRoot(held.heads),
    more,
    lacks: await lacking(id),
    rejected: [],
  }
}

/**
 * Asks `read` for what is new, at once and whenever something is, and hands on what it answers, until the signal aborts.
 * Nothing is read ahead of who takes it.
 */
export async function* newsOf<T extends { more: boolean }>(
  changed: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
  read: () => Promise<T | undefined>,
): AsyncGenerator<T> {
  while (!signal.aborted) {
    const rest = new AbortController()
    // asked for before reading, so that a commit between the two is not slept over
    const news = changed(AbortSignal.any([signal, rest.signal]))
    try {
      const found = await read()
      if (found) yield found
      if (!found?.more) await news
    } finally {
      rest.abort()
    }
  }
}

/** Whether events are too many bytes for a message. */
export const isTooLarge = (answer: Pick<SyncAnswer, 'events'>): boolean => sizeOf(answer) > MOST

const sizeOf = ({ events }: Pick<Page | SyncAnswer, 'events'>): number =>
  events.reduce(
    (sum, { envelope, chunks }) => sum + envelope.length + chunks.reduce((all, one) => all + (one?.length ?? 0), 0),
    0,
  )

/** Events of one device are sent without gaps. */
function advanced(clock: VectorClock, places: Page['places']): VectorClock {
  const next = { ...clock }
  for (const { device, seq } of places) next[device] = seq
  return next
}
