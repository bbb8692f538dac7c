/** Which place in the index of words a note's text has: a new one each time that it changes. */
import type { Transaction } from '../../../ports/storage.ts'

/** Notes' ordinals lie above all that a conversation gives out. */
export const NOTE_ORDINALS = 0x8000_0000

/** The next ordinal. */
export type NoteOrdinals = (tx: Transaction, account: number) => Promise<number>

/** Looks up once, for all events that are applied in one transaction, which was the last. */
export function noteOrdinals(): NoteOrdinals {
  let last: number | undefined
  return async (tx, account) => {
    last ??= (await tx.get<{ most: number }>(selectMost, [account]))?.most ?? NOTE_ORDINALS
    return ++last
  }
}
const selectMost = 'SELECT ordinal AS most FROM note WHERE account = ? ORDER BY ordinal DESC LIMIT 1'
