/**
 * Finds damaged events and chunks. A damaged chunk's bytes move to its row in `damage`, and the chunk is awaited like one that has
 * not synced. Columns that only repeat an intact envelope are corrected.
 */
import { attempt } from '../../contract/attempt.ts'
import { erasedChunks } from '../../contract/events.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Transaction, Transactor } from '../../ports/storage.ts'
import { chunkKeyOf, chunkKeyRange, chunksOfAccount, insertChunk } from '../chunk-place.ts'
import { decodeChunk, isIntact, openChunk } from '../encoding/chunk.ts'
import { isSigned, parseEnvelope, type SignedEnvelope, verifyEnvelope } from '../encoding/envelope.ts'
import type { Projection } from '../projection.ts'
import { putEvent } from './events.ts'
import { type LostPart, listQuery, runQuery } from './rows.ts'

export interface Scan {
  account: number
  sealer: Sealer
  projections: readonly Projection[]
  /** Signatures take most of the time. */
  withSignatures?: boolean | undefined
  /** Runs between transactions. It throws to end the scan. */
  rest(): Promise<void>
}
interface Step extends Scan {
  tx: Transaction
  /** The digests that tombstones name. */
  erased(): Promise<ReadonlySet<string>>
}
interface EventRow {
  position: number
  id: Uint8Array
  envelope: Uint8Array
  did: string | null
  seq: number
  milliseconds: number
  counter: number
  type: string
}
interface ChunkRow {
  id: number
  digest: Uint8Array
  sealed: Uint8Array | null
}

/** Per transaction, so that other writes wait only some milliseconds. */
const STEP = { events: 200, bytes: 4 * 2 ** 20 } as const

/** Losing one of these gives nobody access. A tag is not among them, because removing one narrows a token. */
const contentTypes: readonly string[] = [
  'library.conversations-imported',
  'library.conversation-edited',
  'library.note-written',
  'library.note-compacted',
  'imports.started',
  'imports.vouched',
  'imports.completed',
]

const selectEvents = `SELECT e.position, e.id, e.envelope, d.did, e.seq, e.milliseconds, e.counter, e.type FROM event e
  LEFT JOIN device d ON d.account = e.account AND d.id = e.device WHERE e.account = ? AND e.position > ? ORDER BY e.position LIMIT ?`
const selectChunks = 'SELECT id, digest, sealed FROM chunk WHERE account = ? AND id BETWEEN ? AND ? ORDER BY id'
const selectLostEvents = `SELECT DISTINCT k.position FROM chunk k WHERE k.account = ? AND k.id BETWEEN ? AND ?
  AND NOT EXISTS (SELECT 1 FROM event e WHERE e.account = k.account AND e.position = k.position)`
const selectTombstones = `SELECT e.type, k.digest, k.sealed FROM chunk k JOIN event e ON e.account = k.account AND e.position = k.position
  WHERE k.account = ? AND k.id BETWEEN ? AND ? AND k.sealed IS NOT NULL
  AND (e.type LIKE '%deleted' OR e.type LIKE '%erased' OR e.type LIKE '%compacted')`
const selectApplied = "SELECT 1 FROM projection WHERE account = ? AND name = 'library' AND (position IS NULL OR position >= ?)"

export async function scanLog(storage: Transactor, scan: Scan): Promise<void> {
  const { account } = scan
  for (let after: number | undefined = 0; after !== undefined;) {
    const from: number = after
    after = await storage.transaction((tx) => {
      let named: Promise<Set<string>> | undefined
      return scanStep({ ...scan, tx, erased: () => (named ??= erasedDigests(tx, scan)) }, from)
    })
    if (after !== undefined) await scan.rest()
  }
  await storage.transaction(async (tx) => {
    for (const { position } of await tx.all<{ position: number }>(selectLostEvents, [account, ...chunksOfAccount(account)]))
      await runQuery(tx, listQuery(account, { kind: 'event', place: position, applied: 1 }))
  })
}

/** Returns the position to continue after, or undefined at the end. */
async function scanStep(step: Step, after: number): Promise<number | undefined> {
  const { tx, account } = step
  const events = await tx.all<EventRow>(selectEvents, [account, after, STEP.events])
  let bytes = 0
  for (const event of events) {
    const rows = await tx.all<ChunkRow>(selectChunks, [account, ...chunkKeyRange(account, event.position, event.position)])
    const envelope = (await checkEvent(step, event))?.envelope
    const stored = new Map(rows.map((row) => [row.id, row]))
    const signed = envelope?.chunks.map((digest, part) => ({ id: chunkKeyOf(account, event.position, part), digest }))
    for (const { id, digest } of signed ?? rows) {
      await checkChunk(step, { position: event.position, type: envelope?.type ?? event.type }, id, digest, stored.get(id))
      bytes += stored.get(id)?.sealed?.length ?? 0
    }
    if (bytes >= STEP.bytes) return event.position
  }
  return events[STEP.events - 1]?.position
}

/** Returns the envelope if it is intact. */
async function checkEvent({ tx, account, withSignatures }: Step, row: EventRow): Promise<SignedEnvelope | undefined> {
  const signed = attempt(() => {
    const parsed = parseEnvelope(row.envelope, { inRun: true })
    const isProved = !withSignatures || !isSigned(row.envelope) || verifyEnvelope(parsed)
    return isProved && Buffer.compare(parsed.id, row.id) === 0 ? parsed : undefined
  })
  if (signed) {
    const { device, seq, time, type } = signed.envelope
    const matches = [device, seq, ...time, type].join() === [row.did, row.seq, row.milliseconds, row.counter, row.type].join()
    if (matches || (await putEvent(tx, account, row.position, signed))) return signed
  }
  await runQuery(tx, listQuery(account, { kind: 'event', place: row.position }))
  return undefined
}

async function checkChunk(
  { tx, account, sealer, projections, erased }: Step,
  { position, type }: Pick<EventRow, 'position' | 'type'>,
  chunk: number,
  digest: Uint8Array,
  row: ChunkRow | undefined,
): Promise<void> {
  if (!row) await insertChunk(tx, account, chunk, { digest, size: 0, sealed: null })
  else if (Buffer.compare(row.digest, digest) !== 0)
    await tx.run('UPDATE chunk SET digest = ? WHERE account = ? AND id = ?', [digest, account, chunk])
  if (row && (!row.sealed || isIntact(account, digest, row.sealed, sealer))) return

  let known: LostPart | undefined
  for (const projection of projections) known ??= await projection.describe?.(tx, account, chunk)
  // A lost row may have been erased or awaited before. A repair must not bring back what was deleted.
  if (!row && !known && (await erased()).has(digest.toHex())) return
  const place = [account, chunk]
  await tx.run('INSERT INTO chunk_name (account, chunk, digest) VALUES (?, ?, ?) ON CONFLICT DO NOTHING', [...place, digest])
  const awaited = await tx.run('INSERT INTO chunk_awaited (account, chunk) VALUES (?, ?) ON CONFLICT DO NOTHING', place)
  if (!row && awaited.changes === 0) return
  const applied = Number((await tx.get(selectApplied, [account, position])) !== undefined)
  const lost = { content: type, pauses: Number(!contentTypes.includes(type)), applied, ...known }
  await runQuery(tx, listQuery(account, { kind: 'chunk', place: chunk, ...lost }, row?.sealed))
  await tx.run('UPDATE chunk SET sealed = NULL WHERE account = ? AND id = ?', place)
}

async function erasedDigests(tx: Transaction, { account, sealer }: Scan): Promise<Set<string>> {
  const rows = await tx.all<{ type: string; digest: Uint8Array; sealed: Uint8Array }>(selectTombstones, [
    account,
    ...chunksOfAccount(account),
  ])
  return new Set(
    rows
      .flatMap(
        ({ type, digest, sealed }) =>
          attempt(() => erasedChunks(type, decodeChunk(openChunk(account, digest, sealed, sealer)))) ?? [],
      )
      .map((digest) => digest.toHex()),
  )
}
