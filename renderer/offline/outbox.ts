/** Stores this device's signed events awaiting sync, and changes that the node rejected. */
import { z } from 'zod'
import { catalogue, type ErrorCode } from '../../node-core/contract/errors.ts'
import type { CacheKey, OfflineCache } from './cache.ts'
import {
  type ChainEvent,
  type ChangeSummary,
  emptySummary,
  type Intent,
  initialSyncState,
  isChange,
  type SyncState,
} from './chain.ts'
import type { Database } from './database.ts'

/** A rejected change and the reason. */
export interface RejectedChange {
  readonly id: number
  readonly code: ErrorCode
  readonly shown: ChangeSummary
  readonly intent: Intent
}

/** A change being dropped from the chain and the reason. */
export interface DroppedChange {
  readonly intent: Intent
  readonly code: ErrorCode
}

export interface Outbox {
  currentState(): Promise<SyncState>
  /** Saves sync state and stale marks atomically, since the page may close before refetching. */
  setCurrentState(currentState: SyncState, outdated: readonly CacheKey[] | 'all'): Promise<void>
  /** Appends an event and saves sync state atomically. */
  add(event: ChainEvent, currentState: SyncState): Promise<void>
  /** Events that the node does not have, in their order. */
  waiting(): Promise<ChainEvent[]>
  /** Marks events as accepted and the affected cache entries as stale. */
  taken(seqs: readonly number[], outdated: readonly CacheKey[]): Promise<void>
  /** Marks events up to `seq` as accepted and later ones as pending. */
  holdsUpTo(seq: number): Promise<void>
  /** Looks up a stored event, accepted or pending. */
  at(seq: number): Promise<ChainEvent | undefined>
  /** The lowest stored sequence number. */
  oldest(): Promise<number | undefined>
  /** Erases the content of matching accepted events, keeping their signed envelopes. */
  erase(which: (event: ChainEvent) => boolean): Promise<void>
  /** All events after `seq`, accepted or pending. */
  behind(seq: number): Promise<ChainEvent[]>
  /**
   * Replaces events after `seq`, saves sync state and records any dropped change. Atomic, so closing the page cannot lose a
   * change.
   */
  replace(seq: number, events: readonly ChainEvent[], currentState: SyncState, givenUp?: DroppedChange): Promise<void>
  refused(): Promise<RejectedChange[]>
  forget(id: number): Promise<void>
}

const shownShape = z.object({
  kind: z.enum(['note', 'snippet', 'tag', 'untag', 'edit', 'nothing']),
  conversation: z.string(),
  text: z.string(),
})
const intentShape = z.looseObject({ type: z.string(), parts: z.array(z.string()), shown: shownShape })
/** Number of accepted events retained in case the node is restored from backup. */
const retainedEvents = 500

export function createOutbox(database: Database, held: OfflineCache): Outbox {
  const { chain, refused, sealer, write } = database
  const seal = (place: string, value: unknown) => sealer.seal(place, new TextEncoder().encode(JSON.stringify(value)))
  const open = async (place: string, sealed: Uint8Array): Promise<unknown> => {
    const bytes = await sealer.open(place, sealed)
    return bytes && JSON.parse(new TextDecoder().decode(bytes))
  }
  const eventsOf = async (rows: readonly { seq: number; sealed: Uint8Array }[]): Promise<ChainEvent[]> =>
    // No validation needed, since this module wrote the data.
    (await Promise.all(rows.map(({ seq, sealed }) => open(`chain/${seq}`, sealed)))) as ChainEvent[]
  return {
    currentState: async () => ((await held.global('standing')) as SyncState | undefined) ?? initialSyncState,
    async setCurrentState(currentState, outdated) {
      const piece = await held.globalPiece('standing', currentState)
      await write(async () => {
        await held.outdate(outdated)
        await database.pieces.put(piece)
      })
    },
    async add(event, currentState) {
      const sealed = await seal(`chain/${event.seq}`, event)
      const piece = await held.globalPiece('standing', currentState)
      await write(async () => {
        await chain.put({ seq: event.seq, taken: 0, sealed })
        await database.pieces.put(piece)
      })
    },
    waiting: async () => eventsOf(await chain.where('taken').equals(0).sortBy('seq')),
    taken: (seqs, outdated) =>
      write(async () => {
        await held.outdate(outdated)
        await chain
          .where('seq')
          .anyOf([...seqs])
          .modify({ taken: 1 })
        const newest = Math.max(0, ...seqs)
        await chain
          .where('seq')
          .below(newest - retainedEvents)
          .delete()
      }),
    holdsUpTo: (seq) =>
      write(async () => {
        await chain.where('seq').above(seq).modify({ taken: 0 })
        await chain.where('seq').belowOrEqual(seq).modify({ taken: 1 })
      }),
    async at(seq) {
      const row = await chain.get(seq)
      return row && (await eventsOf([row]))[0]
    },
    oldest: async () => (await chain.orderBy('seq').first())?.seq,
    async erase(which) {
      for (const event of await eventsOf(await chain.where('taken').equals(1).toArray())) {
        if (!isChange(event) || !which(event)) continue
        const { type, seq, id, envelope } = event
        const left: ChainEvent = { type, seq, id, envelope, parts: [], chunks: event.chunks.map(() => null), shown: emptySummary }
        await chain.update(seq, { sealed: await seal(`chain/${seq}`, left) })
      }
    },
    behind: async (seq) => eventsOf(await chain.where('seq').above(seq).sortBy('seq')),
    async replace(seq, events, currentState, givenUp) {
      const rows = await Promise.all(
        events.map(async (event) => ({ seq: event.seq, taken: 0 as const, sealed: await seal(`chain/${event.seq}`, event) })),
      )
      const piece = await held.globalPiece('standing', currentState)
      const lost = givenUp && (await seal('refused', droppedRow(givenUp)))
      await write(async () => {
        await chain.where('seq').above(seq).delete()
        await chain.bulkPut(rows)
        await database.pieces.put(piece)
        if (lost) await refused.add({ sealed: lost })
      })
    },
    async refused() {
      const rows = await refused.toArray()
      const found = await Promise.all(
        rows.map(async ({ id = 0, sealed }): Promise<RejectedChange | undefined> => {
          const value = z.object({ code: z.string(), intent: intentShape }).safeParse(await open('refused', sealed))
          if (!value.success) return undefined
          const { code, intent } = value.data
          return {
            id,
            code: Object.hasOwn(catalogue, code) ? (code as ErrorCode) : 'internal',
            shown: intent.shown,
            intent: intent as Intent,
          }
        }),
      )
      return found.filter((one) => one !== undefined)
    },
    forget: (id) => refused.delete(id),
  }
}

/** Keeps only the change, because its signed event was discarded. */
const droppedRow = ({ code, intent: { type, parts, shown } }: DroppedChange) => ({ code, intent: { type, parts, shown } })
