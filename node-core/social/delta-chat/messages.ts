/** The messages that pass between the outbox and the bridge only. */
import { z } from 'zod'
import type { RecordBatch } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import { defineMessage } from '../../network/delivery/index.ts'
import type { DeltaChatDeps } from './deps.ts'
import { item } from './records.ts'

/**
 * A notice from VIVIM itself to a phone. Only deletions, and notices marked `forAnyone`, reach a phone that is not the user's.
 * @since 0.4.0
 */
export const noticeMessage = defineMessage(
  'delta-chat.own-phone',
  'person',
  z.object({
    id: z.string(),
    text: z.string(),
    quote: z.object({ id: z.string(), text: z.string() }).optional(),
    deletes: z.array(z.string()).optional(),
    forAnyone: z.boolean().optional(),
  }),
  { optional: true },
)
type Notice = Omit<z.output<typeof noticeMessage.schema>, 'id'>

/** Queues a notice, and returns its Message-ID. */
export function tell({ context, delivery }: DeltaChatDeps, batch: RecordBatch, account: Did, phone: Did, notice: Notice): string {
  const id = `${context.random(16).toHex()}@localhost`
  delivery.send(batch, account, noticeMessage, { ...notice, id }, [phone], { lasting: notice.deletes !== undefined })
  return id
}

/**
 * Sends an item again. It holds no text, so what leaves is the item as it is then. `post` is the post that it belongs to.
 * @since 0.5.0
 */
export const againMessage = defineMessage(
  'delta-chat.again',
  'group',
  item.extend({ post: z.string().optional(), isDeletion: z.boolean() }),
  { optional: true },
)
