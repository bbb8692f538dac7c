/**
 * Saying anew what was signed while a clock was ahead (PROTOCOL.md, Events). Times grow along causes: what is dated far ahead
 * is the end of a log, and the rest is sound without it. So it is taken out, and this node's device says it again as of now.
 * That goes for what other devices gave this node as well: nobody else took it, and they may never come again.
 */
import { VivimError } from '../contract/errors.ts'
import { type EventType, eventTypes } from '../contract/events.ts'
import type { Did } from '../contract/ids.ts'
import type { RandomBytes } from '../ports/clock.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Transaction } from '../ports/storage.ts'
import { hexOf } from './chain.ts'
import { chunkOf, encodeValue, openChunk, type SealedChunk, sealChunk, valueIn } from './chunk.ts'
import { chunksBetween } from './chunk-place.ts'
import { endOfChain } from './forks.ts'
import { noteNames, positionNamed } from './names.ts'
import { type Places, presentParts } from './places.ts'
import { type EndedChains, endChains, joinTails } from './redate-chains.ts'
import { endOfPeriod } from './run.ts'
import { isAuthority, settleCuts } from './stored-authority.ts'

export interface RedateDeps {
  /** Milliseconds: what is dated later is said anew, but for what lies in the same five minutes. */
  latest: number
  /** This node's device. */
  signer: { did: Did; sealer: Sealer }
  random: RandomBytes
  /** Appends an event of that device to the log; answers its id. */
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
const selectChunks = 'SELECT digest, size, sealed FROM chunk WHERE id BETWEEN ? AND ? ORDER BY id'

const PAGE = 100
const selectLate = `SELECT position, id, device, seq, type FROM event
  WHERE account = ? AND position > ? AND position <= ? AND milliseconds > ? ORDER BY position LIMIT ${PAGE}`
const selectFirst =
  'SELECT position, id, device, seq, type FROM event WHERE account = ? AND milliseconds > ? AND device = ? AND seq = 1'

/**
 * Answers how many events were taken out. All happens in one transaction, however long: what a person wrote is in the log at
 * every moment. Projections are marked to be made anew. Errors: those of an append, `seal-broken`.
 */
export async function reSign(tx: Transaction, account: number, parts: RedateDeps): Promise<number> {
  const { signer, say } = parts
  // there every chain has a signature to end with
  const latest = endOfPeriod(parts.latest)
  if (!(await tx.get('SELECT 1 FROM device WHERE account = ? AND milliseconds > ?', [account, latest]))) return 0
  await noteNames(tx, account)
  const top = (await tx.get<{ named: number }>('SELECT named FROM account WHERE id = ?', [account]))?.named ?? 0
  const chains = await endChains(tx, account, latest)
  // version 0 is no projection's
  await tx.run('UPDATE projection SET version = 0, position = NULL WHERE account = ?', [account])
  const places: Places = new Map()
  let count = 0
  const again = async (event: LateEvent): Promise<void> => {
    const { did, cut = null } = chains.get(event.device) ?? {}
    const own = did === signer.did
    // each device speaks of others for itself, and a fork is found again where there still is one
    const speaks = !isAuthority(event.type) || (own && event.type !== 'device.forked')
    const chunks = speaks && (cut === null || event.seq <= cut) ? await chunksOf(tx, account, event, own, places, parts) : []
    await drop(tx, account, event)
    count++
    const present = chunks.filter((chunk) => chunk !== undefined)
    if (present.length === 0) return
    const id = await say({ type: event.type, chunks: present })
    let part = 0
    places.set(hexOf(event.id), { id, parts: chunks.map((chunk) => chunk && part++) })
  }
  // a chain begins with its grant, whatever had come here before it
  const first = await tx.get<LateEvent>(selectFirst, [account, latest, ownIn(chains, signer.did)])
  if (first) await again(first)
  for (let from = 0; ; ) {
    const events = await tx.all<LateEvent>(selectLate, [account, from, top, latest])
    const last = events.at(-1)
    if (!last) break
    from = last.position
    for (const event of events) await again(event)
  }
  await joinTails(tx, account)
  await settleCuts(tx, account, signer.sealer)
  const own = await tx.get<{ cut: number | null }>('SELECT cut FROM device WHERE account = ? AND did = ?', [account, signer.did])
  if (own?.cut !== null) throw new VivimError('event-revoked', 'What let this device in is among it.')
  return count
}

const ownIn = (chains: EndedChains, device: Did): number | null => [...chains].find(([, { did }]) => did === device)?.[0] ?? null

/** An event's parts, ready to be said again. Those of this device stay as they are, but for those that name what is gone. */
async function chunksOf(
  tx: Transaction,
  account: number,
  { position, type }: LateEvent,
  own: boolean,
  places: Places,
  { signer: { sealer }, random }: RedateDeps,
): Promise<(SealedChunk | undefined)[]> {
  const chunks: (SealedChunk | undefined)[] = []
  for (const { digest, size, sealed } of await tx.all<StoredChunk>(selectChunks, chunksBetween(account, position, position))) {
    if (!sealed) chunks.push(undefined)
    else if (own && !naming.includes(type)) chunks.push({ digest, size, sealed })
    else {
      const value = await renamed(tx, account, type, valueIn(openChunk(account, digest, sealed, sealer)), places)
      // another node may say the same: a tombstone finds each by a digest of its own
      chunks.push(sealChunk(account, chunkOf(encodeValue(value), random), sealer))
    }
  }
  return chunks
}

/** Types whose parts name events. */
const naming: readonly EventType[] = ['imports.vouched', 'device.revoked']

async function renamed(tx: Transaction, account: number, type: EventType, value: unknown, places: Places): Promise<unknown> {
  if (type === 'imports.vouched') {
    const { parts, ...rest } = eventTypes[type].parse(value)
    return { ...rest, parts: presentParts(parts, places) }
  }
  if (type !== 'device.revoked') return value
  const { device, id } = eventTypes[type].parse(value)
  const stays = id === null || (await positionNamed(tx, account, id)) !== undefined
  return stays ? value : { device, ...(await endOfChain(tx, account, device as Did)) }
}

async function drop(tx: Transaction, account: number, { position, id }: LateEvent): Promise<void> {
  const chunks = chunksBetween(account, position, position)
  await tx.run(
    `DELETE FROM chunk_name WHERE account = ? AND digest IN (SELECT digest FROM chunk WHERE id BETWEEN ? AND ?) AND chunk BETWEEN ? AND ?`,
    [account, ...chunks, ...chunks],
  )
  await tx.run('DELETE FROM chunk WHERE id BETWEEN ? AND ?', chunks)
  await tx.run('DELETE FROM chunk_awaited WHERE chunk BETWEEN ? AND ?', chunks)
  await tx.run('DELETE FROM event_name WHERE account = ? AND id = ?', [account, id])
  await tx.run('DELETE FROM authority WHERE account = ? AND position = ?', [account, position])
  await tx.run('DELETE FROM event WHERE account = ? AND position = ?', [account, position])
}
