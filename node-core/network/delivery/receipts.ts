/**
 * Confirms messages that came through a mailbox or were parked. Receipts stay out of the log, so strangers cannot grow it.
 * A lost receipt costs only time: the sender tries again, and is told that the message was already received.
 */
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import { type Did, toBase32 } from '../../contract/ids.ts'
import type { Sender } from './outbound/sender.ts'
import { toCbor } from './wire/encoding.ts'
import { control, defineMessage } from './wire/message.ts'

/** A receipt waits for a pause of this length, so that one receipt covers a whole visit to the mailbox. */
const PAUSE_MS = 500
const MAX_PAUSES = 60
const RESULTS_PER_RECEIPT = 1000
const MAX_WAITING_SENDERS = 5000

const result = z.object({ id: z.string().max(64), error: z.string().max(64).optional() })
type Result = z.infer<typeof result>
/** Confirms or refuses messages that came through a mailbox or were parked. Each `id` is that of a payload. @since 0.1.0 */
export const receiptMessage = defineMessage(
  'delivery.receipt',
  control.noContent,
  z.object({ results: z.array(result).max(RESULTS_PER_RECEIPT) }),
  {
    allowance: 'protective',
  },
)

export function createReceipts(
  { clock, random }: ContextWith<'clock' | 'random'>,
  tasks: Scheduler,
  transmit: Sender['transmit'],
) {
  const waiting = new Map<string, Result[]>()
  /** The waiting receipts that confirm something whose delivery its sender may be watching. */
  const watched = new Set<string>()

  function plan(account: Did, to: Did, count: number, pauses: number): void {
    tasks.soon(`receipt ${account} ${to}`, PAUSE_MS, () => send(account, to, count, pauses))
  }
  async function send(account: Did, to: Did, count: number, pauses: number): Promise<void> {
    const all = waiting.get(account + to) ?? []
    if (all.length > count && pauses < MAX_PAUSES) return plan(account, to, all.length, pauses + 1)
    waiting.delete(account + to)
    const route = { mailbox: true, purpose: 'receipt', isUnseen: !watched.delete(account + to) } as const
    while (all.length > 0) {
      const body = toCbor({ results: all.splice(0, RESULTS_PER_RECEIPT) })
      const payload = { id: toBase32(random(16)), type: receiptMessage.type, time: clock.now(), body }
      await transmit(account, to, payload, tasks.signal, route).catch(ignoreErrors())
    }
  }

  return (account: Did, to: Did, one: Result, isUnseen = false): void => {
    if (waiting.size >= MAX_WAITING_SENDERS) return
    const results = waiting.getOrInsert(account + to, [])
    if (!isUnseen) watched.add(account + to)
    if (results.push(one) === 1) plan(account, to, 1, 1)
  }
}
