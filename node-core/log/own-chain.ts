/** The state from which a local key continues its chain. */
import type { KeyObject } from 'node:crypto'
import { VivimError } from '../contract/errors.ts'
import type { Did } from '../contract/ids.ts'
import type { Sealer } from '../ports/sealer.ts'
import type { Transaction } from '../ports/storage.ts'
import { compareHlc, type Head, type Hlc } from './encoding/envelope.ts'

/** The keys needed to sign and encrypt an account's events. */
export interface Signer {
  did: Did
  key: KeyObject
  sealer: Sealer
}
/** Cached state of one device's chain. */
export interface Chain {
  owner: Did
  signer: Signer
  device: number
  seq: number
  prev: Uint8Array | null
  position: number
  time: Hlc
  deps: Head[]
  /** If true, timestamps only increment the counter and ignore the wall clock. */
  timeless: boolean
  /** Events and chunks written by this process that are not yet in the digest index. */
  unnamed: number
  /** Cached after the first event that needs the `share` capability. */
  mayShare?: boolean
}

interface DeviceRow {
  id: number
  did: Did
  part: Uint8Array
  seq: number
  head: Uint8Array
  milliseconds: number
  counter: number
  /** Log position of the head event. */
  position: number
  cut: number | null
}
const selectDevices =
  'SELECT id, did, part, seq, head, milliseconds, counter, position, cut FROM device WHERE account = ? ORDER BY did'

/** Loads a device's chain head and the heads of other devices that have advanced since. */
export async function loadChain(tx: Transaction, account: number, signer: Signer, timeless: boolean): Promise<Chain> {
  const owner = await tx.get<{ did: Did; named: number }>('SELECT did, named FROM account WHERE id = ?', [account])
  if (!owner) throw new VivimError('not-found')
  const devices = await tx.all<DeviceRow>(selectDevices, [account])
  const parts = devices.filter((device) => device.did === signer.did)
  const isForked = parts.some(({ part }) => part.length > 0)
  // Peers reject events on a forked chain, except those of a root key, which extends its longest segment.
  if (isForked && !timeless) throw new VivimError('event-fork')
  const own = parts.toSorted((a, b) => b.seq - a.seq || Buffer.compare(a.part, b.part))[0]
  // Any further event from a revoked device would be void.
  if (own && own.cut !== null) throw new VivimError('event-revoked')
  const times = (timeless ? devices.filter((device) => device === own) : devices).map(
    (device): Hlc => [device.milliseconds, device.counter],
  )
  // The first event of a root-authorized device lists no dependencies.
  const seen = own && own.seq > 1 ? own.position : 0
  return {
    owner: owner.did,
    signer,
    device: own?.id ?? devices.reduce((most, device) => Math.max(most, device.id), 0) + 1,
    seq: own?.seq ?? 0,
    prev: own?.head ?? null,
    // Positions are never reused, even if the last indexed events were removed.
    position: devices.reduce((most, device) => Math.max(most, device.position), owner.named),
    time: times.reduce((newest, time) => (compareHlc(time, newest) > 0 ? time : newest), [0, 0]),
    deps: timeless ? [] : newestOfEach(devices.filter((device) => device !== own && device.position > seen)),
    timeless,
    unnamed: 0,
  }
}

/** One head per device. For a forked device, uses the last one stored; the fork report references the rest. */
function newestOfEach(devices: readonly DeviceRow[]): Head[] {
  const newest = new Map<Did, DeviceRow>()
  for (const device of devices) if (device.position > (newest.get(device.did)?.position ?? 0)) newest.set(device.did, device)
  return [...newest.values()].map(({ did, seq, head }) => ({ device: did, seq, id: head }))
}
