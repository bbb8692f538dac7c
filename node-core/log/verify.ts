/**
 * Read-only verification of a whole log: signatures, chains and payloads. Trusts only the envelopes, not projections or
 * denormalized columns.
 */

import { type ErrorCode, isVivimError, VivimError } from '../contract/errors.ts'
import { type EventType, erasedChunks, eventTypes } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Reader } from '../ports/storage.ts'
import { isEventValid } from './authority.ts'
import { advanceChain, type Chains, checkNext, emptyChains } from './chain.ts'
import { chunkKeyRange, chunksOfAccount } from './chunk-place.ts'
import { decodeChunk, openChunk } from './encoding/chunk.ts'
import { eventIdOf } from './encoding/cid.ts'
import { parseEnvelope, type SignedEnvelope } from './encoding/envelope.ts'
import { isAwaited } from './refill.ts'
import { isAuthority } from './stored-authority.ts'

/** The verification result. At most 1,000 problems are kept. */
export interface Verification {
  events: number
  chunks: number
  /** Chunks that are legitimately absent: tombstoned, part of a void event, or imported on another device and not copied yet. */
  dropped: number
  problems: Problem[]
}
/** `position` 0: the log as a whole. */
interface Problem {
  position: number
  event: string
  code: ErrorCode
  detail: string
}

interface EventRow {
  position: number
  id: Uint8Array
  envelope: Uint8Array
  device: Did | null
  seq: number
  milliseconds: number
  counter: number
  type: string
}
interface ChunkRow {
  part: number
  digest: Uint8Array
  sealed: Uint8Array | null
}
/** The start of each run not yet covered by a signature, keyed by the id of its latest event. */
type Unproved = Map<string, { position: number; event: string }>
/** Missing chunks, and the chunks listed in tombstones. */
interface Payloads {
  missing: Map<string, { position: number; type: string; made: { id: Uint8Array; device: Did; seq: number } }>
  named: Set<string>
}

const PAGE = 100
const PROBLEMS = 1000
const selectEvents = `SELECT e.position, e.id, e.envelope, d.did AS device, e.seq, e.milliseconds, e.counter, e.type
  FROM event e LEFT JOIN device d ON d.account = e.account AND d.id = e.device WHERE e.account = ? AND e.position > ? ORDER BY e.position LIMIT ?`
const selectChunks = 'SELECT part, digest, sealed FROM chunk WHERE account = ? AND id BETWEEN ? AND ? ORDER BY id'
const selectStray = `SELECT count(*) AS stray FROM chunk k WHERE k.account = ? AND k.id BETWEEN ? AND ?
  AND NOT EXISTS (SELECT 1 FROM event e WHERE e.account = k.account AND e.position = k.position)`

/** Verifies an account's log. Slow; reports the number of checked events to `onProgress`. */
export async function verifyLog(
  reader: Reader,
  account: { id: number; did: Did },
  sealer: Sealer,
  signal: AbortSignal,
  onProgress?: (events: number) => void,
): Promise<Verification> {
  const result: Verification = { events: 0, chunks: 0, dropped: 0, problems: [] }
  const report = (problem: Problem): void => void (result.problems.length < PROBLEMS && result.problems.push(problem))
  const chains = emptyChains(account.did)
  const payloads: Payloads = { missing: new Map(), named: new Set() }
  const unproved: Unproved = new Map()
  for (let from = 0; ;) {
    signal.throwIfAborted()
    const rows = await reader.all<EventRow>(selectEvents, [account.id, from, PAGE])
    for (const row of rows) {
      result.events++
      const chunks = await reader.all<ChunkRow>(selectChunks, [
        account.id,
        ...chunkKeyRange(account.id, row.position, row.position),
      ])
      result.chunks += chunks.length
      for (const error of faultsOf(account.id, row, chunks, chains, payloads, unproved, sealer)) {
        report({ position: row.position, event: eventIdOf(row.id), code: error.code, detail: error.detail ?? error.message })
      }
    }
    const last = rows.at(-1)
    if (!last) break
    from = last.position
    onProgress?.(result.events)
  }
  for (const [digest, { position, type, made }] of payloads.missing) {
    // A void event may lack chunks without a tombstone, since the tombstone would be void too.
    const isErased = payloads.named.has(digest) || !isEventValid(chains.authority, made)
    // Imported content is not mailed, and a partial device gets only some of it.
    const isImport = type === 'library.conversations-imported'
    if (isErased || (isImport && (await isAwaited(reader, account.id, Buffer.from(digest, 'hex'))))) result.dropped++
    else
      report({
        position,
        event: eventIdOf(made.id),
        code: 'event-chunks',
        detail: 'A part is missing and no tombstone names it.',
      })
  }
  for (const where of unproved.values())
    report({ ...where, code: 'event-signature', detail: 'It has no signature, and no later event of its device proves it.' })
  for (const detail of await headFaults(reader, account.id, chains))
    report({ position: 0, event: '', code: 'event-sequence', detail })
  const strays = await reader.get<{ stray: number }>(selectStray, [account.id, ...chunksOfAccount(account.id)])
  if (strays?.stray)
    report({ position: 0, event: '', code: 'event-chunks', detail: `${strays.stray} payload parts belong to no event.` })
  return result
}

/** Yields every problem with one event. Advances the chain where possible, so that one fault does not cascade. */
function* faultsOf(
  account: number,
  row: EventRow,
  chunks: readonly ChunkRow[],
  chains: Chains,
  payloads: Payloads,
  unproved: Unproved,
  sealer: Sealer,
): Generator<VivimError> {
  let signed: SignedEnvelope
  try {
    signed = parseEnvelope(row.envelope, { inRun: true })
  } catch (error) {
    yield caught(error)
    return
  }
  const { envelope } = signed
  if (Buffer.compare(signed.id, row.id) !== 0) yield new VivimError('event-not-canonical', 'The stored id is not the envelope’s.')
  const beside = [row.device, row.seq, row.milliseconds, row.counter, row.type]
  const claimed = [envelope.device, envelope.seq, ...envelope.time, envelope.type]
  if (beside.some((value, n) => value !== claimed[n]))
    yield new VivimError('event-not-canonical', 'The stored columns do not match the envelope.')
  let values: unknown[] = []
  try {
    values = openAll(account, signed, chunks, sealer)
  } catch (error) {
    yield caught(error)
  }
  let grant = chains.heads.get(envelope.device)?.grant
  let first: unknown
  let refused = false
  try {
    const alone = signed.sig.length > 0 || isAuthority(envelope.type)
    grant = checkNext(chains, signed, values[0], { carried: true, ...(alone ? {} : { verified: true }) })
    // Through the hash chain, a signature covers all earlier events of the run.
    const before = envelope.prev?.toHex() ?? ''
    const started = unproved.get(before) ?? { position: row.position, event: eventIdOf(row.id) }
    unproved.delete(before)
    if (!alone) unproved.set(signed.id.toHex(), started)
    first = values[0]
    for (const [part, value] of values.entries()) {
      const digest = envelope.chunks[part]
      if (value === undefined && digest)
        payloads.missing.set(digest.toHex(), {
          position: row.position,
          type: envelope.type,
          made: { id: signed.id, device: envelope.device, seq: envelope.seq },
        })
      for (const one of erasedChunks(envelope.type, value)) payloads.named.add(one.toHex())
    }
  } catch (error) {
    refused = true
    yield caught(error)
  }
  advanceChain(chains, signed, grant, first, { refused })
}

function caught(error: unknown): VivimError {
  if (isVivimError(error)) return error
  throw error
}

function openAll(account: number, signed: SignedEnvelope, chunks: readonly ChunkRow[], sealer: Sealer): unknown[] {
  const { chunks: digests, type } = signed.envelope
  if (chunks.length !== digests.length)
    throw new VivimError('event-chunks', `${chunks.length} parts where ${digests.length} were signed.`)
  const schema = Object.hasOwn(eventTypes, type) ? eventTypes[type as EventType] : undefined
  return digests.map((digest, part) => {
    const row = chunks[part]
    if (row?.part !== part || Buffer.compare(row.digest, digest) !== 0)
      throw new VivimError('event-chunks', `Part ${part} is not the one that was signed.`)
    if (!row.sealed) return undefined
    const value = decodeChunk(openChunk(account, digest, row.sealed, sealer))
    if (schema && !schema.safeParse(value).success) throw new VivimError('event-schema', `Part ${part} of ${type}.`)
    return value
  })
}

/** Compares chains with their recorded heads, the only way to detect a truncated log. */
async function headFaults(reader: Reader, account: number, { heads, forked, events }: Chains): Promise<string[]> {
  const rows = await reader.all<{ did: Did; seq: number; head: Uint8Array; closed: number }>(selectHeads, [account, account])
  const faults: string[] = []
  for (const { did, seq, head, closed } of rows) {
    const ends = [did, ...(forked.get(did) ?? [])].flatMap((part) => heads.get(part) ?? [])
    const sound = closed
      ? seq === 0 || events.get(head.toHex())?.seq === seq
      : ends.some((end) => end.seq === seq && Buffer.compare(end.id, head) === 0)
    if (!sound) faults.push(`The chain of ${did} ends at ${ends[0]?.seq ?? 0} where ${seq} events are on record.`)
  }
  return faults
}
// A segment with children is `closed`: it ends before its chain does.
const selectHeads = `SELECT did, seq, head, EXISTS (SELECT 1 FROM device p WHERE p.account = ? AND p.parent = d.id) AS closed
  FROM device d WHERE account = ?`
