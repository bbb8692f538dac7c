/** What catching up needs from delivery. See `Repair`. */

import { addAbortListener } from 'node:events'
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import { DAY } from '../../contract/durations.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import { foreground } from '../../util/foreground.ts'
import type { MailedReplyStore } from './answers/stored.ts'
import type { Charge } from './answers/upload-limit.ts'
import type { Contacts } from './contacts.ts'
import type { LastHeard } from './last-heard.ts'
import type { Outbox } from './outbound/outbox.ts'
import { confirmations, outboxMessages, outcomes } from './outbound/outbox-records.ts'
import type { QueueRow } from './outbound/rows.ts'
import type { Sender } from './outbound/sender.ts'
import { Parked } from './parking.ts'
import type { Renewals } from './renewals.ts'
import type { Repair, Unconfirmed } from './repair-types.ts'
import type { Transport } from './types.ts'
import { encodeBody } from './wire/encoding.ts'
import { MAX_REQUEST_BYTES } from './wire/envelope.ts'
import { isDid } from './wire/message.ts'
import { keyAt } from './wire/periods.ts'

/** `unconfirmed` and `mailAgain` look at this many messages, and `lateReceipts` at this many recipients. */
const SCANNED = 2000
/** With its encoding, a larger body can make a mail that relays keep for only a week. */
const LARGE_BYTES = 128 * 1024
/** How long a user's action waits for the mailbox. */
const USER_WAIT_MS = 5000
/** Transports that have no mail to read answer within this time. */
const AT_ONCE_MS = 5
const awaitingReceipt = 'FROM delivery_queue WHERE account = ? AND due IS NOT NULL AND resend > 0'

interface RepairDeps {
  outbox: Outbox
  sender: Sender
  contacts: Contacts
  answers: MailedReplyStore
  lastHeard: LastHeard
  transports: readonly Transport[]
  charge: Charge
  renewals: Renewals
  parkedFrom: Repair['parkedFrom']
  mailReplies: Repair['mailFile']
  sendReceipt(account: Did, to: Did, result: { id: string }): void
  stopping: AbortSignal
}

export function createRepair(
  context: ContextWith<'after' | 'clock' | 'random' | 'records' | 'storage'>,
  deps: RepairDeps,
): Repair {
  const { clock, reader, records, accountOf } = context
  const { outbox, sender, charge, renewals } = deps
  const heldReceipts = createCache<{ from: Did; id: string; files: string }>(context, {
    name: 'delivery.held-receipt',
    source: 'none',
    subject: 'none',
    time: () => clock.now(),
    groups: ({ files }) => [files],
    limits: () => ({ items: 5000, bytes: Infinity }),
  })

  async function collected(account: Did, signal = deps.stopping): Promise<boolean> {
    const aborted = Promise.withResolvers<never>()
    using _ = addAbortListener(signal, () => aborted.reject(signal.reason))
    const results = Promise.all(deps.transports.map((one) => one.collected?.(account) ?? true))
    return (await Promise.race([results, aborted.promise])).every(Boolean)
  }

  async function unconfirmedByRecipient(account: Did): Promise<Map<string, Unconfirmed[]>> {
    const found = new Map<string, Unconfirmed[]>()
    for (const { key, value } of (await records(account).list(outcomes, { limit: SCANNED })).items) {
      const { id, type, stream, onItsWay, overdue = [] } = value
      const failed = new Set(value.failed.map(([who]) => who))
      // A former home node may still list as unconfirmed a recipient whose receipt the new home node got.
      const confirmed = new Set((await records(account).get(confirmations, key))?.by)
      for (const who of new Set([...onItsWay, ...overdue, ...failed]).difference(confirmed)) {
        if (!found.has(who)) found.set(who, [])
        found.get(who)?.push({ id, type, stream, state: failed.has(who) ? 'failed' : 'queued' })
      }
    }
    return found
  }

  return {
    charge,
    parkedFrom: deps.parkedFrom,
    sharesMailboxes: sender.sharesMailboxes,
    missingPieces: deps.answers.needed,
    lastPresent: deps.lastHeard.lastRunning,
    notePresent: deps.lastHeard.noteRunning,
    contactIds: deps.contacts.savedIds,
    keepContact: (account, who) => deps.contacts.saveNow(account, who),
    collected,
    collectedOrTimeout: (account) =>
      foreground.awaitBacklog(async (delayMs) => {
        const timeout = Promise.withResolvers<void>()
        const cancel = context.after(USER_WAIT_MS + delayMs, timeout.resolve)
        await Promise.race([collected(account), timeout.promise]).finally(cancel)
      }),
    isCollected(account) {
      const timeout = Promise.withResolvers<boolean>()
      const cancel = context.after(AT_ONCE_MS, () => timeout.resolve(false))
      return Promise.race([collected(account).then(() => true), timeout.promise]).finally(cancel)
    },
    renewable: renewals.renewable,
    renewAnswers: renewals.renewAnswers,
    async mailFile(account, to, pieces) {
      if (pieces.length > 0) renewals.noteLargeMail(account, to)
      await deps.mailReplies(account, to, pieces).catch(ignoreErrors('too-many-requests', 'mailbox-full', 'blob-awaited'))
    },
    async sendNow(account, to, { type, schema }, value, receipt) {
      const body = encodeBody(schema, value, MAX_REQUEST_BYTES)
      await charge(account, to, body.length)
      if (body.length > LARGE_BYTES) renewals.noteLargeMail(account, to)
      const payload = { id: toBase32(context.random(16)), type, time: clock.now(), body, ...(receipt && { receipt }) }
      return (await sender.transmit(account, to, payload, deps.stopping, { mailbox: true, purpose: 'repair' })).mailed === true
    },
    unconfirmed: async (account, who) =>
      (await records(account).cached([outcomes, confirmations], 'by recipient', () => unconfirmedByRecipient(account))).get(
        who,
      ) ?? [],
    confirm: (account, who, id) => outbox.settle(account, who, [{ id }]),
    async lateReceipts(account) {
      const parameters = [accountOf(account).id, clock.now() - DAY]
      const late = `${awaitingReceipt} AND created <= ?`
      const rows = await reader.all<QueueRow>(
        `SELECT * ${late} AND (recipient, created) IN (SELECT recipient, max(created) ${late} GROUP BY recipient)
          ORDER BY created DESC LIMIT ${SCANNED}`,
        [...parameters, ...parameters],
      )
      const written = new Map<Did, number>()
      for (const row of rows) {
        const to = outbox.queue.recipientOf(account, row)
        if (isDid(to)) written.set(to, row.created)
      }
      return written
    },
    async mailAgain(account, to, before, parked) {
      const rows = await reader.all<Pick<QueueRow, 'created' | 'message'>>(
        `SELECT message, created ${awaitingReceipt} AND recipient = ? ORDER BY lasting DESC, created LIMIT ${SCANNED}`,
        [accountOf(account).id, outbox.queue.recipientName(account, to)],
      )
      const periods = (await deps.contacts.get(account, to))?.periods
      /**
       * Whether the message was mailed before `before`, or under a key that the recipient has replaced. The latter happens when a
       * node mails just after its start, before it has read a restored recipient's new card.
       */
      function isLost({ message, created }: (typeof rows)[number]): boolean {
        const { time = created, periodKey } = outbox.lastMailed(account, message, to) ?? {}
        return time < before || (periodKey !== undefined && !Buffer.from(keyAt(periods, time)?.key ?? []).equals(periodKey))
      }
      const keys: string[] = []
      try {
        for (const { message: key } of rows.filter(isLost)) {
          const message = await records(account).get(outboxMessages, key)
          if (!message || parked.includes(message.id)) continue
          await charge(account, to, message.body.length)
          if (message.answers?.length || message.body.length > LARGE_BYTES) renewals.noteLargeMail(account, to)
          keys.push(key)
        }
      } finally {
        await outbox.mailAgain(account, to, keys)
      }
      return keys.length > 0
    },
    async holdReceipt({ account, from, id }, files, areStored) {
      if (!isDid(from) || (await areStored())) return
      await heldReceipts.put(account, `${from} ${id}`, { from, id, files })
      // They may have arrived meanwhile.
      if (!(await areStored())) throw new Parked(files, false)
    },
    async releaseReceipts(account, files) {
      for (const { from, id } of (await heldReceipts.list(account, { group: files, limit: 100 })).items) {
        deps.sendReceipt(account, from, { id })
        await heldReceipts.delete(account, `${from} ${id}`)
      }
    },
  }
}
