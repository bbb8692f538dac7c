/** Repeats the restrictions that are events of their own, and not records. Safe to run again. */
import { ignoreErrors } from '../../contract/errors.ts'
import { type Cursor, fromBase32, type NoteId } from '../../contract/ids.ts'
import { noteName } from '../../library/conversations/index.ts'
import type { MergeSide } from './merge-side.ts'

async function repeatRevocations(from: MergeSide, into: MergeSide): Promise<void> {
  const revoked = new Set(
    (await from.call('devices.list', {})).items.flatMap(({ did, state }) => (state === 'revoked' ? did : [])),
  )
  for (const { did: device, state } of (await into.call('devices.list', {})).items)
    if (revoked.has(device) && state !== 'revoked') await into.call('devices.revoke', { device })
}

async function repeatUndoneImports(from: MergeSide, into: MergeSide): Promise<void> {
  const { context, account } = into
  const undone = await from.context.reader.all<{ import: Uint8Array }>('SELECT import FROM undone_import WHERE account = ?', [
    from.account.id,
  ])
  const selectLive = `SELECT 1 FROM import_item i WHERE i.account = ? AND i.import = ?
    AND NOT EXISTS (SELECT 1 FROM undone_import u WHERE u.account = i.account AND u.import = i.import) LIMIT 1`
  for (const { import: id } of undone) {
    if (!(await context.reader.get(selectLive, [account.id, id]))) continue
    // Only the computer that ran an import has a record of it.
    if (!(await into.jobs.undo(account, id).catch(ignoreErrors('not-found', 'import-running'))))
      await context.writer.append(account.id, [{ type: 'imports.undone', parts: [{ import: id }] }])
  }
}

async function repeatDeletedNotes({ context, account }: MergeSide, into: MergeSide): Promise<void> {
  const sql = 'SELECT 1 FROM note WHERE account = ? AND name = ? AND deleted = 1'
  const deleted: NoteId[] = []
  let cursor: Cursor | undefined
  do {
    const { items, next } = await into.call('notes.list', { cursor, limit: 200 })
    for (const { id } of items)
      if (await context.reader.get(sql, [account.id, noteName(context.keysOf(account.id), fromBase32(id))])) deleted.push(id)
    cursor = next ?? undefined
  } while (cursor)
  for (const note of deleted) await into.call('notes.delete', { note })
}

export async function repeatEvents(from: MergeSide, into: MergeSide): Promise<void> {
  await repeatRevocations(from, into)
  await repeatDeletedNotes(from, into)
  await repeatUndoneImports(from, into)
}
