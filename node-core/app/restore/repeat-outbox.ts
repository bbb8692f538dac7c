/** Takes out of a backup's outbox what the replaced store has delivered or cancelled since. Safe to run again. */
import { messagesHeldByRestore } from '../../network/delivery/index.ts'
import { confirmations, outboxMessages } from '../../network/delivery/outbound/outbox-records.ts'
import { restoreOf } from '../../social/reconcile/index.ts'
import type { MergeSide } from './merge-side.ts'

/** Whether `from` has every event of the backup. Otherwise it may lack a message because it never heard of it. */
async function followsBackup(from: MergeSide, into: MergeSide, backup: number): Promise<boolean> {
  // The event that adds the restored computer has the time 0.
  const lastOfEachDevice = await into.context.reader.all<{ id: Uint8Array }>(
    `SELECT id FROM event WHERE account = ? AND position IN
      (SELECT max(position) FROM event WHERE account = ? AND milliseconds BETWEEN 1 AND ? GROUP BY device)`,
    [into.account.id, into.account.id, backup],
  )
  for (const { id } of lastOfEachDevice)
    if (!(await from.context.reader.get('SELECT 1 FROM event WHERE account = ? AND id = ?', [from.account.id, id]))) return false
  return true
}

export async function repeatOutbox(from: MergeSide, into: MergeSide): Promise<void> {
  const [replaced, restored] = [from.context.records(from.account.did), into.context.records(into.account.did)]
  const restore = await restoreOf(into.context.reader, into.account.id)
  const held = restore?.isHeld ? await messagesHeldByRestore(restored, restore.backup) : []
  if (!restore || held.length === 0 || !(await followsBackup(from, into, restore.backup))) return
  for (const id of new Set(held.map((message) => message.id)))
    await restored.update(async (batch) => {
      for (const { key, value } of await batch.all(outboxMessages, id)) {
        const [later, confirmed] = [await replaced.get(outboxMessages, key), await replaced.get(confirmations, key)]
        const to = value.to.filter((who) => later?.to.includes(who))
        if (to.length < value.to.length) batch.put(outboxMessages, key, { ...value, to })
        if (confirmed) batch.put(confirmations, key, confirmed)
      }
    })
}
