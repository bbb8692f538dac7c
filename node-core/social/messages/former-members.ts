/** Sends a group's former members the deletions of the account's messages, and nothing else. */
import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { isDid } from '../../network/delivery/index.ts'
import { memberOf, messageRecords, type StoredChat, type StoredMessage, unsentKey, unsentRecords } from './collections.ts'
import type { MessagesDeps } from './deps.ts'

/** Cancels what `who` has yet to get of these messages. It would otherwise arrive if they were added again. */
export async function cancelFor(
  { delivery }: MessagesDeps,
  turn: { account: Did; writes: ((batch: RecordBatch) => unknown)[] },
  who: Did,
  messages: readonly StoredMessage[],
): Promise<void> {
  for (const { id, from, event, change, queued = [] } of messages) {
    if (from !== turn.account || event || change?.kind === 'delete') continue
    const state = (await delivery.recipients(turn.account, queued)).states.get(who)?.state
    if (state === 'delivered' || state === 'failed') continue
    turn.writes.push(async (batch) => {
      if (await batch.get(unsentRecords, unsentKey(id, who))) batch.delete(unsentRecords, unsentKey(id, who))
      const message = state && (await batch.get(messageRecords, id))
      if (!message) return
      for (const copy of queued) await delivery.cancel(batch, copy, [who])
      batch.put(messageRecords, id, { ...message, cancelledFor: [...(message.cancelledFor ?? []), who] })
    })
  }
}

/** The former members who have an own message, or may have it. */
export async function formerHolders(
  { delivery }: MessagesDeps,
  account: Did,
  chat: StoredChat,
  { queued = [], cancelledFor = [] }: StoredMessage,
): Promise<Did[]> {
  const { states } = await delivery.recipients(account, queued)
  return [...new Set([...states.keys(), ...cancelledFor])].filter(isDid).filter((who) => !memberOf(chat, who))
}
