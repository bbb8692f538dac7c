/** Small encrypted values, padded so that their length does not reveal equal or similar content. */

import type { AccountKeys } from '../ports/sealer.ts'
import { encode } from './encoding/dag-cbor.ts'
import { decode } from './encoding/dag-cbor-read.ts'

/** Cells are padded to a multiple of this many bytes. */
const CELL = 128
const LENGTH = 4

export function sealCell(keys: AccountKeys, place: string, value: unknown): Uint8Array {
  const bytes = encode(value)
  const cell = new Uint8Array(Math.ceil((LENGTH + bytes.length) / CELL) * CELL)
  new DataView(cell.buffer).setUint32(0, bytes.length)
  cell.set(bytes, LENGTH)
  return keys.sealer.seal(place, cell)
}

/** Decrypts a cell. It is authenticated, so its shape needs no validation. Error: `seal-broken`. */
export function openCell<T>(keys: AccountKeys, place: string, sealed: Uint8Array): T {
  const cell = keys.sealer.open(place, sealed)
  const length = new DataView(cell.buffer, cell.byteOffset).getUint32(0)
  return decode<T>(cell.subarray(LENGTH, LENGTH + length))
}
