/** Resolves the conversation that a tag or note targets. */
import type { EventTarget } from '../../../contract/events.ts'
import { emptyState } from '../rules.ts'
import { conversationHash, rowOf } from '../store/rows.ts'
import { states } from '../store/tables.ts'
import { type ApplyContext, nextLocalId } from './apply-context.ts'
import { removeIncarnation } from './clear.ts'
import { writeRow } from './write.ts'

const selectRow = 'SELECT id, incarnation, head IS NOT NULL AS present FROM conversation WHERE account = ? AND name = ?'

/** Returns the conversation's local id, or undefined if it is deleted. Creates a placeholder if it has not arrived yet. */
export async function rowFor(context: ApplyContext, target: EventTarget): Promise<number | undefined> {
  const { tx, event, keys } = context
  const name = conversationHash(keys, target.conversation)
  const row = await tx.get<{ id: number; incarnation: number; present: number }>(selectRow, [event.account, name])
  const incarnation = target.incarnation ?? 0
  if (row && row.incarnation > incarnation) return undefined
  if (row?.incarnation === incarnation) return row.present ? row.id : undefined
  const local = await nextLocalId(context)
  if (row) {
    context.tags.forget(row.id)
    await removeIncarnation(context, row.id)
  }
  const state = emptyState(target.conversation, 'vivim', '')
  await writeRow(tx, event, {
    local,
    base: 0,
    incarnation,
    state: states.awaited,
    contributions: 0,
    fingerprint: null,
    row: rowOf(state, event.account, keys),
  })
  return local
}
