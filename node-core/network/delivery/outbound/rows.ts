/** The queue's rows, one for each recipient of a message, and the stream and due time with which a new row starts. */
import { LRUCache } from 'lru-cache'
import { z } from 'zod'
import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'
import type { Statement } from '../../../ports/storage.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import type { Subject } from '../types.ts'
import { fromCbor, toCbor, toText } from '../wire/encoding.ts'
import { type ActorId, isDid } from '../wire/message.ts'

const targetSchema = z.object({ to: z.string(), type: z.string(), host: z.string().nullable() })
export type Target = z.infer<typeof targetSchema>
export interface QueueRow {
  account: number
  message: string
  recipient: Uint8Array
  host: Uint8Array
  sealed: Uint8Array
  created: number
  due: number | null
  attempts: number
  error: string | null
  stream: string
  urgent: number
  lasting: number
  resend: number | null
  lasting_key: number
}
export interface QueuedMessage {
  key: string
  time: number
  stream: string
  urgent: boolean
  lasting: boolean
  /** It takes something back, so it does not wait for a message that its recipient refuses. */
  revokes?: boolean
  /** Takes the place of `stream` and `revokes` for Fediverse recipients. */
  subject?: Subject | undefined
  targets: readonly Target[]
}
/** Why and until when a recipient or its host is not tried. */
type Outage = { until: number; error: string | null }

export const ofRow = 'account = ? AND message = ? AND recipient = ?'
export type Scope = 'host' | 'recipient'
/** Without the range, SQLite prefers to scan all of the account's rows. */
export const pendingOf = (column: Scope): string => `account = ? AND ${column} = ? AND due >= 0`
export const waitingOf = (column: Scope): string => `${pendingOf(column)} AND resend IS NULL`

/** The revocations that share a stream with content. An urgent revocation has a stream of its own. */
export const isRevocation = '(lasting = 1 AND urgent = 0)'

function placeOf(message: QueuedMessage, { to, type }: Target) {
  if (isDid(to)) {
    const { stream, urgent, lasting, revokes = false } = message
    return { name: [to, stream, urgent, ...(urgent && revokes ? [type] : [])], urgent, lasting, revokes }
  }
  const { name = message.key, revokes = message.lasting } = message.subject ?? {}
  return { name: [to, name], urgent: false, lasting: revokes, revokes }
}

export function createRows(
  { keysOf, accountOf }: ContextWith<'storage'>,
  outageOf: (recipient: string, host: string) => Outage | undefined,
) {
  const recipientName = (account: Did, to: ActorId): Uint8Array => keysOf(accountOf(account).id).keyed('delivery-recipient', to)
  const associatedData = (account: Did, message: string, recipient: Uint8Array): string =>
    `delivery_queue/${account}/${message}/${toText(recipient)}`
  const targetOf = (account: Did, row: QueueRow): Target =>
    fromCbor(
      targetSchema,
      keysOf(row.account).sealer.open(associatedData(account, row.message, row.recipient), row.sealed),
      'storage-corrupt',
    )
  /** By their keyed names, which differ between accounts. A recipient has many rows, and each is read several times. */
  const recipients = new LRUCache<string, ActorId>(entryLimit(10_000))
  function recipientOf(account: Did, row: QueueRow): ActorId {
    const name = toText(row.recipient)
    const to = recipients.get(name) ?? targetOf(account, row).to
    recipients.set(name, to)
    return to
  }
  const streamName = (account: number, name: readonly unknown[]): string =>
    toText(keysOf(account).keyed('delivery-stream', JSON.stringify(name)))

  /** Statements that add the rows which do not exist yet, and move those of an earlier release to today's streams. */
  function insertions(account: Did, messages: readonly QueuedMessage[]): Statement[] {
    const { id } = accountOf(account)
    const { keyed, sealer } = keysOf(id)
    const insert = (
      lastInStream: string,
    ): string => `INSERT INTO delivery_queue (account, message, recipient, sealed, created, attempts, error, stream, urgent, lasting, host, due)
      SELECT ?, ?, ?, ?, ?, 0, ?, ?, ?, ?,
        coalesce((SELECT host FROM delivery_queue WHERE ${pendingOf('recipient')} LIMIT 1), ?),
        coalesce((SELECT due FROM delivery_queue WHERE ${lastInStream} ORDER BY due DESC LIMIT 1), ?)
      ON CONFLICT (account, message, recipient) DO UPDATE SET stream = excluded.stream, lasting = excluded.lasting
        WHERE delivery_queue.stream <> excluded.stream`
    // A chat is one long stream, and a Fediverse account has many short ones, so each uses another index.
    const forNode = insert(`${waitingOf('recipient')} AND stream = ?`)
    // Without the cast, SQLite scans all of the account's rows. PostgreSQL drops it.
    const forServer = insert('CAST(account AS BIGINT) = ? AND stream = ? AND due IS NOT NULL AND resend IS NULL')
    return messages.flatMap((message) =>
      message.targets.map((target): Statement => {
        const { key, time } = message
        const recipient = recipientName(account, target.to)
        const host = keyed('delivery-host', target.host ?? target.to)
        const { name, urgent, lasting, revokes } = placeOf(message, target)
        const stream = streamName(id, name)
        const { until = 0, error = null } = outageOf(toText(recipient), toText(host)) ?? {}
        // What looks like an outage may be one bad message, so a revocation is tried at once, unless it would upset a chat's order.
        const skipsOutage = revokes && (urgent || !isDid(target.to)) && error !== 'too-many-requests'
        const sealed = sealer.seal(associatedData(account, key, recipient), toCbor(target))
        const values = [id, key, recipient, sealed, time, error, stream, Number(urgent), Number(lasting)]
        const [sql, scope] = isDid(target.to) ? [forNode, [id, recipient]] : [forServer, [id]]
        const due = [...scope, revokes ? null : stream, skipsOutage ? 0 : until]
        return { sql, parameters: [...values, id, recipient, host, ...due] }
      }),
    )
  }

  /**
   * Statements for a finished row. A Fediverse server would undo a revocation if the messages that it overtook arrived later, so
   * those are dropped, and the ones behind it stop waiting for them.
   */
  function dropOvertaken(row: QueueRow, to: ActorId): Statement[] {
    // Release 0.2.0 kept all messages for a Fediverse account in one stream, whatever their subject.
    if (!row.lasting || isDid(to) || ['', streamName(row.account, [to, false, false])].includes(row.stream)) return []
    const parameters = [row.account, row.recipient, row.stream, row.created]
    return [
      `UPDATE delivery_queue SET due = NULL, error = NULL WHERE ${pendingOf('recipient')} AND stream = ? AND created < ?`,
      `UPDATE delivery_queue SET due = 0 WHERE ${waitingOf('recipient')} AND stream = ? AND created > ?`,
    ].map((change) => ({ sql: `${change} RETURNING message`, parameters }))
  }

  return { recipientName, recipientOf, targetOf, insertions, dropOvertaken }
}
