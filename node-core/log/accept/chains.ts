/** Loads an account's stored chain state in the form that {@link checkNext} needs. */
import { VivimError } from '../../contract/errors.ts'
import { forkSchema } from '../../contract/events.ts'
import { type ChainId, chainIdOf, type Did } from '../../contract/ids.ts'
import type { Sealer } from '../../ports/sealer.ts'
import type { Transaction } from '../../ports/storage.ts'
import type { Authority } from '../authority.ts'
import { type Chains, emptyChains } from '../chain.ts'
import { eventAt } from '../digest-index.ts'
import { eventIdOf } from '../encoding/cid.ts'
import type { Envelope } from '../encoding/envelope.ts'
import { authorityFrom, readAuthorityEvents } from '../stored-authority.ts'

/** A device's local id and chain head. A forked chain has one of these per segment. */
export interface StoredDevice {
  id: number
  did: Did
  /** Id of the segment's first event; empty for the initial segment. */
  part: Uint8Array
  /** Local id of the preceding segment. */
  parent: number | null
  /** Sequence number of the segment's first event. */
  first: number
  seq: number
  head: Uint8Array
  milliseconds: number
  counter: number
  /** Log position of the head event. */
  position: number
}
/** All chains of an account as they are stored. */
export interface StoredChains {
  readonly owner: Did
  readonly chains: Chains
  /** Devices with at least one stored event. */
  readonly devices: Map<ChainId, StoredDevice>
  readonly authority: CachedAuthority
  /** The account's newest position. */
  position: number
}

const selectAuthorityPosition = 'SELECT max(position) AS position FROM authority WHERE account = ?'
const selectDevices =
  'SELECT id, did, part, parent, first, seq, head, milliseconds, counter, position FROM device WHERE account = ? ORDER BY did, part'

/** Authorization state cached at a log position. Reloaded after a newer authority event. */
export interface CachedAuthority {
  position: number
  authority: Authority
}
/** Reads the heads of all chains, each with the grant under which it acts. */
export async function loadChains(
  tx: Transaction,
  account: number,
  sealer: Sealer,
  known: CachedAuthority | undefined,
): Promise<StoredChains> {
  const row = await tx.get<{ did: Did; named: number }>('SELECT did, named FROM account WHERE id = ?', [account])
  if (!row) throw new VivimError('not-found')
  const newest = (await tx.get<{ position: number | null }>(selectAuthorityPosition, [account]))?.position ?? 0
  const authority =
    known?.position === newest ? known.authority : authorityFrom(row.did, await readAuthorityEvents(tx, account, sealer))
  const chains: Chains = { ...emptyChains(row.did), authority }
  const devices = new Map<ChainId, StoredDevice>()
  // Positions are never reused, even if the last indexed events were removed.
  let position = row.named
  const rows = await tx.all<StoredDevice>(selectDevices, [account])
  const parents = new Set(rows.map(({ parent }) => parent))
  for (const device of rows) {
    const { id, did, part, seq, head, milliseconds, counter } = device
    const time = [milliseconds, counter] as const
    const chain = segmentId(device)
    devices.set(chain, device)
    position = Math.max(position, device.position)
    if (part.length > 0) chains.forked.getOrInsert(did, []).push(chain)
    // A fork at sequence number 1 leaves an empty initial segment.
    if (seq === 0) continue
    chains.heads.set(chain, { seq, id: head, time, grant: authority.grants.get(did), closed: parents.has(id) })
    chains.events.set(head.toHex(), { device: did, seq, time })
  }
  return { owner: row.did, chains, devices, position, authority: { position: newest, authority } }
}

/** The id of a chain segment. */
export const segmentId = ({ did, part }: Pick<StoredDevice, 'did' | 'part'>): ChainId =>
  chainIdOf(did, part.length > 0 ? eventIdOf(part) : undefined)
/** All segments of a device's chain. */
export const segmentsOf = ({ chains, devices }: Pick<StoredChains, 'chains' | 'devices'>, did: Did): StoredDevice[] =>
  [did, ...(chains.forked.get(did) ?? [])].flatMap((part) => devices.get(part) ?? [])

/** A device's stored events with sequence number `seq`. There are several after a fork. */
export async function eventsAt(tx: Transaction, account: number, parts: readonly StoredDevice[], seq: number) {
  const found = []
  for (const { id, first, seq: last } of parts) {
    const event = seq >= first && seq <= last ? await eventAt(tx, account, id, seq) : undefined
    if (event) found.push(event)
  }
  return found
}

/** Loads the older events that an envelope references: dependencies, its predecessor and fork evidence. */
export async function loadDependencies(
  tx: Transaction,
  account: number,
  stored: StoredChains,
  { device: own, seq: number, prev, deps, type }: Envelope,
  first: unknown,
): Promise<void> {
  const { events } = stored.chains
  const named = prev ? [...deps, { device: own, seq: number - 1, id: prev }] : deps
  for (const { device, seq, id } of type === 'device.forked' ? [...named, ...forkEvidence(first)] : named) {
    if (events.get(id.toHex())) continue
    for (const found of await eventsAt(tx, account, segmentsOf(stored, device), seq))
      events.set(found.id.toHex(), { device, seq, time: [found.milliseconds, found.counter], followed: true })
  }
}

/** The events referenced by a `device.forked` payload. */
function forkEvidence(value: unknown): { device: Did; seq: number; id: Uint8Array }[] {
  const { data } = forkSchema.safeParse(value)
  if (!data) return []
  const device = data.device as Did
  const begins = data.tails.map(({ first }) => ({ device, seq: data.seq + 1, id: first }))
  const ends = data.tails.map(({ seq, id }) => ({ device, seq, id }))
  return [...(data.id ? [{ device, seq: data.seq, id: data.id }] : []), ...begins, ...ends]
}
