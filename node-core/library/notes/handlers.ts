/** Handlers for `contract/api/library/notes.ts`. */

import { hash } from 'node:crypto'
import type { notes } from '../../contract/api/library/notes.ts'
import { MAX_TAG_LENGTH } from '../../contract/content.ts'
import { VivimError } from '../../contract/errors.ts'
import type { EventTarget } from '../../contract/events.ts'
import { type Cursor, type Did, fromBase32, type NoteId, splitMessageId, toBase32 } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { isOpen } from '../../contract/scope.ts'
import type { Change } from '../../log/append.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import { initialNoteUpdates } from '../../text/initial-update.ts'
import type { AccountRef, Library } from '../conversations/index.ts'
import {
  digestParts,
  foldedTag,
  keptNotesHolder,
  noteName,
  openNote,
  rewrite,
  type ScopedAccount,
  scoped,
  type TagRow,
  taggingOf,
  taggingsIn,
  taggingsNamed,
  textAt,
  whereOpen,
} from '../conversations/index.ts'
import { groupNoteWrites } from './group-writes.ts'
import { idOf, partsOf, type TargetId } from './targets.ts'
import { editUnit } from './unit-edits.ts'
import { createNoteLists, type NoteRow, noteView } from './views.ts'

export interface NoteHandlerDeps {
  library: Library
  accountOf(did: Did): AccountRef
  append(account: number, changes: readonly Change[]): Promise<unknown>
  random: RandomBytes
  /** Increases with every commit. Used to invalidate caches. */
  generation(): number
}

export function noteHandlers({ library, accountOf, append, random, generation }: NoteHandlerDeps): Handlers<typeof notes> {
  const { reader, keysOf } = library
  const lists = createNoteLists(keysOf, generation)
  const write = groupNoteWrites(append)

  /** Parses a target and checks that it exists. Error: `not-found`. */
  const targetOf = async (account: ScopedAccount, id: TargetId): Promise<{ target: EventTarget; local: number }> => {
    const { conversation, message, index } = partsOf(id)
    const shown = await library.find(account, conversation)
    const { id: local, incarnation } = shown.row
    const whole: EventTarget = { conversation: fromBase32(conversation), ...(incarnation > 0 ? { incarnation } : {}) }
    if (!message) return { target: whole, local }
    const { index: tree } = await library.indexed(shown)
    const key = splitMessageId(message).message
    const entry = tree.entry(tree.find(key.toHex()))
    if (!entry || (index !== undefined && index >= entry.units)) throw new VivimError('not-found')
    return { target: { ...whole, message: key, ...(index !== undefined ? { unit: index } : {}) }, local }
  }
  const view = (account: ScopedAccount, row: NoteRow) => noteView(account.id, keysOf(account.id), row)
  const find = (account: ScopedAccount, note: NoteId): Promise<NoteRow> =>
    named(account, noteName(keysOf(account.id), fromBase32(note)))
  const named = async (account: ScopedAccount, name: Uint8Array): Promise<NoteRow> => {
    const row = await reader.get<NoteRow & { conversation: number }>(
      'SELECT name, conversation, created, updated, sealed FROM note WHERE account = ? AND name = ? AND deleted = 0',
      [account.id, name],
    )
    if (!row || !isOpen(await account.scope(), row.conversation)) throw new VivimError('not-found')
    return row
  }
  const client = (): number => Buffer.from(random(4)).readUInt32LE()

  return {
    async 'tags.list'({ target, within, tag, cursor, limit }, call) {
      const account = scoped(accountOf, call)
      const offset = offsetIn(cursor)
      if (target) {
        const { target: wanted, local } = await targetOf(account, target)
        const named = idOf(wanted)
        const all = (await taggingsIn(library, account, local)).filter(({ target: at, tag: name }) => {
          const id = idOf(at)
          return (id === named || (within === true && id.startsWith(`${named}-`))) && (!tag || foldedTag(name) === foldedTag(tag))
        })
        return page(all.map(tagView), offset, limit)
      }
      const rows = await taggingsNamed(library, account, tag, limit + 1, offset)
      return { items: rows.slice(0, limit).map(tagView), next: rows.length > limit ? cursorFor(offset + limit) : null }
    },
    async 'tags.add'({ target, tag }, call) {
      if (tag.length > MAX_TAG_LENGTH) throw new VivimError('bad-request', `A tag has at most ${MAX_TAG_LENGTH} characters.`)
      const account = scoped(accountOf, call)
      const { target: on, local } = await targetOf(account, target)
      await append(account.id, [{ type: 'library.tagged', parts: [{ target: on, tag, on: true }] }])
      const stored = await taggingOf(library, account, local, on, tag)
      // The tag was removed concurrently.
      if (!stored) throw new VivimError('conflict')
      return tagView(stored)
    },
    async 'tags.remove'({ target, tag }, call) {
      const account = scoped(accountOf, call)
      await append(account.id, [
        { type: 'library.tagged', parts: [{ target: (await targetOf(account, target)).target, tag, on: false }] },
      ])
      return {}
    },
    async 'notes.list'({ target, alone, cursor, limit }, call) {
      const account = scoped(accountOf, call)
      const offset = offsetIn(cursor)
      if (!target) {
        // Only the owner's pages are cached.
        const name = (await account.scope()).open ? undefined : `${alone}/${offset}/${limit}`
        return lists.page(account.id, name, async () => {
          const open = await whereOpen(account, 'conversation')
          const standalone = [0, ...(await keptNotesHolder(library, account.id))]
          const rows = await reader.all<NoteRow>(
            `SELECT name, created, updated, sealed FROM note WHERE account = ? AND deleted = 0
              AND ${open.sql} AND ${alone ? `conversation IN (${standalone.join()})` : 'TRUE'} ORDER BY updated DESC, name LIMIT ? OFFSET ?`,
            [account.id, ...open.parameters, limit + 1, offset],
          )
          return { rows: rows.slice(0, limit), next: rows.length > limit ? cursorFor(offset + limit) : null }
        })
      }
      const { local } = await targetOf(account, target)
      const rows = await reader.all<NoteRow>(
        'SELECT name, created, updated, sealed FROM note WHERE account = ? AND conversation = ? AND deleted = 0 ORDER BY updated DESC, name',
        [account.id, local],
      )
      // Include notes on the target and on anything inside it.
      const all = rows
        .map((row) => view(account, row))
        .filter((note) => note.target === target || note.target?.startsWith(`${target}-`) === true)
      return page(all, offset, limit)
    },
    async 'notes.create'({ id: given, target, text }, call) {
      const account = scoped(accountOf, call)
      const id = given ?? (toBase32(random(16)) as NoteId)
      const note = fromBase32(id)
      if (given !== undefined) {
        // Idempotent: a retry returns the existing note.
        const known = await reader.get<{ deleted: number }>('SELECT deleted FROM note WHERE account = ? AND name = ?', [
          account.id,
          noteName(keysOf(account.id), note),
        ])
        if (known?.deleted) throw new VivimError('conflict', 'That note was deleted.')
        if (known) return view(account, await find(account, id))
      }
      const on = target ? (await targetOf(account, target)).target : null
      await write(
        account.id,
        initialNoteUpdates(id, text, sha256).map((update) => ({ note, target: on, update })),
      )
      return view(account, await find(account, id))
    },
    async 'units.edit'({ unit, text }, call) {
      const account = scoped(accountOf, call)
      const name = await editUnit({ library, append, client }, account, unit, text)
      return view(account, await named(account, name))
    },
    async 'notes.get'({ note }, call) {
      const account = scoped(accountOf, call)
      return view(account, await find(account, note))
    },
    async 'notes.update'({ note, text, revision }, call) {
      const account = scoped(accountOf, call)
      const row = await find(account, note)
      const { id, target, update, edits } = openNote(account.id, keysOf(account.id), row.name, row.sealed)
      const seen = revision === undefined ? undefined : textAt(update, Buffer.from(revision, 'base64url'))
      if (revision !== undefined && seen === undefined)
        throw new VivimError('conflict', 'That revision does not belong to this note.')
      await append(account.id, [
        {
          type: 'library.note-written',
          parts: rewrite(update, text, client(), seen).map((change) => ({
            note: id,
            target,
            update: change,
            ...(edits && { edits }),
          })),
        },
      ])
      return view(account, await find(account, note))
    },
    async 'notes.delete'({ note }, call) {
      const account = scoped(accountOf, call)
      const row = await find(account, note)
      const chunks = await reader.all<{ digest: Uint8Array }>(
        'SELECT k.digest FROM said_chunk s JOIN chunk k ON k.account = s.account AND k.id = s.chunk WHERE s.account = ? AND s.name = ?',
        [account.id, row.name],
      )
      await append(account.id, [
        {
          type: 'library.note-deleted',
          parts: digestParts(chunks).map((some) => ({ note: fromBase32(note), chunks: some })),
        },
      ])
      return {}
    },
  }
}

const sha256 = (text: string): Uint8Array => hash('sha256', text, 'buffer')
const tagView = (row: TagRow) => ({ target: idOf(row.target), tag: row.tag, time: row.time })

const cursorFor = (offset: number): Cursor => Buffer.from(`o${offset}`).toString('base64url') as Cursor
function offsetIn(cursor: Cursor | undefined): number {
  if (cursor === undefined) return 0
  const match = /^o(\d{1,12})$/.exec(Buffer.from(cursor, 'base64url').toString())
  if (!match) throw new VivimError('bad-request', 'cursor: not valid for this list.')
  return Number(match[1])
}
function page<T>(all: readonly T[], offset: number, limit: number): { items: T[]; next: Cursor | null } {
  return { items: all.slice(offset, offset + limit), next: all.length > offset + limit ? cursorFor(offset + limit) : null }
}
