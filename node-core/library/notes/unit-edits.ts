/** User edits of a unit's text, stored as a note that replaces the original. */
import { VivimError } from '../../contract/errors.ts'
import { fromBase32, splitMessageId, splitUnitId, type UnitId } from '../../contract/ids.ts'
import { applyEdit, editablePart, isWholeKind, originalOf } from '../../contract/library/unit-version.ts'
import type { Change } from '../../log/append.ts'
import type { Library, ScopedAccount } from '../conversations/index.ts'
import { editBase, editId, type NoteState, noteName, openNote, rewrite, textIn, unitsOf } from '../conversations/index.ts'
import { idOf } from './targets.ts'

export interface UnitEditDeps {
  library: Library
  append(account: number, changes: readonly Change[]): Promise<unknown>
  /** Returns a random 32-bit Yjs client id. */
  client(): number
}

/**
 * Creates or updates the user's version of a unit. Without `text`, it starts from the displayed text. Returns the note's
 * keyed hash.
 * Errors: `not-found`, `bad-request` for a step, a document or a file unless `text` is blank, storage errors.
 */
export async function editUnit(
  { library, append, client }: UnitEditDeps,
  account: ScopedAccount,
  unit: UnitId,
  text: string | undefined,
): Promise<Uint8Array> {
  const { reader } = library
  const keys = library.keysOf(account.id)
  const { message, index } = splitUnitId(unit)
  const { conversation, message: key } = splitMessageId(message)
  const shown = await library.find(account, conversation)
  const { message: content } = await library.message(await library.indexed(shown), key.toHex())
  const found = unitsOf(content)[index]
  if (!found) throw new VivimError('not-found')
  const isWhole = isWholeKind(found.kind) || found.text === ''
  if (isWhole && text?.trim() !== '')
    throw new VivimError('bad-request', 'A step, a document or a file can only be taken out, with a blank text.')
  const original = originalOf(found.text) || `[${found.kind}]`

  const rows = await reader.all<{ name: Uint8Array; sealed: Uint8Array }>(
    'SELECT name, sealed FROM note WHERE account = ? AND conversation = ? AND deleted = 0 ORDER BY updated DESC, name',
    [account.id, shown.row.id],
  )
  const versions = rows
    .map(({ name, sealed }) => ({ name, ...openNote(account.id, keys, name, sealed) }))
    .filter(({ edits, target }) => edits && target && idOf(target) === unit)
  const write = ({ id, target }: NoteState, updates: readonly Uint8Array[]) =>
    append(account.id, [
      { type: 'library.note-written', parts: updates.map((update) => ({ note: id, target, update, edits: { original } })) },
    ])
  const same = versions.find(({ edits }) => edits?.original === original)
  if (same) {
    if (text !== undefined) await write(same, rewrite(same.update, text, client()))
    return same.name
  }

  // If a re-import changed the original, carry the user's earlier edits over to the new text.
  const [last] = versions
  const current = last?.edits ? applyEdit(last.edits.original, textIn(last.update), found.text) : found.text
  const begin = text ?? editablePart(current)
  let id = editId(unit, original, 0)
  // Discarded edits stay deleted, so find an unused id.
  for (
    let time = 1;
    await reader.get('SELECT 1 FROM note WHERE account = ? AND name = ?', [account.id, noteName(keys, id)]);
    time++
  )
    id = editId(unit, original, time)
  const base = editBase(id, original)
  const { incarnation } = shown.row
  const target = {
    conversation: fromBase32(conversation),
    ...(incarnation > 0 ? { incarnation } : {}),
    message: key,
    unit: index,
  }
  await write({ id, target, update: base }, begin === original ? [base] : [base, ...rewrite(base, begin, client())])
  return noteName(keys, id)
}
