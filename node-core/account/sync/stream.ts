/** Streams new events over SSE, for clients without WebSocket. */
import type { SyncPosition } from '../../contract/api/sync.ts'
import type { syncStream } from '../../contract/api/sync-stream.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { pushResponse, readSyncUpdate, type SubscriberState, type SyncUpdateDeps, watchUpdates } from './notifications.ts'
import { epochOf, readLogSnapshot } from './read.ts'

export function streamHandlers(parts: SyncUpdateDeps & { accountOf(did: Did): { id: number } }): Handlers<typeof syncStream> {
  return {
    async *'sync.stream'({ lastEventId, ...wanted }, { account, signal }) {
      const { id } = parts.accountOf(account)
      const epoch = await epochOf(parts.reader, id)
      const held = await readLogSnapshot(parts.reader, id)
      const last = lastEventId === undefined ? undefined : parseEventId(lastEventId)
      const continues = last && Buffer.compare(last.epoch, epoch) === 0 && last.seq <= held.position
      let given: SubscriberState = {
        floor: continues ? last.seq : held.position,
        scope: Object.keys(wanted).length > 0 ? wanted : undefined,
      }
      if (!continues) {
        // A client with an invalid cursor must run an exchange to find what it is missing.
        const started = { events: [], position: last ? 0 : given.floor, more: last !== undefined }
        const data = await pushResponse(parts, id, held, started)
        yield { id: formatEventId({ epoch, seq: given.floor }), event: last ? 'exchange' : 'events', data }
      }
      const pages = watchUpdates(
        (ends) => parts.changed(id, ends),
        signal,
        async () => {
          const pendingUpdate = await readSyncUpdate(parts, id, given)
          given = pendingUpdate?.next ?? given
          return pendingUpdate && { ...pendingUpdate, more: pendingUpdate.answer.more }
        },
      )
      for await (const { answer, fits, next } of pages)
        yield { id: formatEventId({ epoch, seq: next.floor }), event: fits ? 'events' : 'exchange', data: answer }
    },
  }
}

/** Encodes a position as an SSE event ID. */
const formatEventId = ({ epoch, seq }: SyncPosition): string => `${Buffer.from(epoch).toString('base64url')}.${seq}`
function parseEventId(text: string): SyncPosition {
  const [epoch = '', seq = ''] = text.split('.')
  return { epoch: Buffer.from(epoch, 'base64url'), seq: Number(seq) }
}
