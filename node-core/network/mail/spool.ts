/**
 * Batches items by recipient. Each item may wait for some time, stored here, and a mail takes all that wait for its recipient as
 * soon as one of them is due. An item that may not wait is uploaded before it is accepted. So the outbox hears that a post or
 * reply is on its way only if a relay has just taken mail for that recipient, or a withdrawal that overtook it.
 */

import { createCache } from '../../base/cache/index.ts'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { DAY } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createLocks } from '../../util/lock.ts'
import type { Mailboxes } from '../delivery/index.ts'
import { type Item, MAX_ITEMS } from './format.ts'
import { createTurns } from './turns.ts'
import type { Uploader } from './uploader.ts'
import { type About, GAP_MS, isRiding, RANK, rankOf, waitOf } from './waits.ts'

/** Pairing by mail waits for each answer, so a longer pause would batch nothing. Relays take about one mail a second. */
const MOST_INTRODUCTION_GAP_MS = 1000
/** A burst ends this long after a pause. A busy computer hands over messages more slowly than the first pause lasts. */
const BURST_ENDS_MS = 1000
/** Mail leaves steadily if a relay has taken one within this time. */
const STEADY_MS = 5000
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
  /** Releases before 0.11.0 stored none. */
  rank?: number
}
/** `counts` is the stream of an item that holds only counts. */
type Entry = { key: string; size: number; time: number; rank: number; counts: string | undefined }
interface Batch {
  to: Mailboxes
  /** Oldest first. The items themselves are only on disk. */
  entries: Entry[]
  /** How often the entries have left. */
  mails: number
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
export interface Spool {
  /** Error: `peer-unreachable`. */
  send(to: Mailboxes, item: Item, signal: AbortSignal, about?: About): Promise<void>
  /** Uploads everything now, as far as that works. */
  flush(): Promise<void>
  /** Like `flush`, for the batches that are due. */
  retry(): Promise<void>
  waiting(): number
  /** Whether mails wait for their turn at a relay that is taking them. */
  isDraining(): boolean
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
  /** By recipient: held by a `send` from start to end. */
  const inOrder = createLocks()
  /** By recipient: held while a batch changes or is uploaded, and never while waiting for a turn. */
  const locked = createLocks()
  const turns = createTurns()
  const used = { items: 0, bytes: 0 }
  let lastTime = 0
  let lastUpload = -Infinity

  function batchFor(to: Mailboxes): Batch {
    return batches.getOrInsert(nameOf(to), { to, entries: [], mails: 0, gap: 0, quietAt: 0, dueAt: 0 })
  }
  function note({ key, to, item, time, rank = RANK.words }: Spooled, counts?: string): void {
    batchFor(to).entries.push({ key, size: item.bytes.length, time, rank, counts })
    used.items++
    used.bytes += item.bytes.length
  }
  const fits = ({ entries }: Batch, { bytes }: Item): boolean =>
    entries.length < MAX_ITEMS && entries.reduce((sum, { size }) => sum + size, bytes.length) <= BATCH_BYTES

  async function drop(batch: Batch, entries: readonly Entry[]): Promise<void> {
    batch.entries = batch.entries.filter((entry) => !entries.includes(entry))
    used.items -= entries.length
    for (const { size } of entries) used.bytes -= size
    await Promise.all(entries.map(({ key }) => stored.delete(account, key)))
  }

  /** Uploads the batch, with `last` at its end. It runs only in a turn. */
  const mail = (batch: Batch, signal: AbortSignal, last?: Item): Promise<void> =>
    locked(nameOf(batch.to), async () => {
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
        lastUpload = clock.monotonic()
      }
      batch.mails++
      for (const rank of Object.values(RANK)) tasks.cancel(`${rank} ${nameOf(batch.to)}`)
      await drop(batch, batch.entries)
    })
  async function mailWaiting(batch: Batch, rank: number, signal = tasks.signal): Promise<void> {
    const { mails } = batch
    // Another mail may have taken these entries meanwhile. Entries that were added later have their own timer.
    if (batch.entries.length > 0) await turns.take(rank, async () => (batch.mails === mails ? mail(batch, signal) : undefined))
  }
  const forgetQuiet = async (): Promise<void> => {
    for (const name of [...batches.keys()])
      await inOrder(name, () => {
        const batch = batches.get(name)
        if (batch?.entries.length === 0 && batch.quietAt < clock.monotonic()) batches.delete(name)
      })
  }

  async function keep(batch: Batch, item: Item, about: About, wait: number): Promise<void> {
    const rank = rankOf(about)
    const counts = about.purpose === 'counts' ? about.stream : undefined
    lastTime = Math.max(clock.now(), lastTime + 1)
    const spooled = { key: context.random(12).toHex(), to: batch.to, item, time: lastTime, rank }
    await stored.put(account, spooled.key, spooled)
    batch.dueAt = Math.min(batch.entries.length > 0 ? batch.dueAt : Infinity, clock.monotonic() + wait)
    const replaced = counts ? batch.entries.filter((entry) => entry.counts === counts) : []
    note(spooled, counts)
    await drop(batch, replaced)
    tasks[isRiding(about) ? 'later' : 'soon'](`${rank} ${nameOf(batch.to)}`, wait, () => mailWaiting(batch, rank))
  }

  async function send(to: Mailboxes, item: Item, signal: AbortSignal, about: About): Promise<void> {
    const [name, batch, rank] = [nameOf(to), batchFor(to), rankOf(about)]
    batch.to = to
    tasks.later('forget', 60_000, forgetQuiet)
    if (!(await locked(name, () => fits(batch, item)))) await mailWaiting(batch, Math.max(rank, rankOfBatch(batch)), signal)
    const hasRoom = item.bytes.length <= MAX_SPOOLED_ITEM_BYTES && used.items < LIMITS.items && used.bytes < LIMITS.bytes
    const isKept = await locked(name, async () => {
      const wait = waitOf(about, batch.quietAt - clock.monotonic())
      return hasRoom && wait > 0 && (await keep(batch, item, about, wait).then(() => true))
    })
    if (isKept || (await turns.take(rank, () => mail(batch, signal, item), { mayYield: hasRoom }))) return
    await locked(name, () => keep(batch, item, about, 0))
  }

  const byRank = (): Batch[] => [...batches.values()].sort((a, b) => rankOfBatch(b) - rankOfBatch(a))
  async function mailAll(dueBy: number): Promise<void> {
    await Promise.allSettled(byRank().flatMap((batch) => (batch.dueAt <= dueBy ? mailWaiting(batch, rankOfBatch(batch)) : [])))
  }

  await stored.trim(account)
  const { items: left } = await stored.list(account, { limit: 2 * LIMITS.items })
  for (const one of left.reverse()) note(one)
  for (const batch of byRank())
    tasks.run(`${rankOfBatch(batch)} ${nameOf(batch.to)}`, () => mailWaiting(batch, rankOfBatch(batch)))

  return {
    waiting: () => used.items,
    isDraining: () => turns.isBusy() && clock.monotonic() - lastUpload < STEADY_MS,
    flush: () => mailAll(Infinity),
    retry: () => mailAll(clock.monotonic()),
    send: (to, item, signal, about = {}) => inOrder(nameOf(to), () => send(to, item, signal, about)),
  }
}

const rankOfBatch = ({ entries }: Batch): number => Math.max(RANK.rest, ...entries.map(({ rank }) => rank))

/** The addresses are part of the name, because anyone can put another person's key on a card. */
const nameOf = ({ key, addresses }: Mailboxes): string => `${key.toHex()} ${addresses.join()}`
