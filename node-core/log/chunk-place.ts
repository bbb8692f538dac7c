/** Packs account, event position and part index into one ordered integer key per chunk. */
import { VivimError } from '../contract/errors.ts'

/** 10 bits for the part: an event has at most 1,000. */
const PARTS = 2 ** 10
/** 30 bits for the position and 13 for the account keep the key a safe integer. */
const POSITIONS = 2 ** 30
const ACCOUNTS = 2 ** 13

/** A chunk's key. Error: `internal` beyond 8,191 accounts or 2^30 events per account. */
export function chunkKeyOf(account: number, position: number, part: number): number {
  if (account >= ACCOUNTS || position >= POSITIONS || part >= PARTS)
    throw new VivimError('internal', 'The chunk key space is exhausted.')
  return (account * POSITIONS + position) * PARTS + part
}

/** The inclusive key range for chunks of events at positions `from` through `to`. */
export const chunkKeyRange = (account: number, from: number, to: number): [number, number] => [
  chunkKeyOf(account, from, 0),
  chunkKeyOf(account, to, PARTS - 1),
]
/** The key range for all of an account's chunks. */
export const chunksOfAccount = (account: number): [number, number] => chunkKeyRange(account, 0, POSITIONS - 1)
