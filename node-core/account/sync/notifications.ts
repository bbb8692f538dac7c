/** Reads pages of new events for live connections and event streams. */
import type { SyncResponse, SyncScope, VectorClock } from '../../contract/api/sync.ts'
import { liveMessageBytes } from '../../contract/http/live.ts'
import type { Scopes } from '../../ports/scopes.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { merkleRoot } from './merkle.ts'
import { clockOf, epochOf, type LogSnapshot, type Page, readLogSnapshot, readMissingEvents } from './read.ts'

export interface SyncUpdateDeps {
  reader: Reader
  keysOf: KeysOf
  /** Resolves when an account has new events after the call, or the signal aborts. */
  changed(account: number, signal: AbortSignal): Promise<void>
  scopes: Scopes
  /** Number of referenced chunks and blobs missing locally. */
  lacking(account: number): Promise<number>
}

/** Event bytes per message, leaving room for base64url and framing. */
const MAX_EVENT_BYTES = (liveMessageBytes / 4) * 3 - 64 * 1024

/** The events a subscriber is known to have. */
export interface SubscriberState {
  /** If absent, the subscriber has exactly the events up to `floor`. */
  clock?: VectorClock
  floor: number
  /** The subscriber's partial-sync filter. */
  scope: SyncScope | undefined
}
export interface SyncUpdate {
  answer: SyncResponse
  /** False if the events exceed the message limit. The response then only signals that more exist. */
  fits: boolean
  /** The subscriber's state after this page. */
  next: SubscriberState
}

/** A subscriber's next page of events, or undefined if it is up to date. */
export async function readSyncUpdate(parts: SyncUpdateDeps, id: number, given: SubscriberState): Promise<SyncUpdate | undefined> {
  const { reader, keysOf, scopes } = parts
  const held = await readLogSnapshot(reader, id)
  const { clock, floor, scope } = given
  const within = scope && (() => scopes.partsIn(id, scope))
  const page = await readMissingEvents(reader, { id, sealer: keysOf(id).sealer, within }, held, clock, floor)
  if (page.events.length === 0) return undefined
  const fits = sizeOf(page) <= MAX_EVENT_BYTES
  const batch = fits ? page : { events: [], position: floor, more: true }
  return {
    answer: await pushResponse(parts, id, held, batch),
    fits,
    next: { ...given, ...(clock && { clock: advanced(clock, page.places) }), floor: page.position },
  }
}

/** Builds an exchange response for a server push. */
export async function pushResponse(
  { reader, lacking }: Pick<SyncUpdateDeps, 'reader' | 'lacking'>,
  id: number,
  held: LogSnapshot,
  { events, position, more }: Pick<Page, 'events' | 'position' | 'more'>,
): Promise<SyncResponse> {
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
 * Yields the results of `read`, immediately and after each change, until the signal aborts. Never reads ahead of the
 * consumer.
 */
export async function* watchUpdates<T extends { more: boolean }>(
  changed: (signal: AbortSignal) => Promise<void>,
  signal: AbortSignal,
  read: () => Promise<T | undefined>,
): AsyncGenerator<T> {
  while (!signal.aborted) {
    const rest = new AbortController()
    // Subscribe before reading, so a commit in between is not missed.
    const nextChange = changed(AbortSignal.any([signal, rest.signal]))
    try {
      const found = await read()
      if (found) yield found
      if (!found?.more) await nextChange
    } finally {
      rest.abort()
    }
  }
}

/** Whether the events exceed the message limit. */
export const isTooLarge = (answer: Pick<SyncResponse, 'events'>): boolean => sizeOf(answer) > MAX_EVENT_BYTES

const sizeOf = ({ events }: Pick<Page | SyncResponse, 'events'>): number =>
  events.reduce(
    (sum, { envelope, chunks }) => sum + envelope.length + chunks.reduce((all, one) => all + (one?.length ?? 0), 0),
    0,
  )

/** Advances a vector clock. Relies on each chain being sent without gaps. */
function advanced(clock: VectorClock, places: Page['places']): VectorClock {
  const next = { ...clock }
  for (const { device, seq } of places) next[device] = seq
  return next
}
