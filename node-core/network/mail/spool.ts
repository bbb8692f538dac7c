/**
 * Batches items by recipient. The outbox hands over one message at a time, so those that closely follow a mail are accepted at
 * once, stored here, and share the next mail. Any other message is uploaded before it is accepted. So the outbox hears that a
 * message is on its way only if a relay has just taken mail for that recipient.
 */
import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { Did } from '../../contract/ids.ts'
import { hexOf } from '../../util/bytes.ts'
import { createLocks } from '../../util/lock.ts'
import type { Mailboxes } from '../delivery/index.ts'
import { type Item, MAX_ITEMS } from './format.ts'
import { DAY } from './state.ts'
import type { Uploader } from './uploader.ts'

/** The pause between two mails to one recipient. It doubles for as long as messages keep coming. */
const GAP_MS = { first: 250, most: 4000 }
/** A burst ends this long after a pause. A busy computer hands over messages more slowly than the first pause lasts. */
const BURST_ENDS_MS = 1000
/** How long a receipt waits for a message to ride with. */
const RIDE_MS = 5000
/** After compression this stays below 200 kB, so a removal never shares a mail that relays keep for only a week. */
const BATCH_BYTES = 176 * 1024
const MAX_SPOOLED_ITEM_BYTES = 64 * 1024
const LIMITS = { items: 4000, bytes: 16 * 1024 * 1024 }
/** By then the outbox has sent the message again. */
const MAX_AGE_MS = 2 * DAY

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
}
interface SpoolDeps {
  account: Did
  upload: Uploader['upload']
  /** Errors are not logged. */
  tasks: Scheduler
}
export interface Spool {
  /** `mayWait` is for a receipt, which nobody sends again if it is refused. Error: `peer-unreachable`. */
  send(to: Mailboxes, item: Item, signal: AbortSignal, mayWait?: boolean): Promise<void>
  /** Uploads everything now, as far as that works. */
  flush(): Promise<void>
  waiting(): number
}

export async function openSpool(
  context: ContextWith<'clock' | 'random' | 'storage'>,
  { account, upload, tasks }: SpoolDeps,
): Promise<Spool> {
  const { clock } = context
  const stored = createCache<Spooled>(context, {
    name: 'mail.spool',
    time: ({ time }) => time,
    limits: () => ({ items: 2 * LIMITS.items, bytes: 2 * LIMITS.bytes, age: MAX_AGE_MS }),
  })
  const batches = new Map<string, Batch>()
  const locked = createLocks()
  const used = { items: 0, bytes: 0 }
  let lastTime = 0

  function batchFor(to: Mailboxes): Batch {
    const batch = batches.get(nameOf(to)) ?? { to, entries: [], gap: 0, quietAt: 0 }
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
      batch.gap = isBurst ? Math.min(Math.max(2 * batch.gap, GAP_MS.first), GAP_MS.most) : GAP_MS.first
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

  return {
    waiting: () => used.items,
    flush: async () => void (await Promise.allSettled([...batches.keys()].map(mailWaiting))),
    send: (to, item, signal, mayWait = false) =>
      locked(nameOf(to), async () => {
        const name = nameOf(to)
        const batch = batchFor(to)
        batch.to = to
        tasks.later('forget', 60_000, forgetQuiet)
        if (batch.entries.length > 0 && !fits(batch, item)) await mail(batch, signal)
        const pause = batch.quietAt - clock.monotonic()
        const hasRoom = item.bytes.length <= MAX_SPOOLED_ITEM_BYTES && used.items < LIMITS.items && used.bytes < LIMITS.bytes
        if (!hasRoom || (pause <= 0 && !mayWait)) return await mail(batch, signal, item)
        lastTime = Math.max(clock.now(), lastTime + 1)
        const spooled = { key: hexOf(context.random(12)), to, item, time: lastTime }
        await stored.put(account, spooled.key, spooled)
        note(spooled)
        tasks.soon(name, mayWait ? RIDE_MS : pause, () => mailWaiting(name))
      }),
  }
}

/** The addresses are part of the name, because anyone can put another person's key on a card. */
const nameOf = ({ key, addresses }: Mailboxes): string => `${hexOf(key)} ${addresses.join()}`
