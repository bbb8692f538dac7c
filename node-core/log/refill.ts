/** Tracks chunks that were missing when their events arrived, and applies them once received. */
import { attempt } from '../contract/attempt.ts'
import { type EventType, eventTypes } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Reader, Transaction, Transactor } from '../ports/storage.ts'
import { chunkKeyOf, chunksOfAccount, positionOfChunk } from './chunk-place.ts'
import { isListedChunk, listQuery, runQuery, selectPausing } from './damage/rows.ts'
import { chunksByDigest } from './digest-index.ts'
import { decodeChunk, openChunk, sealChunk } from './encoding/chunk.ts'
import { digestOf } from './encoding/cid.ts'
import { limits } from './encoding/envelope.ts'
import type { Projection, StoredPart } from './projection.ts'
import { assertWithinQuota } from './quota.ts'
import { keptField, ownerOf } from './read.ts'
import { upToDateProjections } from './rebuild.ts'

const selectAwaited = `SELECT k.id, k.digest FROM chunk_awaited a JOIN chunk k ON k.account = a.account AND k.id = a.chunk
  WHERE a.account = ? AND a.chunk > ?
  -- a projection that is made anew awaits everything until it has met the tombstones
  AND NOT EXISTS (SELECT 1 FROM projection p WHERE p.account = ? AND (p.position IS NOT NULL OR p.version = 0))
  -- the other chunks may be those that a damaged tombstone erased
  AND (${isListedChunk('a.chunk')} OR NOT EXISTS (${selectPausing}))
  AND (? = '' OR EXISTS (SELECT 1 FROM event e WHERE e.account = ? AND e.position = k.position AND e.type = ?))
  ORDER BY a.chunk LIMIT ?`
/** Cap on the count of missing chunks. */
const MANY = 100_000
const countAwaited = `SELECT count(*) AS count FROM (SELECT 1 FROM chunk_awaited WHERE account = ? LIMIT ${MANY}) awaited`

/** Keys and digests of up to `limit` missing chunks after the key `after`, of all events or those of one type. */
export function awaitedChunks(reader: Reader, account: number, after: number, limit: number, type: EventType | '' = '') {
  const parameters = [account, after, account, account, account, type, account, type, limit]
  return reader.all<{ id: number; digest: Uint8Array }>(selectAwaited, parameters)
}

/** Counts missing chunks, up to 100,000. */
export const awaitedCount = async (reader: Reader, account: number): Promise<number> =>
  (await reader.get<{ count: number }>(countAwaited, [account]))?.count ?? 0

/** Whether some chunks are still on another device. Damaged ones do not count. */
export const isPartlyCopied = async (reader: Reader, account: number): Promise<boolean> =>
  (await reader.get(`SELECT 1 FROM chunk_awaited a WHERE a.account = ? AND NOT ${isListedChunk('a.chunk')} LIMIT 1`, [
    account,
    account,
  ])) !== undefined

/** The range of keys that `chunk_name` lacks. Read it first, so that a chunk which is indexed meanwhile is not missed. */
async function unindexedKeys(reader: Reader, account: number): Promise<[number, number]> {
  const { named = 0 } = (await reader.get<{ named: number }>('SELECT named FROM account WHERE id = ?', [account])) ?? {}
  return [chunkKeyOf(account, named + 1, 0), chunksOfAccount(account)[1]]
}

/** Whether a chunk with this digest is missing. */
export async function isAwaited(reader: Reader, account: number, digest: Uint8Array): Promise<boolean> {
  const [first] = await unindexedKeys(reader, account)
  const sql = `SELECT 1 FROM chunk_name n JOIN chunk_awaited a ON a.account = n.account AND a.chunk = n.chunk
    WHERE n.account = ? AND n.digest = ?
    UNION ALL SELECT 1 FROM chunk_awaited a JOIN chunk k ON k.account = a.account AND k.id = a.chunk
    WHERE a.account = ? AND a.chunk >= ? AND k.digest = ?`
  return (await reader.get(sql, [account, digest, account, first, digest])) !== undefined
}

// Several events may share a chunk. Prefer a row that has the bytes.
const selectNamed = `SELECT k.digest, k.sealed FROM chunk_name n JOIN chunk k ON k.account = n.account AND k.id = n.chunk
  WHERE n.account = ? AND n.digest = ? ORDER BY k.sealed IS NULL LIMIT 1`
const selectUnnamed = 'SELECT digest, sealed FROM chunk WHERE account = ? AND id BETWEEN ? AND ? AND digest = ?'

/** A chunk's plaintext bytes, or undefined if missing. Errors: `seal-broken`, `event-chunks`. */
export async function chunkBytes(
  reader: Reader,
  account: number,
  sealer: Sealer,
  digest: Uint8Array,
): Promise<Uint8Array | undefined> {
  const unindexed = await unindexedKeys(reader, account)
  const found =
    (await reader.get<{ sealed: Uint8Array | null }>(selectNamed, [account, digest])) ??
    (await reader.get<{ sealed: Uint8Array | null }>(selectUnnamed, [account, ...unindexed, digest]))
  return found?.sealed ? openChunk(account, digest, found.sealed, sealer) : undefined
}

interface EventRow {
  position: number
  id: Uint8Array
  did: Did
  device: number
  seq: number
  milliseconds: number
  counter: number
  type: string
  cut: number | null
  kept: number | null
  head: number
}
const selectEvent = `SELECT e.position, e.id, d.did, e.device, e.seq, e.milliseconds, e.counter, e.type, d.cut, d.kept, d.seq AS head
  FROM event e JOIN device d ON d.account = e.account AND d.id = e.device
  WHERE e.account = ? AND e.position = ? AND EXISTS (SELECT 1 FROM chunk_awaited w WHERE w.account = e.account AND w.chunk = ?)`

/** Stores and applies missing chunks, and returns how many. Ignores unrequested or invalid ones. Error: `quota-exceeded`. */
export async function refill(
  storage: Transactor,
  account: number,
  sealer: Sealer,
  projections: readonly Projection[],
  chunks: readonly Uint8Array[],
): Promise<number> {
  let taken = 0
  for (const bytes of chunks) {
    if (bytes.length > limits.chunkBytes) continue
    if (await storage.transaction((tx) => refillOne(tx, account, sealer, projections, bytes))) taken++
  }
  return taken
}

async function refillOne(
  tx: Transaction,
  account: number,
  sealer: Sealer,
  projections: readonly Projection[],
  bytes: Uint8Array,
): Promise<boolean> {
  // A running rebuild may already be past this chunk's event.
  if ((await upToDateProjections(tx, account, projections)).length < projections.length) return false
  let taken = false
  for (const chunk of await chunksByDigest(tx, account, [digestOf(bytes)])) {
    const event = await tx.get<EventRow>(selectEvent, [account, positionOfChunk(account, chunk), chunk])
    if (event && (await refillAt(tx, account, sealer, projections, bytes, chunk, event))) taken = true
  }
  return taken
}

async function refillAt(
  tx: Transaction,
  account: number,
  sealer: Sealer,
  projections: readonly Projection[],
  bytes: Uint8Array,
  chunk: number,
  event: EventRow,
): Promise<boolean> {
  const value = attempt(() => decodeChunk(bytes))
  const schema = Object.hasOwn(eventTypes, event.type) ? eventTypes[event.type as EventType] : undefined
  if (value === undefined || (schema && !schema.safeParse(value).success)) return false
  const { sealed, size, digest } = sealChunk(account, bytes, sealer)
  const damage = await tx.get<{ applied: number; pauses: number }>(
    "DELETE FROM damage WHERE account = ? AND kind = 'chunk' AND place = ? RETURNING applied, pauses",
    [account, chunk],
  )
  // A damaged chunk still counts against the quota. Whatever was derived without it needs a rebuild.
  if (damage) await runQuery(tx, listQuery(account, { kind: 'index', pauses: damage.pauses }))
  else {
    await assertWithinQuota(tx, account, sealed.length)
    await tx.run('UPDATE device SET used = used + ? WHERE account = ? AND id = ?', [sealed.length, account, event.device])
  }
  await tx.run('UPDATE chunk SET size = ?, sealed = ? WHERE account = ? AND id = ?', [size, sealed, account, chunk])
  await tx.run('DELETE FROM chunk_awaited WHERE account = ? AND chunk = ?', [account, chunk])
  if (event.cut !== null && event.seq > (event.kept ?? event.cut)) return true
  const part: StoredPart = { chunk, digest, value: () => value }
  const owner = await ownerOf(tx, account)
  const { position, id, did: device, seq, milliseconds, counter, type } = event
  for (const projection of projections) {
    if (damage?.applied && projection.name === 'library') continue
    const stored = { account, owner, position, id, device, seq, time: [milliseconds, counter] as const, type }
    await projection.apply(tx, { ...stored, ...keptField(event), parts: [part], refilled: true })
  }
  return true
}
