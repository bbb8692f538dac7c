/** Reads an account's chain heads and the events a peer is missing. */
import { type SignedEvent, SYNC_CHANGES, SYNC_PARTS, type SyncPosition, type VectorClock } from '../../contract/api/sync.ts'
import { VivimError } from '../../contract/errors.ts'
import { type ChainId, chainIdOf, type Did } from '../../contract/ids.ts'
import { assertNotPaused } from '../../log/damage/rows.ts'
import { eventIdOf } from '../../log/encoding/cid.ts'
import { isSigned } from '../../log/encoding/envelope.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { plain, readEvents } from './read-events.ts'

/** The newest event of a device's chain, or of one branch of a forked chain. */
export interface ChainEnd {
  device: ChainId
  seq: number
  id: Uint8Array
}
/** A head with its local chain ID, parent branch, first sequence number and log position. */
export interface StoredHead extends ChainEnd {
  local: number
  parent: number | null
  first: number
  position: number
}
/** A snapshot of the local chain heads. */
export interface LogSnapshot {
  heads: StoredHead[]
  /** The newest event's log position, or 0 if the log is empty. */
  position: number
}
export interface Account {
  id: number
  sealer: Sealer
  /** Returns the IDs of the import chunks to send; omit to send all. Called only if the peer is missing events. */
  within?: (() => Promise<ReadonlySet<number>>) | undefined
}
/**
 * Events to send, in causal order. An unsigned event is authenticated by a later signed one, so each device's last event in
 * a page must be signed.
 */
export interface Page {
  events: SignedEvent[]
  /** Each event's chain and sequence number. */
  places: { device: ChainId; seq: number }[]
  /** The log position the peer reaches by accepting this page. */
  position: number
  more: boolean
}

/** Target page size, counting envelopes and payloads. A single signed run may exceed it. */
const PAGE_BYTES = 1024 * 1024
/** Maximum length of a page, and of a signed run, which arrives in one request. */
const MAX_POSITIONS = SYNC_CHANGES
/** Leaves one event of lookahead to find the end of the last run. */
const PAGE_EVENTS = MAX_POSITIONS - 1

const selectHeads =
  'SELECT id AS local, did, part, first, parent, seq, head AS id, position FROM device WHERE account = ? AND seq > 0 ORDER BY did, part'
const selectPlaced = `SELECT position FROM event_seq WHERE account = ? AND device = ? AND seq > ? AND position > ? AND position <= ?
  ORDER BY seq LIMIT ${MAX_POSITIONS}`
const selectTail =
  'SELECT position, device, seq FROM event WHERE account = ? AND position > ? AND position <= ? ORDER BY position'
const selectHere = 'SELECT digest FROM chunk WHERE account = ? AND id = ? AND sealed IS NOT NULL'
const selectId = `SELECT e.id FROM event_seq s JOIN event e ON e.account = s.account AND e.position = s.position
  WHERE s.account = ? AND s.device = ? AND s.seq = ?`
const selectTailId = 'SELECT id FROM event WHERE account = ? AND position > ? AND device = ? AND seq = ?'

/** The newest events of all devices. */
export async function readLogSnapshot(reader: Reader, account: number): Promise<LogSnapshot> {
  const rows = await reader.all<StoredHead & { did: Did; part: Uint8Array }>(selectHeads, [account])
  const heads = rows.map(({ did, part, ...head }): StoredHead => {
    return { ...head, device: chainIdOf(did, part.length > 0 ? eventIdOf(part) : undefined) }
  })
  return { heads, position: heads.reduce((most, head) => Math.max(most, head.position), 0) }
}

/** The local vector clock: `{device: seq}`. */
export const clockOf = ({ heads }: LogSnapshot): VectorClock => Object.fromEntries(heads.map(({ device, seq }) => [device, seq]))

/** An account's log epoch: a random value that changes whenever log positions become invalid. */
export async function epochOf(reader: Reader, account: number): Promise<Uint8Array> {
  const row = await reader.get<{ epoch: Uint8Array }>('SELECT epoch FROM account WHERE id = ?', [account])
  return plain(row?.epoch ?? new Uint8Array(16))
}

/** The position to resume after: the cursor if valid for this log, otherwise 0. */
export const resumePosition = (cursor: SyncPosition | null, epoch: Uint8Array, held: LogSnapshot): number =>
  cursor && Buffer.compare(cursor.epoch, epoch) === 0 && cursor.seq <= held.position ? cursor.seq : 0

/** Reads the next page of events after `floor` that `clock` does not cover. Skips the chains in `without`. Error: `repair-needed`. */
export async function readMissingEvents(
  reader: Reader,
  { within, ...account }: Account,
  held: LogSnapshot,
  clock: VectorClock | undefined,
  floor: number,
  without: ReadonlySet<ChainId> = new Set(),
): Promise<Page> {
  await assertNotPaused(reader, account.id)
  const lagging = new Map(
    held.heads
      .filter(({ device, seq, position }) => seq > (clock?.[device] ?? 0) && position > floor && !without.has(device))
      .map(({ local, device }) => [local, clock?.[device] ?? 0]),
  )
  if (lagging.size === 0) return { events: [], places: [], position: held.position, more: false }
  const positions = clock
    ? await positionsOf(reader, account.id, held, lagging, floor)
    : Array.from({ length: Math.min(MAX_POSITIONS, held.position - floor) }, (_, n) => floor + 1 + n)
  const given = { ...account, within: await within?.() }
  const events: SignedEvent[] = []
  const places: Page['places'] = []
  const names = new Map(held.heads.map(({ local, device }) => [local, device]))
  let size = 0
  /** Branches whose last event in the page is unsigned. A branch's first event continues its parent's run. */
  const open = new Set<number>()
  const starts = new Map(held.heads.map(({ local, first, parent }) => [local, { first, parent }]))
  /** The longest prefix of the page that has only complete signed runs. */
  let whole = { count: 0, position: floor }
  for await (const { position: next, local, seq, ...event } of readEvents(reader, given, positions)) {
    if (whole.count > 0 && (events.length >= PAGE_EVENTS || size >= PAGE_BYTES)) {
      const { count, position } = whole
      return { events: events.slice(0, count), places: places.slice(0, count), position, more: true }
    }
    const device = names.get(local)
    if (device === undefined) throw new VivimError('storage-corrupt', 'An event belongs to an unknown device.')
    places.push({ device, seq })
    size += event.envelope.length + event.chunks.reduce((sum, chunk) => sum + (chunk?.length ?? 0), 0)
    events.push(device.includes('#') ? { ...event, chain: device } : event)
    const follows = seq === starts.get(local)?.first ? starts.get(local)?.parent : null
    if (follows != null) open.delete(follows)
    if (isSigned(event.envelope)) open.delete(local)
    else open.add(local)
    if (open.size === 0) whole = { count: events.length, position: next }
  }
  const more = positions.length === MAX_POSITIONS
  return { events, places, position: more ? (positions.at(-1) ?? floor) : held.position, more }
}

/** Positions of the earliest events after each chain's sequence number in `lagging`: one page plus lookahead. */
async function positionsOf(
  reader: Reader,
  account: number,
  held: LogSnapshot,
  lagging: ReadonlyMap<number, number>,
  floor: number,
): Promise<number[]> {
  // Read first, so an event indexed concurrently is found twice instead of missed.
  const named = await indexedUpTo(reader, account)
  const found = new Set<number>()
  for (const [local, seq] of lagging) {
    const rows = await reader.all<{ position: number }>(selectPlaced, [account, local, seq, floor, held.position])
    for (const { position } of rows) found.add(position)
  }
  const tail = await reader.all<{ position: number; device: number; seq: number }>(selectTail, [
    account,
    Math.max(named, floor),
    held.position,
  ])
  for (const { position, device, seq } of tail) if (seq > (lagging.get(device) ?? Number.POSITIVE_INFINITY)) found.add(position)
  return [...found].sort((a, b) => a - b).slice(0, MAX_POSITIONS)
}

async function indexedUpTo(reader: Reader, account: number): Promise<number> {
  return (await reader.get<{ named: number }>('SELECT named FROM account WHERE id = ?', [account]))?.named ?? 0
}

/** Pages through the digests of stored chunks. `next` is null on the last page. */
export async function readParts(
  reader: Reader,
  account: number,
  places: ReadonlySet<number>,
  after: number | null,
): Promise<{ parts: Uint8Array[]; next: number | null }> {
  // A late account's places are all negative, but a cursor is not.
  const sorted = [...places].filter((place) => Math.abs(place) > (after ?? -1)).sort((a, b) => Math.abs(a) - Math.abs(b))
  const page = sorted.slice(0, SYNC_PARTS)
  const parts: Uint8Array[] = []
  for (const place of page) {
    const row = await reader.get<{ digest: Uint8Array }>(selectHere, [account, place])
    if (row) parts.push(plain(row.digest))
  }
  return { parts, next: sorted.length > page.length ? Math.abs(page.at(-1) ?? 0) : null }
}

/** A device's first event, or undefined if it has none or its chain forked. */
export async function readFirst(reader: Reader, account: Omit<Account, 'within'>, device: Did): Promise<SignedEvent | undefined> {
  const held = await readLogSnapshot(reader, account.id)
  const head = held.heads.find((one) => one.device === device)
  const [position] = head ? await positionsOf(reader, account.id, held, new Map([[head.local, 0]]), 0) : []
  if (position === undefined) return undefined
  for await (const { envelope, chunks } of readEvents(reader, account, [position])) return { envelope, chunks }
  return undefined
}

/** Looks up an event ID by chain and sequence number. */
export async function readId(
  reader: Reader,
  account: number,
  held: LogSnapshot,
  device: ChainId,
  seq: number,
): Promise<Uint8Array | undefined> {
  const head = held.heads.find((one) => one.device === device)
  if (!head || seq > head.seq) return undefined
  const named = await indexedUpTo(reader, account)
  const row =
    (await reader.get<{ id: Uint8Array }>(selectId, [account, head.local, seq])) ??
    (await reader.get<{ id: Uint8Array }>(selectTailId, [account, named, head.local, seq]))
  return row?.id
}
