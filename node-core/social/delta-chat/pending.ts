/**
 * What a phone is known to have. Delta Chat confirms no delivery, and a relay deletes mail that waits too long. So a receipt proves its
 * own message, and earlier mail that cannot have expired yet. The rest is sent again when the friend is heard from.
 */
import type { RecordBatch } from '../../base/records/index.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import type { Did } from '../../contract/ids.ts'
import { createRateLimiter } from '../../util/rate-limiter.ts'
import type { DeltaChatDeps } from './deps.ts'
import { againMessage } from './messages.ts'
import {
  type Item,
  type MailRecord,
  mailKey,
  mails,
  mailsOf,
  type Peer,
  type PendingItem,
  pendingItems,
  unconfirmed,
} from './records.ts'
import { type Session, sendMail } from './session.ts'
import type { Draft } from './wire/compose.ts'

/** The relays' defaults. Their limit is 200 kB, with the headers that they add. */
const LARGE_MAIL_BYTES = 190_000
const lifetimeOf = (size: number): number => (size > LARGE_MAIL_BYTES ? 7 : 20) * DAY
/** A relay tries this long to forward a mail, so a later one can overtake it. */
const FORWARDING_MS = 2 * DAY
/** A mail that the friend wrote sooner after ours may have crossed it. */
const CROSSING_MS = 10 * MINUTE
const AGAIN_PER_FRIEND_AND_DAY = 100
/** Bounds the record of one message of release 0.4.0. */
const MAX_OLDER_ITEMS = 200

export interface Sending {
  readonly session: Session
  readonly peer: Peer
  /** The outbox's id. */
  readonly cause: string
  /** Set while an item is sent again in full. Its first mail replaces what was known about the earlier ones. */
  readonly again?: { hasBegun: boolean } | undefined
}

/** Keeps the outbox's message unconfirmed until its item is proven. */
export async function awaitProof(batch: RecordBatch, { peer, cause }: Sending, id: string): Promise<void> {
  const pending = await batch.get(pendingItems, mailKey(peer.id, id))
  const { items = [] } = (await batch.get(unconfirmed, mailKey(peer.id, cause))) ?? {}
  if (pending && !items.includes(id))
    batch.put(unconfirmed, mailKey(peer.id, cause), { peer: peer.id, time: pending.time, items: [...items, id] })
}

export async function confirm(batch: RecordBatch, peer: Did, ids: readonly string[]): Promise<void> {
  for (const id of ids) batch.delete(pendingItems, mailKey(peer, id))
  for (const { key, value } of ids.length > 0 ? await batch.all(unconfirmed, peer) : []) {
    const items = value.items?.filter((id) => !ids.includes(id))
    if (items?.length === 0) batch.delete(unconfirmed, key)
    else if (items?.length !== value.items?.length) batch.put(unconfirmed, key, { ...value, items })
  }
}

async function hasOwnReceipts(batch: RecordBatch, { peer, shown, hasChange }: PendingItem): Promise<boolean> {
  if (hasChange || shown.length === 0) return false
  for (const mail of shown) if (!(await batch.get(mails, mailKey(peer, mail)))?.isSeen) return false
  return true
}

/** Sends one mail about an item, and notes that it is unproven. `isFinal`: it makes the item's earlier mails pointless. */
export async function sendAbout(deps: DeltaChatDeps, sending: Sending, item: Item, draft: Draft, isFinal = false): Promise<void> {
  const { session, peer, again } = sending
  const time = deps.context.clock.now()
  const expires = time + lifetimeOf(await sendMail(deps, session, peer, draft))
  await deps.context.records(session.account).update(async (batch) => {
    const stored = await batch.get(pendingItems, mailKey(peer.id, item.id))
    const before = isFinal || again?.hasBegun === false ? undefined : stored
    const isChange = !!(draft.edits ?? draft.deletes)
    const edited = before?.shown.includes(draft.edits ?? '') && (await batch.get(mails, mailKey(peer.id, draft.edits ?? '')))
    const pending: PendingItem = {
      kind: item.kind,
      id: item.id,
      peer: peer.id,
      last: draft.id,
      time,
      expires: Math.min(expires, before?.expires ?? expires),
      shown: [...new Set([...(before?.shown ?? []), ...(isChange ? [] : [draft.id])])],
      hasChange: isChange || before?.hasChange,
      // A phone drops an edit that arrives before its message.
      isDoubtful: before?.isDoubtful || (!again && !!edited && !edited.isSeen && time < edited.time + FORWARDING_MS),
      queued: stored?.queued,
    }
    batch.put(pendingItems, mailKey(peer.id, item.id), pending)
    // The receipt can come before the relay's answer.
    if (await hasOwnReceipts(batch, pending)) await confirm(batch, peer.id, [item.id])
    else await awaitProof(batch, sending, item.id)
  })
  if (again) again.hasBegun = true
}

/** For a mail that left without `sendAbout`, and whose size is not known. */
export function pendingFor({ peer, mail, kind, id, time, edition }: MailRecord & Item): PendingItem {
  return { peer, kind, id, last: mail, time, expires: time + lifetimeOf(Infinity), shown: [mail], hasChange: edition === '' }
}

export async function ownMailsTo(batch: RecordBatch, peer: Did): Promise<(MailRecord & Item)[]> {
  const all = (await batch.all(mails)).map(({ value }) => value)
  return all
    .filter((one): one is MailRecord & Item => one.peer === peer && one.isOwn && one.kind !== 'other')
    .sort((a, b) => a.time - b.time)
}

/** Release 0.4.0 noted only when an unconfirmed message left. Unless a new mail was noted right then, it was an edit or a deletion. */
export async function adoptOlder(batch: RecordBatch, peer: Did): Promise<void> {
  const older = (await batch.all(unconfirmed, peer)).filter(({ value }) => !value.items)
  if (older.length === 0) return
  const own = await ownMailsTo(batch, peer)
  const live = new Set(own.flatMap(({ id, edition }) => (edition === '' ? [] : id)))
  for (const { key, value } of older) {
    const end = Math.min(value.time + MINUTE, ...older.flatMap(({ value: { time } }) => (time > value.time ? time : [])))
    const next = own.find(({ time }) => time >= value.time && time < end)
    const possible = next ? [next] : own.filter(({ id, kind, time }) => time < value.time && (kind === 'post' || !live.has(id)))
    const suspects = possible.slice(-MAX_OLDER_ITEMS)
    for (const one of suspects) {
      const before = await batch.get(pendingItems, mailKey(peer, one.id))
      const pending = pendingFor({ ...one, time: Math.max(one.time, value.time) })
      const merged = { ...pending, ...before, expires: Math.min(pending.expires, before?.expires ?? Infinity) }
      batch.put(pendingItems, mailKey(peer, one.id), next ? merged : { ...merged, last: '', hasChange: true })
      if (!next && one.edition) batch.put(mails, mailKey(peer, one.mail), { ...one, isEdited: true })
    }
    if (suspects.length === 0) batch.delete(unconfirmed, key)
    else batch.put(unconfirmed, key, { ...value, items: [...new Set(suspects.map(({ id }) => id))] })
  }
}

interface Hearing {
  /** The Message-IDs that the friend has read, quoted or reacted to. */
  readonly seen: readonly string[]
  /** The mail's own date, which a replay cannot change. */
  readonly written: number
  readonly arrived: number
  readonly hasMoved: boolean
}

export type Pending = ReturnType<typeof createPending>

export function createPending({ context, delivery, feed, sharing }: DeltaChatDeps) {
  const { records, clock } = context
  const maySendAgain = createRateLimiter(clock, AGAIN_PER_FRIEND_AND_DAY, DAY)
  /** The outbox may have given up on a message, so the mark does not hold for ever. */
  const isQueued = ({ queued }: PendingItem): boolean => queued !== undefined && Math.abs(clock.now() - queued) < DAY

  /** Deletions go first, and a reply follows its post. What exceeds the day's limit waits until the friend is next heard from. */
  async function sendAgain(account: Did, peer: Peer, items: readonly PendingItem[]): Promise<void> {
    const due = []
    for (const { kind, id, time } of items.filter((one) => !isQueued(one))) {
      const copies = await mailsOf(records(account), peer.id, id)
      const isDeletion = copies.length > 0 && copies.every(({ edition }) => edition === '')
      const rank = isDeletion ? 0 : kind === 'reply' ? 2 : 1
      if (isDeletion || peer.isFriend) due.push({ kind, id, isDeletion, rank, time })
    }
    for (const { kind, id, isDeletion } of due.sort((a, b) => a.rank - b.rank || a.time - b.time)) {
      if (!maySendAgain(account, peer.id)) return
      const post = kind === 'post' ? id : kind === 'reply' ? (await feed.reply(account, id))?.post.id : undefined
      const group = post && !isDeletion ? await sharing.groupsOf(account, post) : null
      await records(account).update(async (batch) => {
        const pending = await batch.get(pendingItems, mailKey(peer.id, id))
        if (!pending || isQueued(pending)) return
        batch.put(pendingItems, mailKey(peer.id, id), { ...pending, queued: clock.now() })
        delivery.send(batch, account, againMessage, { kind, id, post, isDeletion }, [peer.id], { group, lasting: isDeletion })
      })
    }
  }

  async function heard(account: Did, peer: Peer, { seen, written, arrived, hasMoved }: Hearing): Promise<void> {
    await records(account).update((batch) => adoptOlder(batch, peer.id))
    const lost = await records(account).update(async (batch) => {
      const read: MailRecord[] = []
      for (const mail of seen) {
        const record = await batch.get(mails, mailKey(peer.id, mail))
        if (!record?.isOwn) continue
        read.push(record)
        if (!record.isSeen) batch.put(mails, mailKey(peer.id, mail), { ...record, isSeen: true })
      }
      const proven: string[] = []
      const unproven: PendingItem[] = []
      for (const { key, value } of await batch.all(pendingItems, peer.id)) {
        const wasOnline = written > value.time + CROSSING_MS
        // Whoever gets nothing but deletions has no later message to read. That their phone was online is all that can be known.
        const isPassed =
          read.some(({ mail, time }) => mail === value.last || time > value.time) ||
          (wasOnline && !!value.hasChange && !peer.isFriend && !peer.own?.approved)
        const isKept = arrived < value.expires
        const isDoubtful = value.isDoubtful || hasMoved
        if ((isPassed && isKept && !isDoubtful) || (await hasOwnReceipts(batch, value))) proven.push(value.id)
        else if (isDoubtful || (!isKept && (isPassed || !value.wasOnline))) {
          unproven.push(value)
          if (!value.isDoubtful) batch.put(pendingItems, key, { ...value, isDoubtful: true })
        } else if (!value.wasOnline && wasOnline) batch.put(pendingItems, key, { ...value, wasOnline: true })
      }
      await confirm(batch, peer.id, proven)
      return unproven
    })
    await sendAgain(account, peer, lost)
  }

  /** Sends everything unproven again, without waiting to hear from the friend. */
  async function retry(account: Did, peer: Peer): Promise<void> {
    await records(account).update((batch) => adoptOlder(batch, peer.id))
    const all = (await records(account).all(pendingItems, peer.id)).map(({ value }) => value)
    await sendAgain(account, peer, all)
  }

  /** Whether an edit or a deletion is not known to have reached the phone. */
  const awaitsChange = async (account: Did, { id }: Peer): Promise<boolean> =>
    (await records(account).all(pendingItems, id)).some(({ value }) => value.hasChange)

  return { heard, retry, sendAgain, awaitsChange }
}
