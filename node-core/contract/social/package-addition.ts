/**
 * An addition rebuilds a package from the one before it, so that an update sends only what is new. The receiver encrypts the
 * result with the package's own key and nonce, and accepts it only if it has the hash that the post names.
 *
 *     addition = box of: header length (4, big-endian) | header (JSON) | the new bytes of each edit, in order
 */
import { z } from 'zod'
import { count } from '../api/fields.ts'
import { VivimError } from '../errors.ts'
import { type PackageRef, packageRef } from './post.ts'
import { BOX_OVERHEAD, NONCE_BYTES, openBox, packagePurpose, parseJson, sealBox } from './share-package.ts'

const header = z.object({
  base: packageRef,
  nonce: z.array(z.int().min(0).max(255)).length(NONCE_BYTES),
  /** Each copies `kept` bytes at `from` in the base's plaintext, and then takes `added` new bytes. Zeros fill the rest. */
  edits: z.array(z.object({ from: count, kept: count, added: count })).max(8),
})
export type Addition = z.output<typeof header> & { bytes: Uint8Array }

export interface StoredPackage {
  ref: PackageRef
  bytes: Uint8Array
}

const additionPurpose = (id: string): string => `share-addition/${id}`
const viewOf = (bytes: Uint8Array): DataView => new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
const UNITS = new TextEncoder().encode('"units":[')

/** Where each part that can grow starts and ends: the manifest's head, its units and the rest of it, and the files. */
function sectionsOf(plain: Uint8Array): [start: number, end: number][] {
  const files = 4 + viewOf(plain).getUint32(0)
  let units = 4
  while (units < files && !UNITS.every((byte, at) => plain[units + at] === byte)) units++
  let end = plain.length
  while (end > files && plain[end - 1] === 0) end--
  return [
    [0, 4],
    [4, units],
    [units, files],
    [files, end],
  ]
}

/** `nonce` must be random. */
export async function sealAddition(id: string, base: StoredPackage, next: StoredPackage, nonce: Uint8Array): Promise<Uint8Array> {
  const before = await openBox(base.ref.key, packagePurpose(id), base.bytes)
  const after = await openBox(next.ref.key, packagePurpose(id), next.bytes)
  const earlier = sectionsOf(before)
  const parts = sectionsOf(after).map(([start, end], section) => {
    const [from = 0, to = 0] = earlier[section] ?? []
    let kept = 0
    while (from + kept < to && start + kept < end && before[from + kept] === after[start + kept]) kept++
    return { from, kept, bytes: after.subarray(start + kept, end) }
  })
  const edits = parts.map(({ from, kept, bytes }) => ({ from, kept, added: bytes.length }))
  const json = new TextEncoder().encode(
    JSON.stringify({ base: base.ref, nonce: [...next.bytes.subarray(0, NONCE_BYTES)], edits }),
  )
  const plain = new Uint8Array(edits.reduce((sum, { added }) => sum + added, 4 + json.length))
  viewOf(plain).setUint32(0, json.length)
  let at = 4
  for (const bytes of [json, ...parts.map((part) => part.bytes)]) {
    plain.set(bytes, at)
    at += bytes.length
  }
  return sealBox(next.ref.key, additionPurpose(id), plain, nonce)
}

/** Error: `package-invalid`. */
export async function openAddition(id: string, ref: PackageRef, sealed: Uint8Array): Promise<Addition> {
  const plain = await openBox(ref.key, additionPurpose(id), sealed)
  const end = 4 + (plain.length < 4 ? 0 : viewOf(plain).getUint32(0))
  return { ...parseJson(header, plain.subarray(4, end)), bytes: plain.subarray(end) }
}

/** The caller must check the result's hash before it stores or shows it. Error: `package-invalid`. */
export async function applyAddition(id: string, ref: PackageRef, addition: Addition, base: Uint8Array): Promise<Uint8Array> {
  const before = await openBox(addition.base.key, packagePurpose(id), base)
  const plain = new Uint8Array(Math.max(0, ref.size - BOX_OVERHEAD))
  let [written, read] = [0, 0]
  for (const { from, kept, added } of addition.edits) {
    if (written + kept + added > plain.length) throw new VivimError('package-invalid')
    plain.set(before.subarray(from, from + kept), written)
    plain.set(addition.bytes.subarray(read, read + added), written + kept)
    written += kept + added
    read += added
  }
  return sealBox(ref.key, packagePurpose(id), plain, Uint8Array.from(addition.nonce))
}
