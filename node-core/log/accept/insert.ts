/** Stores a received event and applies it to projections. */
import type { Transaction } from '../../ports/storage.ts'
import { insertEvent, upsertDevice } from '../append.ts'
import { chunkKeyOf, insertChunk } from '../chunk-place.ts'
import type { ProjectionBatch, StoredEvent } from '../projection.ts'
import { type StoredChains, type StoredDevice, segmentId, segmentsOf } from './chains.ts'
import type { ReadyEvent } from './check.ts'

/** Appends the event to its chain. Returns the updated device, which the caller persists with {@link saveDevice}. */
export async function insert(
  tx: Transaction,
  account: number,
  stored: StoredChains,
  { signed, proof, parts }: ReadyEvent,
  projections: readonly ProjectionBatch[],
): Promise<StoredDevice> {
  const { envelope, id, bytes, unsigned } = signed
  const { device: did, seq, time, type } = envelope
  const position = ++stored.position
  const [milliseconds, counter] = time
  const newest = { seq, head: id, milliseconds, counter, position }
  const { prev } = envelope
  // On a forked chain, find the segment that this event starts or extends.
  const known = segmentsOf(stored, did)
  const existing = known.find((one) => Buffer.compare(one.part, id) === 0)
  let device = known.length > 1 ? (existing ?? known.find((one) => prev && Buffer.compare(one.head, prev) === 0)) : known[0]
  if (device) Object.assign(device, newest)
  else {
    const local = 1 + [...stored.devices.values()].reduce((most, one) => Math.max(most, one.id), 0)
    device = { id: local, did, part: new Uint8Array(), parent: null, first: 1, ...newest }
    stored.devices.set(segmentId(device), device)
    // Save now, because projections query the device table.
    await saveDevice(tx, account, device, 0)
  }
  await tx.run(insertEvent, [account, position, id, device.id, seq, milliseconds, counter, type, proof.own ? bytes : unsigned])
  const event: StoredEvent = {
    account,
    owner: stored.owner,
    position,
    id,
    device: did,
    seq,
    time,
    type,
    parts: parts.map(({ digest, value, parsed }, part) => ({
      chunk: chunkKeyOf(account, position, part),
      digest,
      parsed,
      value: () => value,
    })),
  }
  for (const [part, { digest, sealed }] of parts.entries()) {
    const chunk = chunkKeyOf(account, position, part)
    await insertChunk(tx, account, chunk, { digest, size: sealed?.size ?? 0, sealed: sealed?.sealed ?? null })
    // The chunk counts as missing until it or its tombstone arrives.
    if (!sealed) await tx.run('INSERT INTO chunk_awaited (account, chunk) VALUES (?, ?)', [account, chunk])
  }
  for (const projection of projections) await projection.apply(tx, event)
  return device
}

/** Saves a device's chain head and adds `bytes` to its storage usage. */
export const saveDevice = (tx: Transaction, account: number, device: StoredDevice, bytes: number) =>
  tx.run(upsertDevice, [
    account,
    device.id,
    device.did,
    device.part,
    device.parent,
    device.first,
    device.seq,
    device.head,
    device.position,
    device.milliseconds,
    device.counter,
    bytes,
  ])
