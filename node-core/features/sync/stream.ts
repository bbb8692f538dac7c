/** Streams new events over SSE, for clients without WebSocket. */
import type { SyncPosition } from '../../contract/api/sync.ts'
import type { syncStream } from '../../contract/api/sync-stream.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import { answerWith, type Given, type NewsDeps, newsOf, readNews } from './notifications.ts'
import { epochOf, readHeld } from './read.ts'

export function streamHandlers(parts: NewsDeps & { accountOf(did: Did): { id: number } }): Handlers<typeof syncStream> {
  return {
    async *'sync.stream'({ lastEventId, ...wanted }, { account, signal }) {
      const { id } = parts.accountOf(account)
      const epoch = await epochOf(parts.reader, id)
      const held = await readHeld(parts.reader, id)
      const last = lastEventId === undefined ? undefined : placeIn(lastEventId)
      const goesOn = last && Buffer.compare(last.epoch, epoch) === 0 && last.seq <= held.position
      let given: Given = {
        floor: goesOn ? last.seq : held.position,
        scope: Object.keys(wanted).length > 0 ? wanted : undefined,
      }
      if (!goesOn) {
        // A client with an invalid cursor must run an exchange to find what it is missing.
        const begun = { events: [], position: last ? 0 : given.floor, more: last !== undefined }
        const data = await answerWith(parts, id, held, begun)
        yield { id: textOf({ epoch, seq: given.floor }), event: last ? 'exchange' : 'events', data }
      }
      const pages = newsOf(
        (ends) => parts.changed(id, ends),
        signal,
        async () => {
          const news = await readNews(parts, id, given)
          given = news?.next ?? given
          return news && { ...news, more: news.answer.more }
        },
      )
      for await (const { answer, fits, next } of pages)
        yield { id: textOf({ epoch, seq: next.floor }), event: fits ? 'events' : 'exchange', data: answer }
    },
  }
}

/** Encodes a position as an SSE event ID. */
const textOf = ({ epoch, seq }: SyncPosition): string => `${Buffer.from(epoch).toString('base64url')}.${seq}`
function placeIn(text: string): SyncPosition {
  const [epoch = '', seq = ''] = text.split('.')
  return { epoch: Buffer.from(epoch, 'base64url'), seq: Number(seq) }
}
