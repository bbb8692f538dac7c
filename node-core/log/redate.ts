/**
 * Re-signs events created while a clock was ahead (docs/reference/protocol.md, Events). Timestamps increase along dependencies, so
 * future-dated events form a suffix that can be removed safely. This device then appends them again at the current time.
 * Other devices' events are included, because no other node accepted them and their authors may never reconnect.
 */
import { VivimError } from '../contract/errors.ts'
import { type EventType, eventTypes } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { RandomBytes } from '../ports/clock.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Transaction } from '../ports/storage.ts'
import { chunkKeyRange } from './chunk-place.ts'
import { positionByEventId, updateDigestIndex } from './digest-index.ts'
import { chunkOf, decodeChunk, encodeValue, openChunk, type SealedChunk, sealChunk } from './encoding/chunk.ts'
import { endOfChain } from './forks.ts'
import { type EndedChains, mergeLoneBranches, truncateChains } from './redate-chains.ts'
import { type EventRemap, remapParts } from './remap.ts'
import { endOfPeriod } from './run.ts'
import { isAuthority, updateCutoffs } from './stored-authority.ts'

export interface RedateDeps {
  /** Epoch milliseconds. Events after the five-minute period containing this time are re-signed. */
  latest: number
  /** This node's device. */
  signer: { did: Did; sealer: Sealer }
  random: RandomBytes
  /** Appends an event as this device and returns its id. */
  say(change: { type: EventType; chunks: SealedChunk[] }): Promise<Uint8Array>
}
interface LateEvent {
  position: number
  id: Uint8Array
  device: number
  seq: number
  type: EventType
}
interface StoredChunk {
  digest: Uint8Array
  size: number
  sealed: Uint8Array | null
}
const selectChunks = 'SELECT digest, size, sealed FROM chunk WHERE account = ? AND id BETWEEN ? AND ? ORDER BY id'

const PAGE = 100
const selectLate = `SELECT position, id, device, seq, type FROM event
  WHERE account = ? AND position > ? AND position <= ? AND milliseconds > ? ORDER BY position LIMIT ${PAGE}`
const selectFirst =
  'SELECT position, id, device, seq, type FROM event WHERE account = ? AND milliseconds > ? AND device = ? AND seq = 1'

/**
 * Returns the number of events removed. Uses one transaction, however long, so that user data is never absent from the log.
 * Marks projections for rebuild. Errors: as for `append`, and `seal-broken`.
 */
export async function reSign(tx: Transaction, account: number, parts: RedateDeps): Promise<number> {
  const { signer, say } = parts
  // Every chain has a signed event at the end of a period.
  const latest = endOfPeriod(parts.latest)
  if (!(await tx.get('SELECT 1 FROM device WHERE account = ? AND milliseconds > ?', [account, latest]))) return 0
  await updateDigestIndex(tx, account)
  const top = (await tx.get<{ named: number }>('SELECT named FROM account WHERE id = ?', [account]))?.named ?? 0
  const chains = await truncateChains(tx, account, latest)
  // No projection has version 0, so this forces a rebuild.
  await tx.run('UPDATE projection SET version = 0, position = NULL WHERE account = ?', [account])
  const places: EventRemap = new Map()
  let count = 0
  const again = async (event: LateEvent): Promise<void> => {
    const { did, cut = null } = chains.get(event.device) ?? {}
    const own = did === signer.did
    // Skip other devices' authority events, and fork reports: a remaining fork is detected again.
    const isRepeated = !isAuthority(event.type) || (own && event.type !== 'device.forked')
    const chunks = isRepeated && (cut === null || event.seq <= cut) ? await chunksOf(tx, account, event, own, places, parts) : []
    await drop(tx, account, event)
    count++
    const present = chunks.filter((chunk) => chunk !== undefined)
    if (present.length === 0) return
    const id = await say({ type: event.type, chunks: present })
    let part = 0
    places.set(event.id.toHex(), { id, parts: chunks.map((chunk) => chunk && part++) })
  }
  // The grant must be the chain's first event, regardless of log position.
  const first = await tx.get<LateEvent>(selectFirst, [account, latest, ownIn(chains, signer.did)])
  if (first) await again(first)
  for (let from = 0; ;) {
    const events = await tx.all<LateEvent>(selectLate, [account, from, top, latest])
    const last = events.at(-1)
    if (!last) break
    from = last.position
    for (const event of events) await again(event)
  }
  await mergeLoneBranches(tx, account)
  await updateCutoffs(tx, account, signer.sealer)
  const own = await tx.get<{ cut: number | null }>('SELECT cut FROM device WHERE account = ? AND did = ?', [account, signer.did])
  if (own?.cut !== null) throw new VivimError('event-revoked', 'This device’s grant is among the future-dated events.')
  return count
}

const ownIn = (chains: EndedChains, device: Did): number | null => [...chains].find(([, { did }]) => did === device)?.[0] ?? null

/** Prepares an event's chunks for re-signing. This device's chunks are reused unless they reference events. */
async function chunksOf(
  tx: Transaction,
  account: number,
  { position, type }: LateEvent,
  own: boolean,
  places: EventRemap,
  { signer: { sealer }, random }: RedateDeps,
): Promise<(SealedChunk | undefined)[]> {
  const chunks: (SealedChunk | undefined)[] = []
  const keys = [account, ...chunkKeyRange(account, position, position)]
  for (const { digest, size, sealed } of await tx.all<StoredChunk>(selectChunks, keys)) {
    if (!sealed) chunks.push(undefined)
    else if (own && !referencingTypes.includes(type)) chunks.push({ digest, size, sealed })
    else {
      const value = await remapPayload(tx, account, type, decodeChunk(openChunk(account, digest, sealed, sealer)), places)
      // Use a fresh salt: another node may re-sign the same content, and tombstones need distinct digests.
      chunks.push(sealChunk(account, chunkOf(encodeValue(value), random), sealer))
    }
  }
  return chunks
}

/** Event types whose payloads reference other events. */
const referencingTypes: readonly EventType[] = ['imports.vouched', 'device.revoked']

async function remapPayload(
  tx: Transaction,
  account: number,
  type: EventType,
  value: unknown,
  places: EventRemap,
): Promise<unknown> {
  if (type === 'imports.vouched') {
    const { parts, ...rest } = eventTypes[type].parse(value)
    return { ...rest, parts: remapParts(parts, places) }
  }
  if (type !== 'device.revoked') return value
  const { device, id } = eventTypes[type].parse(value)
  const stays = id === null || (await positionByEventId(tx, account, id)) !== undefined
  return stays ? value : { device, ...(await endOfChain(tx, account, device as Did)) }
}

async function drop(tx: Transaction, account: number, { position, id }: LateEvent): Promise<void> {
  const chunks = [account, ...chunkKeyRange(account, position, position)]
  await tx.run(
    `DELETE FROM chunk_name WHERE account = ? AND chunk BETWEEN ? AND ?
      AND digest IN (SELECT digest FROM chunk WHERE account = ? AND id BETWEEN ? AND ?)`,
    [...chunks, ...chunks],
  )
  await tx.run('DELETE FROM chunk WHERE account = ? AND id BETWEEN ? AND ?', chunks)
  await tx.run('DELETE FROM chunk_awaited WHERE account = ? AND chunk BETWEEN ? AND ?', chunks)
  await tx.run('DELETE FROM event_name WHERE account = ? AND id = ?', [account, id])
  await tx.run('DELETE FROM authority WHERE account = ? AND position = ?', [account, position])
  await tx.run('DELETE FROM event WHERE account = ? AND position = ?', [account, position])
}
