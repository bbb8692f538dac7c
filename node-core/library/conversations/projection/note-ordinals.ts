/** Allocates search ordinals for notes. A note gets a new one on every change. */
import type { Transaction } from '../../../ports/storage.ts'

/** Note ordinals start here, above all message and title ordinals. */
export const NOTE_ORDINALS = 0x8000_0000

/** The next ordinal. */
export type NoteOrdinals = (tx: Transaction, account: number) => Promise<number>

/** Creates an allocator for one transaction. It queries the highest ordinal only once. */
export function noteOrdinals(): NoteOrdinals {
  let last: number | undefined
  return async (tx, account) => {
    last ??= (await tx.get<{ most: number }>(selectMost, [account]))?.most ?? NOTE_ORDINALS
    return ++last
  }
}
const selectMost = 'SELECT ordinal AS most FROM note WHERE account = ? ORDER BY ordinal DESC LIMIT 1'
