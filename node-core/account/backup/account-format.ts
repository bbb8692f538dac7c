/**
 * The backup of one account: its signed events and its files, independent of the database engine.
 * Layout: as in `format.ts`, but with the magic `VIVA` and a file key wrapped for this account only.
 * Plaintext: DAG-CBOR records, each preceded by its length (uint32 BE). A `file` record is followed by the file's bytes.
 * Files come before events, because projections read text from them.
 */
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { blobId, did } from '../../contract/api/fields.ts'
import { signedEvent } from '../../contract/api/sync.ts'
import { damaged } from './format.ts'

export const accountMagic = Buffer.from('VIVA')
export const LENGTH_BYTES = 4

const record = z.discriminatedUnion('type', [
  z.object({ type: z.literal('start'), account: did, created: z.int(), product: z.string(), damaged: z.int().optional() }),
  z.object({ type: z.literal('file'), id: blobId, size: z.int().min(0) }),
  z.object({ type: z.literal('events'), events: z.array(signedEvent) }),
  z.object({ type: z.literal('end'), merkleRoot: z.custom<Uint8Array>((value) => value instanceof Uint8Array) }),
])
export type BackupRecord = z.output<typeof record>

export function encodeRecord(value: BackupRecord): Uint8Array {
  const encoded = encode(value)
  const length = Buffer.alloc(LENGTH_BYTES)
  length.writeUInt32BE(encoded.length)
  return Buffer.concat([length, encoded])
}

/** Error: `backup-damaged`. */
export function parseRecord(encoded: Uint8Array): BackupRecord {
  try {
    return record.parse(decode(encoded))
  } catch (cause) {
    throw damaged('A record is malformed.', cause)
  }
}
