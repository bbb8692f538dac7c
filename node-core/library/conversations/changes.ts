/** Resumable stream of change notifications, read from the event log. */
import type { store } from '../../contract/api/store.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handler } from '../../contract/method.ts'
import { newestPosition, type Tail, tailLog } from '../../log/tail.ts'
import type { Reader } from '../../ports/storage.ts'

export interface ChangeDeps {
  tailOf(account: number): Tail
  accountOf(did: Did): { id: number }
  reader: Reader
}

export function changeStream({ tailOf, accountOf, reader }: ChangeDeps): Handler<(typeof store)['events.stream']> {
  return async function* stream({ lastEventId }, { account: did, signal }) {
    const { id: account } = accountOf(did)
    const newest = await newestPosition(reader, account)
    // A position beyond the end of the log means the store was restored, so anything may have changed.
    const from = lastEventId === undefined ? newest : Number(lastEventId)
    if (from > newest) yield { id: String(newest), event: 'changed' as const, data: { position: newest, types: [] } }
    for await (const event of tailLog(tailOf(account), Math.min(from, newest), signal)) {
      yield { id: String(event.position), event: 'changed' as const, data: { position: event.position, types: [event.type] } }
    }
  }
}
