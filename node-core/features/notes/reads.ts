/** What the library has of one note, while it is made anew from the log as well. */
import { VivimError } from '../../contract/errors.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { openNote } from '../library/index.ts'

interface Row {
  ordinal: number | null
  deleted: number | null
  sealed: Uint8Array | null
  remade: number
}
// as of one moment: a note that is not there yet is told from one that is gone
const selectNote = `SELECT n.ordinal, n.deleted, n.sealed, p.version = 0 OR p.position IS NOT NULL AS remade
  FROM projection p LEFT JOIN note n ON n.account = p.account AND n.name = ? WHERE p.account = ? AND p.name = 'library'`

export function noteReads({ reader, keysOf }: { reader: Reader; keysOf: KeysOf }) {
  /** `isRemade`: the library is being made anew, and what it has of the note may be old, or nothing. */
  const read = async (account: number, name: Uint8Array) => {
    const { ordinal, deleted, sealed, remade } = (await reader.get<Row>(selectNote, [name, account])) ?? {}
    const note = sealed && ordinal != null ? { ordinal, ...openNote(account, keysOf(account), name, sealed) } : undefined
    return { note, isDeleted: deleted === 1, isRemade: remade === 1 }
  }
  return {
    read,
    /** Errors: `not-found`; `unavailable` while the library is made anew. */
    async find(account: number, name: Uint8Array) {
      const { note, isDeleted, isRemade } = await read(account, name)
      if (isRemade && !isDeleted) throw new VivimError('unavailable', 'The library is being made anew.')
      if (!note) throw new VivimError('not-found')
      return note
    },
  }
}
