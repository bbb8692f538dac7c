/** Reads a note, taking library rebuilds into account. */

import { VivimError } from '../../contract/errors.ts'
import { isOpen, type Scope } from '../../contract/scope.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import { openNote } from '../conversations/index.ts'

interface Row {
  conversation: number | null
  ordinal: number | null
  deleted: number | null
  sealed: Uint8Array | null
  remade: number
}
// One query, so that a note not yet rebuilt can be distinguished from a missing one.
const selectNote = `SELECT n.conversation, n.ordinal, n.deleted, n.sealed, p.version = 0 OR p.position IS NOT NULL AS remade
  FROM projection p LEFT JOIN note n ON n.account = p.account AND n.name = ? WHERE p.account = ? AND p.name = 'library'`

export function noteReads({ reader, keysOf }: { reader: Reader; keysOf: KeysOf }) {
  /** `isRemade` means a rebuild is running, so the note may be stale or missing. */
  const read = async (account: number, name: Uint8Array) => {
    const { ordinal, deleted, sealed, remade } = (await reader.get<Row>(selectNote, [name, account])) ?? {}
    const note = sealed && ordinal != null ? { ordinal, ...openNote(account, keysOf(account), name, sealed) } : undefined
    return { note, isDeleted: deleted === 1, isRemade: remade === 1 }
  }
  return {
    read,
    /** Error: `not-found`. It costs the owner nothing. */
    async requireOpen(account: number, name: Uint8Array, scope: Scope): Promise<void> {
      const visible = await scope()
      if (visible.open && !isOpen(visible, (await reader.get<Row>(selectNote, [name, account]))?.conversation ?? 0))
        throw new VivimError('not-found')
    },
    /** Errors: `not-found`; `unavailable` during a library rebuild. */
    async find(account: number, name: Uint8Array) {
      const { note, isDeleted, isRemade } = await read(account, name)
      if (isRemade && !isDeleted) throw new VivimError('unavailable', 'The library is being rebuilt.')
      if (!note) throw new VivimError('not-found')
      return note
    },
  }
}
