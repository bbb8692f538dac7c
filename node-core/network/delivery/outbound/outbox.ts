/**
 * The outbox. A message is a record in the account's log, written in the same batch as the state it announces. The home
 * node expands it into queue rows and strikes finished recipients from it, so any other node can carry on from the log.
 */

import { LRUCache } from 'lru-cache'
import { withAllowance } from '../../../base/allowance.ts'
import type { ContextWith } from '../../../base/feature.ts'
import type { RecordBatch } from '../../../base/records/index.ts'
import type { Scheduler } from '../../../base/scheduler.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import { type Did, toBase32 } from '../../../contract/ids.ts'
import { isFediverse } from '../../../contract/social/actor-kind.ts'
import { entryLimit } from '../../../util/lru-limit.ts'
import { type EncodedRequest, encodeRequest, listName } from '../answers/wire.ts'
import type { Contacts } from '../contacts.ts'
import type { HomeRole } from '../home-role.ts'
import type { Delivery, Groups, Purpose, SendOptions, Transport } from '../types.ts'
import { CLOCK_SKEW_MS, encodeBody } from '../wire/encoding.ts'
import { type ActorId, CARD_CHANGED, isDid } from '../wire/message.ts'
import { isFinal } from './failures.ts'
import type { GroupCheck } from './group-check.ts'
import { confirmations, type Message, outboxMessages, outcomes } from './outbox-records.ts'
import { type Attempt, createQueue, type MailboxUse, type Queue } from './queue.ts'
import { createReceiptWait } from './receipt-wait.ts'
import { isHeldByRestore } from './restore-hold.ts'
import type { QueuedMessage, QueueRow, Target } from './rows.ts'
import type { Sender } from './sender.ts'
import { correctFailure, forgetResults, recipientsOf, saveResults } from './tracking.ts'

const MAX_MESSAGE_BYTES = 200 * 1024
const RECIPIENT_BYTES_PER_RECORD = 32 * 1024
/** Progress is written to the log at most this often. */
const CHECKPOINT_MS = 100
const MAX_MESSAGES_WITH_SAME_FILES = 500
const MESSAGES_PER_STEP = 64
/** Up to this many queue rows are written in their messages' commit. */
const ROWS_WITH_MESSAGES = 128
/** A larger message, or one with files, is mailed again only when a summary shows that it is missing. */
const SMALL_MESSAGE_BYTES = 32 * 1024

/** Record keys of one account. */
interface Progress {
  known: Set<string>
  /** Not yet expanded, oldest first. */
  fresh: Set<string>
  /** Due for a checkpoint. */
  dirty: Set<string>
}
interface Mailed {
  time: number
  periodKey: Uint8Array | undefined
}
interface OutboxDeps {
  role: HomeRole
  contacts: Contacts
  transports: readonly Transport[]
  sender: Sender
  groups: GroupCheck
  tasks: Scheduler
  grew(account: Did, rows: number): void
}
export interface Outbox extends Pick<Delivery, 'send' | 'cancel' | 'failUnconfirmed' | 'recipients'> {
  readonly queue: Queue
  /** Applies a recipient's receipt. */
  settle(account: Did, from: Did, results: readonly { id: string; error?: string | undefined }[]): Promise<void>
  /** The last time that this process mailed a message, and under which period key. */
  lastMailed(account: Did, key: string, to: ActorId): Mailed | undefined
  /** Mails messages again because their recipient lacks them. */
  mailAgain(account: Did, to: ActorId, keys: readonly string[]): Promise<void>
  /** Whether some messages are about to get their queue rows. */
  isExpanding(): boolean
  /** Drops cached records. Call it after every commit. */
  invalidate(): void
  /** Starts or stops delivering for the account, and looks for messages that its other nodes wrote. */
  review(account: Did, isHome: boolean): Promise<void>
  /** Stops delivering for an account that is closing, and keeps its queue. */
  forget(account: Did): void
  progressed(account: Did, key: string): void
  /** Writes the account's progress to its log now. */
  checkpoint(account: Did): Promise<void>
}

/** The recipients of each of a message's records. Those of one record have the same group. */
function splitRecipients(recipients: readonly ActorId[], given: Groups = null): Pick<Message, 'to' | 'group'>[] {
  const parts: Pick<Message, 'to' | 'group'>[] = []
  for (const [group, all] of Map.groupBy(new Set(recipients), (to) => (typeof given === 'function' ? given(to) : given))) {
    let free = 0
    for (const one of all) {
      if (isFediverse(one) && (one.length > 2048 || !/^https?:\/\//.test(one)))
        throw new VivimError('bad-request', 'A recipient must be a DID or an actor URL.')
      if (free <= 0) {
        parts.push({ to: [], group: group ?? undefined })
        free = RECIPIENT_BYTES_PER_RECORD
      }
      parts.at(-1)?.to.push(one)
      free -= Buffer.byteLength(one) + 3
    }
  }
  return parts
}

export function createOutbox(
  context: ContextWith<'accounts' | 'clock' | 'config' | 'failed' | 'random' | 'records' | 'storage'>,
  { role, contacts, transports, sender, groups: { check, heldBackup }, tasks, grew }: OutboxDeps,
): Outbox {
  const { reader, writer, clock, accountOf } = context
  /** Has the accounts that this node is delivering for. */
  const progress = new Map<Did, Progress>()
  const cache = new LRUCache<string, Promise<Message | undefined>>({ max: 32, ttl: 1000 })
  const queue = createQueue(context, { tasks, attempt, progressed })
  const holdUntilRead = createReceiptWait(clock, { transports, tasks, resume: queue.resume })
  const keysInBatch = new WeakMap<RecordBatch, string[]>()
  /** Message keys by account and list of files. A share to named people is one message for each of them. */
  const withSameFiles = new LRUCache<string, string[]>({ max: 64 })
  /** By account, message key and recipient. */
  const mailedAt = new LRUCache<string, Mailed>(entryLimit(20_000))
  const askedFor = new LRUCache<string, true>(entryLimit(20_000))
  /** By message id. After a restart, a message is sent as if it had none. */
  const purposes = new LRUCache<string, Purpose>(entryLimit(20_000))
  let lastTime = 0

  /** Everyone who has not confirmed this message, or another with the same files. */
  async function lackingFiles(account: Did, key: string, answers: readonly EncodedRequest[]): Promise<ActorId[]> {
    const keys = new Set([key, ...(withSameFiles.get(account + listName(answers)) ?? [])])
    return (await context.records(account).getMany(outboxMessages, [...keys])).flatMap((message) => message?.to ?? [])
  }

  async function attempt(account: Did, key: string, to: ActorId, use: MailboxUse, onLastingKey: () => void): Promise<Attempt> {
    const isHome = await role.isHome(account)
    const reading = cache.get(account + key) ?? context.records(account).get(outboxMessages, key)
    cache.set(account + key, reading)
    const message = await reading
    if (!message || !isHome) {
      // If the record is only hidden by an index rebuild, the next scan finds it again.
      progress.get(account)?.known.delete(key)
      return 'gone'
    }
    // The message was cancelled for this recipient. There is no state for that, so it counts as done.
    if (!message.to.includes(to)) return 'delivered'

    const { id, type, time, body, answers, stream } = message
    // The news of a device's revocation must not wait for the decision about that device's changes either.
    const isWithdrawal = message.lasting === true
    if (!isWithdrawal && type !== CARD_CHANGED && (await context.records(account).isUndecided())) return 'held'
    const name = account + key + to
    const verdict = await check(account, to, message, use !== 'needed' || askedFor.has(name))
    if (verdict === 'drop') throw new VivimError('not-a-member')
    if (verdict === 'wait' || isHeldByRestore(message, await heldBackup(account))) return 'held'
    if (use === 'timed' && holdUntilRead(account)) return 'held'
    const isLarge = !message.urgent && !message.lasting && (body.length > SMALL_MESSAGE_BYTES || !!answers?.length)
    const given = purposes.get(id)
    const purpose = message.lasting || (message.urgent && !given) ? 'removal' : use === 'timed' ? 'repair' : given
    // The recipient asks for what it lacks, so a large message is not mailed again on a timer.
    const awaitsSummary = use === 'timed' && isLarge && isDid(to)
    try {
      const recipients = () => lackingFiles(account, key, answers ?? [])
      const ahead = answers && { requests: answers, recipients, isAsked: askedFor.delete(name) }
      const batching = { purpose, stream, recipients: message.to.length }
      const route = { mailbox: use !== 'none' && !awaitsSummary, ahead, ...batching, isWithdrawal, onLastingKey }
      const { mailed, periodKey } = await sender.transmit(
        account,
        to,
        { id, type, time, body, receipt: true },
        tasks.signal,
        route,
      )
      if (mailed) mailedAt.set(name, { time: clock.now(), periodKey })
      return mailed && !message.optional ? 'on-its-way' : 'delivered'
    } catch (error) {
      if (isVivimError(error, 'message-parked') || (awaitsSummary && isVivimError(error) && !isFinal(error))) return 'on-its-way'
      // A removal must still arrive after the rule is lifted.
      if (isVivimError(error, 'domain-blocked') && (message.lasting || message.urgent)) throw new VivimError('unavailable')
      if (message.optional && isFinal(error)) return 'delivered'
      throw error
    }
  }

  function progressed(account: Did, key: string): void {
    progress.get(account)?.dirty.add(key)
    tasks.soon(`checkpoint ${account}`, CHECKPOINT_MS, () => checkpoint(account))
  }

  function found(account: Did, key: string): void {
    const state = progress.get(account)
    if (!state || state.known.has(key)) return
    state.known.add(key)
    state.fresh.add(key)
    tasks.run(`expand ${account}`, () => expand(account, state))
  }

  async function toQueue(account: Did, key: string, message: Message | undefined): Promise<QueuedMessage> {
    const { to: recipients = [], type = '', time = 0, stream = type.replace(/\..*/, ''), urgent = false } = message ?? {}
    const targets: Target[] = []
    for (const to of recipients) {
      const url = isDid(to) ? (await contacts.get(account, to))?.urls[0] : to
      targets.push({ to, type, host: URL.parse(url ?? '')?.host || null })
    }
    const revokes = message?.lasting === true
    const bridged = recipients.find((to) => !isDid(to))
    const subject = message && bridged ? sender.subjectOf(account, bridged, message) : undefined
    // New messages must not wait behind a held one.
    const prefix = message && isHeldByRestore(message, await heldBackup(account)) ? 'held ' : ''
    return { key, time, stream: prefix + stream, urgent, lasting: urgent || revokes, revokes, subject, targets }
  }

  function expanded(account: Did, messages: readonly QueuedMessage[]): void {
    queue.added(account)
    for (const { key, targets } of messages) {
      grew(account, targets.length)
      progressed(account, key)
    }
  }

  async function expand(account: Did, { fresh }: Progress): Promise<void> {
    while (fresh.size > 0 && progress.get(account)?.fresh === fresh && !tasks.signal.aborted) {
      const messages: QueuedMessage[] = []
      let rows = 0
      for (const key of fresh) {
        const message = await toQueue(account, key, await context.records(account).get(outboxMessages, key))
        messages.push(message)
        rows += message.targets.length
        if (rows >= MESSAGES_PER_STEP) break
      }
      await writer.execute(queue.insertions(account, messages))
      for (const { key } of messages) fresh.delete(key)
      expanded(account, messages)
    }
  }

  /** Adds the queue's rows to the messages' own commit, unless they are many, or would overtake messages that have none yet. */
  async function expandIn(batch: RecordBatch, account: Did, keys: readonly string[]): Promise<void> {
    const state = progress.get(account)
    const written = await Promise.all(keys.map((key) => batch.get(outboxMessages, key)))
    if (state?.fresh.size !== 0 || written.flatMap((message) => message?.to ?? []).length > ROWS_WITH_MESSAGES)
      return batch.afterCommit(() => {
        for (const key of keys) found(account, key)
      })
    const messages = await Promise.all(keys.map((key, index) => toQueue(account, key, written[index])))
    for (const statement of queue.insertions(account, messages)) batch.execute(statement)
    batch.afterCommit(() => {
      for (const key of keys) state.known.add(key)
      expanded(account, messages)
    })
  }

  function noteWritten(batch: RecordBatch, account: Did, key: string): void {
    const keys = keysInBatch.get(batch) ?? []
    if (keys.push(key) > 1) return
    keysInBatch.set(batch, keys)
    batch.beforeCommit(() => expandIn(batch, account, keys))
  }

  /** Strikes finished recipients from a message once none of its rows is in progress. Returns true if none is left. */
  async function strike(batch: RecordBatch, account: Did, key: string): Promise<boolean> {
    const parameters = [accountOf(account).id, key]
    const rows = 'FROM delivery_queue WHERE account = ? AND message = ?'
    // Adding zero keeps the query on the primary key.
    if (await reader.get(`SELECT 1 ${rows} AND due + 0 = 0 AND error IS NULL LIMIT 1`, parameters)) return false
    const message = await batch.get(outboxMessages, key)
    if (!message) return true
    const changed = await reader.all<QueueRow>(`SELECT * ${rows} AND (due IS NULL OR resend IS NOT NULL)`, parameters)
    const byRecipient = new Map(changed.map((row) => [queue.recipientOf(account, row), row]))
    const to = message.to.filter((one) => byRecipient.get(one)?.due !== null)
    if (message.tracked) await saveResults(batch, key, message, byRecipient)
    if (to.length === 0) batch.delete(outboxMessages, key)
    else if (to.length < message.to.length) batch.put(outboxMessages, key, { ...message, to })
    return to.length === 0
  }

  const settle: Outbox['settle'] = async (account, from, results) => {
    const records = context.records(account)
    const rows: { key: string; error: string | null }[] = []
    const corrected: string[] = []
    for (const { id, error = null } of results) {
      for (const { key, value } of await records.all(outboxMessages, id)) {
        rows.push({ key, error })
        // A new home node gets receipts for what the former one sent, before it has queued that itself.
        const state = progress.get(account)
        if (value.to.includes(from) && (!state?.known.has(key) || state.fresh.has(key)))
          await writer.execute(queue.insertions(account, [await toQueue(account, key, { ...value, to: [from] })]))
      }
      for (const { key, value } of error ? [] : await records.all(outcomes, id)) {
        if (!value.failed.some(([who]) => who === from)) continue
        rows.push({ key, error })
        corrected.push(key)
      }
    }
    if (rows.length > 0) await queue.settle(account, from, rows)
    if (corrected.length > 0)
      await records.update(async (batch) => {
        for (const key of corrected) await correctFailure(batch, key, from)
      })
  }

  async function checkpoint(account: Did): Promise<void> {
    const state = progress.get(account)
    if (!state) return
    for (const keys = [...state.dirty]; keys.length > 0;) {
      const step = keys.splice(0, MESSAGES_PER_STEP)
      const done: string[] = []
      try {
        for (const key of step) state.dirty.delete(key)
        const store = async (batch: RecordBatch): Promise<void> => {
          for (const key of step) if (await strike(batch, account, key)) done.push(key)
          batch.afterCommit(() => {
            for (const key of done) state.known.delete(key)
          })
        }
        // Delivered messages must be able to leave a full account.
        await withAllowance('protective', () => context.records(account).update(store))
      } catch (error) {
        for (const key of step) state.dirty.add(key)
        throw error
      }
      // Failed rows stay for the status page.
      const sql = 'DELETE FROM delivery_queue WHERE account = ? AND message = ? AND (due IS NOT NULL OR error IS NULL)'
      if (done.length > 0) await writer.execute(done.map((key) => ({ sql, parameters: [accountOf(account).id, key] })))
    }
  }

  /** Runs as an update, so that no local message is committed but not yet known. */
  async function scan(account: Did, { known }: Progress): Promise<void> {
    if (progress.get(account)?.known !== known) return
    await context.records(account).update(async (batch) => {
      if ((await batch.count(outboxMessages)) === known.size) return
      const gone = new Set(known)
      let cursor: string | undefined
      do {
        const page = await batch.list(outboxMessages, { cursor, ascending: true })
        for (const { key } of page.items) if (!gone.delete(key)) found(account, key)
        cursor = page.next ?? undefined
      } while (cursor)
      for (const key of gone) progressed(account, key)
    })
  }

  return {
    queue,
    progressed,
    checkpoint,
    settle,
    forget: (account) => void progress.delete(account),
    isExpanding: () => progress.values().some(({ fresh }) => fresh.size > 0),
    invalidate: () => cache.clear(),
    async review(account, isHome) {
      const state = progress.get(account)
      if (isHome && state) return tasks.soon(`scan ${account}`, CHECKPOINT_MS, () => scan(account, state))
      if (isHome) {
        // The receipts in the mailbox keep it from sending again what another computer has sent.
        await role.collected(account)
        const started: Progress = { known: new Set(), fresh: new Set(), dirty: new Set() }
        progress.set(account, started)
        await scan(account, started)
        await queue.retry(account, false)
      } else {
        // The role may have moved while this node was off.
        const [rows, parameters] = ['FROM delivery_queue WHERE account = ? AND due IS NOT NULL', [accountOf(account).id]]
        if (progress.delete(account) || (await reader.get(`SELECT 1 ${rows} LIMIT 1`, parameters)))
          await writer.execute([{ sql: `DELETE ${rows}`, parameters }])
      }
    },
    send(batch, account, kind, value, recipients, ...[options]: [(SendOptions & { group?: Groups })?]) {
      const { type, schema, urgent, optional, tracked } = kind
      const lasting = options?.lasting || kind.allowance === 'protective' || undefined
      const flags = { urgent, optional, tracked, counted: tracked, lasting, written: options?.written }
      const stream = options?.stream ?? kind.stream?.(value, account)
      const answers = options?.answers?.map(encodeRequest)
      const files = answers?.length ? account + listName(answers) : undefined
      const body = encodeBody(schema, value, MAX_MESSAGE_BYTES)
      const id = toBase32(context.random(16))
      if (options?.purpose) purposes.set(id, options.purpose)
      const now = clock.now()
      lastTime = lastTime > now + CLOCK_SKEW_MS ? now : Math.max(now, lastTime + 1)
      for (const [part, { to, group }] of splitRecipients(recipients, options?.group).entries()) {
        const key = `${id}.${part}`
        batch.add(outboxMessages, key, { id, type, time: lastTime, body, to, group, stream, answers, ...flags })
        noteWritten(batch, account, key)
        if (files) withSameFiles.set(files, [...(withSameFiles.get(files) ?? []).slice(-MAX_MESSAGES_WITH_SAME_FILES), key])
        batch.afterCommit(() => contacts.save(account, to))
      }
      return id
    },
    recipients: (account, ids) => recipientsOf(context.records(account), ids),
    lastMailed: (account, key, to) => mailedAt.get(account + key + to),
    async mailAgain(account, to, keys) {
      for (const key of keys) askedFor.set(account + key + to, true)
      await queue.mailAgain(account, to, keys)
    },
    async failUnconfirmed(account, who, error, exceptStream) {
      const all = await context.records(account).all(outboxMessages)
      const results = all.flatMap(({ value: { id, to, stream } }) =>
        to.includes(who) && (!exceptStream || stream !== exceptStream) ? { id, error } : [],
      )
      await settle(account, who, results)
    },
    async cancel(batch, id, recipients) {
      await forgetResults(batch, id, recipients)
      // Emptied instead of deleted, because a concurrent checkpoint on the home node would outlive a deletion.
      for (const { key } of await batch.all(outboxMessages, id)) {
        const value = await batch.get(outboxMessages, key)
        if (!value) continue
        const to = recipients ? value.to.filter((one) => !recipients.includes(one)) : []
        if (to.length === value.to.length) continue
        // Without this record, the message would pass for one of version 0.1.0 once it has left the outbox.
        if (recipients && value.counted && !(await batch.get(confirmations, key))) batch.put(confirmations, key, { id, by: [] })
        batch.put(outboxMessages, key, { ...value, body: to.length > 0 ? value.body : new Uint8Array(), to })
        batch.afterCommit(() => {
          for (const [account, { known }] of progress) if (known.has(key)) progressed(account, key)
        })
      }
    },
  }
}
