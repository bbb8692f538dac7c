/**
 * Packs account, event position and part index into one ordered key per chunk, which must be a safe integer.
 * The first 8,191 accounts have positive keys, with 30 bits for the position. Later accounts have negative keys, with 22.
 */

import { VivimError } from '../contract/errors.ts'
import type { Transaction } from '../ports/storage.ts'
import { defineMigration } from '../util/define-migration.ts'

/** 10 bits for the part: an event has at most 1,000. */
const PARTS = 2 ** 10
const EARLY = { accounts: 2 ** 13, positions: 2 ** 30 } as const
const LATE = { accounts: 2 ** 21 - 1, positions: 2 ** 22 } as const

/** The highest account number. */
export const MAX_ACCOUNT = EARLY.accounts + LATE.accounts - 1

const positionsOf = (account: number): number => (account < EARLY.accounts ? EARLY : LATE).positions

/** A chunk's key. Error: `internal` if the account, position or part is out of range. */
export function chunkKeyOf(account: number, position: number, part: number): number {
  const positions = positionsOf(account)
  if (account > MAX_ACCOUNT || position >= positions || part >= PARTS)
    throw new VivimError('internal', 'The chunk key space is exhausted.')
  const slot = account < EARLY.accounts ? account : EARLY.accounts - 1 - account
  return (slot * positions + position) * PARTS + part
}

/** The position of the event that a chunk belongs to. */
export const positionOfChunk = (account: number, key: number): number => Math.floor((key - chunkKeyOf(account, 0, 0)) / PARTS)

/** The inclusive key range for chunks of events at positions `from` through `to`. */
export const chunkKeyRange = (account: number, from: number, to: number): [number, number] => [
  chunkKeyOf(account, from, 0),
  chunkKeyOf(account, to, PARTS - 1),
]
/** The key range for all of an account's chunks. */
export const chunksOfAccount = (account: number): [number, number] => chunkKeyRange(account, 0, positionsOf(account) - 1)

/** Only a distributed store is given the account. The others derive it from the key, and refuse a value for it. */
export const insertChunk = (
  tx: Transaction,
  account: number,
  key: number,
  { digest, size, sealed }: { digest: Uint8Array; size: number; sealed: Uint8Array | null },
): Promise<unknown> =>
  tx.distributed
    ? tx.run('INSERT INTO chunk (account, id, digest, size, sealed) VALUES (?, ?, ?, ?, ?)', [account, key, digest, size, sealed])
    : tx.run('INSERT INTO chunk (id, digest, size, sealed) VALUES (?, ?, ?, ?)', [key, digest, size, sealed])

/** Makes the derived columns understand negative keys. They are virtual, so no row is rewritten. */
export const chunkKeysMigration = defineMigration(
  `
ALTER TABLE chunk DROP COLUMN account;
ALTER TABLE chunk DROP COLUMN position;
ALTER TABLE chunk ADD COLUMN account INTEGER
  GENERATED ALWAYS AS (CASE WHEN id < 0 THEN 8191 - (id >> 32) ELSE id >> 40 END) VIRTUAL;
ALTER TABLE chunk ADD COLUMN position INTEGER
  GENERATED ALWAYS AS ((id >> 10) & CASE WHEN id < 0 THEN 4194303 ELSE 1073741823 END) VIRTUAL;
`,
  {},
)
