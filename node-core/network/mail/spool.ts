/**
 * Batches items by recipient. Each item may wait for some time, stored here, and a mail takes all that wait for its recipient as
 * soon as one of them is due. An item that may not wait is uploaded before it is accepted. So the outbox hears that a post or
 * reply is on its way only if a relay has just taken mail for that recipient.
 */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { hexOf } from '../../util/bytes.ts'
import { createLocks } from '../../util/lock.ts'
import type { Mailboxes, Purpose } from '../delivery/index.ts'
import { type Item, MAX_ITEMS } from './format.ts'
import type { Uploader } from './uploader.ts'

/** The pause between two mails to one recipient. It doubles for as long as messages keep coming. */
const GAP_MS = { first: 250, most: 4000 }
/** Pairing by mail waits for each answer, so a longer pause would batch nothing. Relays take about one mail a second. */
const MOST_INTRODUCTION_GAP_MS = 1000
/** A burst ends this long after a pause. A busy computer hands over messages more slowly than the first pause lasts. */
const BURST_ENDS_MS = 1000
/** How long an item that nobody wrote waits for another mail to its recipient, who may be watching or is away. */
const WAIT_MS = { watching: 5000, away: MINUTE }
/** After compression this stays below 200 kB, so a removal never shares a mail that relays keep for only a week. */
const BATCH_BYTES = 176 * 1024
const MAX_SPOOLED_ITEM_BYTES = 64 * 1024
const LIMITS = { items: 4000, bytes: 16 * 1024 * 1024 }
/**
 * How long an item is kept. An older envelope could expire in the mailbox. By then the outbox has sent its message again, and a
 * node that was off for so long sends summaries, which replace its receipts.
 */
const MAX_AGE_MS = 10 * DAY

interface Spooled {
  key: string
  to: Mailboxes
  item: Item
  time: number
}
interface Batch {
  to: Mailboxes
  /** Oldest first. The items themselves are only on disk. */
  entries: { key: string; size: number; time: number }[]
  gap: number
  /** The end of the pause after the last mail. */
  quietAt: number
  /** When the first of the entries is due. */
  dueAt: number
}
interface SpoolDeps {
  account: Did
  upload: Uploader['upload']
  /** Errors are not logged. */
  tasks: Scheduler
}
interface About {
  purpose?: Purpose | undefined
  isAway?: boolean
}
export interface Spool {
  /** Error: `peer-unreachable`. */
  send(to: Mailboxes, item: Item, signal: AbortSignal, about?: About): Promise<void>
  /** Uploads everything now, as far as that works. */
  flush(): Promise<void>
  /** Like `flush`, for the batches that are due. */
  retry(): Promise<void>
  waiting(): number
}

export async function openSpool(
  context: ContextWith<'clock' | 'random' | 'storage'>,
  { account, upload, tasks }: SpoolDeps,
): Promise<Spool> {
  const { clock } = context
  const stored = createCache<Spooled>(context, {
    name: 'mail.spool',
    source: 'in transit',
    subject: 'none',
    time: ({ time }) => time,
    limits: () => ({ items: 2 * LIMITS.items, bytes: 2 * LIMITS.bytes, age: MAX_AGE_MS }),
  })
  const batches = new Map<string, Batch>()
  const locked = createLocks()
  const used = { items: 0, bytes: 0 }
  let lastTime = 0

  function batchFor(to: Mailboxes): Batch {
    const batch = batches.get(nameOf(to)) ?? { to, entries: [], gap: 0, quietAt: 0, dueAt: 0 }
    batches.set(nameOf(to), batch)
    return batch
  }
  function note({ key, to, item, time }: Spooled): void {
    batchFor(to).entries.push({ key, size: item.bytes.length, time })
    used.items++
    used.bytes += item.bytes.length
  }
  const fits = ({ entries }: Batch, { bytes }: Item): boolean =>
    entries.length < MAX_ITEMS && entries.reduce((sum, { size }) => sum + size, bytes.length) <= BATCH_BYTES

  /** Uploads the batch, with `last` at its end. */
  async function mail(batch: Batch, signal: AbortSignal, last?: Item): Promise<void> {
    const keys = batch.entries.filter(({ time }) => time + MAX_AGE_MS > clock.now()).map(({ key }) => key)
    const spooled = keys.length > 0 ? await stored.getMany(account, keys) : []
    const items = [...spooled.flatMap((one) => one?.item ?? []), ...(last ? [last] : [])]
    if (items.length > 0) {
      const isBurst = !last || clock.monotonic() < batch.quietAt + BURST_ENDS_MS
      batch.quietAt = 0
      await upload([batch.to], items, signal)
      const most = items.every(({ kind }) => kind === 'introduction') ? MOST_INTRODUCTION_GAP_MS : GAP_MS.most
      batch.gap = isBurst ? Math.min(Math.max(2 * batch.gap, GAP_MS.first), most) : GAP_MS.first
      batch.quietAt = clock.monotonic() + batch.gap
    }
    const done = batch.entries.splice(0)
    used.items -= done.length
    for (const { size } of done) used.bytes -= size
    tasks.cancel(nameOf(batch.to))
    await Promise.all(done.map(({ key }) => stored.delete(account, key)))
  }
  const mailWaiting = (name: string): Promise<void> =>
    locked(name, async () => {
      const batch = batches.get(name)
      if (batch?.entries.length) await mail(batch, tasks.signal)
    })
  const forgetQuiet = async (): Promise<void> => {
    for (const name of [...batches.keys()])
      await locked(name, () => {
        const batch = batches.get(name)
        if (batch?.entries.length === 0 && batch.quietAt < clock.monotonic()) batches.delete(name)
      })
  }

  await stored.trim(account)
  const { items: left } = await stored.list(account, { limit: 2 * LIMITS.items })
  for (const one of left.reverse()) note(one)
  for (const name of batches.keys()) tasks.run(name, () => mailWaiting(name))

  async function mailAll(dueBy: number): Promise<void> {
    await Promise.allSettled([...batches].flatMap(([name, { dueAt }]) => (dueAt <= dueBy ? mailWaiting(name) : [])))
  }

  return {
    waiting: () => used.items,
    flush: () => mailAll(Infinity),
    retry: () => mailAll(clock.monotonic()),
    send: (to, item, signal, about = {}) =>
      locked(nameOf(to), async () => {
        const name = nameOf(to)
        const batch = batchFor(to)
        batch.to = to
        tasks.later('forget', 60_000, forgetQuiet)
        if (batch.entries.length > 0 && !fits(batch, item)) await mail(batch, signal)
        const wait = waitOf(about, batch.quietAt - clock.monotonic())
        const hasRoom = item.bytes.length <= MAX_SPOOLED_ITEM_BYTES && used.items < LIMITS.items && used.bytes < LIMITS.bytes
        if (!hasRoom || wait <= 0) return await mail(batch, signal, item)
        lastTime = Math.max(clock.now(), lastTime + 1)
        const spooled = { key: hexOf(context.random(12)), to, item, time: lastTime }
        await stored.put(account, spooled.key, spooled)
        batch.dueAt = Math.min(batch.entries.length > 0 ? batch.dueAt : Infinity, clock.monotonic() + wait)
        note(spooled)
        // The long wait is not work that is due, so a node is idle during it.
        tasks[wait < WAIT_MS.away ? 'soon' : 'later'](name, wait, () => mailWaiting(name))
      }),
  }
}

/** How long an item may wait. `pause` is what remains of the pause after the last mail to its recipient. */
function waitOf({ purpose, isAway }: About, pause: number): number {
  // Without any pause, each of a hundred revocations would take a mail, and a second of the relay's rate.
  if (purpose === 'removal') return Math.min(pause, GAP_MS.first)
  if (purpose && isAway) return WAIT_MS.away
  return purpose === 'receipt' || purpose === 'minor' ? WAIT_MS.watching : pause
}

/** The addresses are part of the name, because anyone can put another person's key on a card. */
const nameOf = ({ key, addresses }: Mailboxes): string => `${hexOf(key)} ${addresses.join()}`
