/**
 * Repeats a deleted account's unconfirmed withdrawals: its last messages, and the deletions of its uploads. The account's keys
 * are deleted with it, so the envelopes are made beforehand, one for each period in which a recipient would accept them.
 */
import { createHash } from 'node:crypto'
import { z } from 'zod'
import type { ContextWith } from '../../base/feature.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import { attempt } from '../../contract/attempt.ts'
import { DAY, MINUTE } from '../../contract/durations.ts'
import { isVivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { NONCE_BYTES } from '../../contract/social/share-package.ts'
import { decryptGcm, encryptGcm } from '../../crypto/gcm.ts'
import type { Contacts } from './contacts.ts'
import type { Gate } from './gate.ts'
import type { Identities } from './identities.ts'
import { isFinal } from './outbound/failures.ts'
import { type Message, outboxMessages } from './outbound/outbox-records.ts'
import type { LastTask, Transport } from './types.ts'
import { type Card, parseCard } from './wire/card.ts'
import { anyBytes, fromCbor, toCbor } from './wire/encoding.ts'
import { MAX_ENVELOPE_AGE_MS, sealEnvelope } from './wire/envelope.ts'
import { isDid } from './wire/message.ts'

const PERIOD_MS = MAX_ENVELOPE_AGE_MS - DAY
const PERIODS = 3
const RETRY_MS = 10 * MINUTE
/** For one account. */
const MAX_MESSAGES = 5000
const PURPOSE = Buffer.from('farewell')

const farewell = z.union([
  z.object({ card: anyBytes, envelopes: z.array(anyBytes) }),
  z.object({ type: z.string(), value: z.unknown() }),
])

interface FarewellDeps {
  identities: Pick<Identities, 'signer'>
  contacts: Pick<Contacts, 'get'>
  gate: Pick<Gate, 'checkHost'>
  transports: readonly Transport[]
  tasks: Scheduler
}

export function createFarewells(
  context: ContextWith<'clock' | 'host' | 'instance' | 'random' | 'reader' | 'records' | 'writer'>,
  { identities, contacts, gate, transports, tasks }: FarewellDeps,
) {
  const { clock, random, reader, writer } = context
  const keyOf = (): Uint8Array =>
    createHash('sha256')
      .update(PURPOSE)
      .update(context.instance.privateKey.export({ format: 'der', type: 'pkcs8' }))
      .digest()

  const lastTasks = new Map<string, LastTask<unknown>>()
  /**
   * By a farewell's name: how many of its envelopes are handed over. The next attempt resumes there, because repeated envelopes
   * would use up the recipient's rate limit each time.
   */
  const handedOver = new Map<string, number>()

  async function store(valueFor: (starts: number) => Promise<z.output<typeof farewell>>): Promise<void> {
    const name = random(16)
    for (let period = 0; period < PERIODS; period++) {
      const starts = clock.now() + period * PERIOD_MS
      const nonce = random(NONCE_BYTES)
      const sealed = Buffer.concat([nonce, encryptGcm(keyOf(), nonce, PURPOSE, toCbor(await valueFor(starts)))])
      const sql = 'INSERT INTO farewell (name, starts, sealed) VALUES (?, ?, ?)'
      await writer.execute([{ sql, parameters: [name, starts, new Uint8Array(sealed)] }])
    }
    tasks.later('farewells', RETRY_MS, deliverAll)
  }

  async function storeMessages(account: Did, to: Card, messages: readonly Message[]): Promise<void> {
    const signer = await identities.signer(account)
    await store(async (starts) => {
      const envelopes: Uint8Array[] = []
      for (const { id, type, time, body } of messages)
        envelopes.push(await sealEnvelope(signer, to, { id, type, time, body }, starts))
      return { card: to.bytes, envelopes }
    })
  }

  /** True once the recipient has taken or refused the envelope. A mailbox got its copy while the account existed. */
  async function handOver(to: Card, envelope: Uint8Array): Promise<boolean> {
    for (const transport of transports.filter((one) => !one.mailbox && one.reaches(to)))
      try {
        await gate.checkHost(to)
        await transport.send(to, envelope, tasks.signal, { account: context.host.first })
        return true
      } catch (error) {
        if (isFinal(error) || isVivimError(error, 'message-parked')) return true
      }
    return false
  }

  async function deliver(name: Uint8Array, starts: number): Promise<boolean> {
    const sql = 'SELECT sealed FROM farewell WHERE name = ? AND starts = ?'
    const { sealed } = (await reader.get<{ sealed: Uint8Array }>(sql, [name, starts])) ?? {}
    const plain =
      sealed && attempt(() => decryptGcm(keyOf(), sealed.subarray(0, NONCE_BYTES), PURPOSE, sealed.subarray(NONCE_BYTES)))
    // A restored node has another key.
    if (!plain) return true
    const stored = fromCbor(farewell, plain)
    if ('type' in stored) {
      const task = lastTasks.get(stored.type)
      return (await task?.retry(task.schema.parse(stored.value))) ?? false
    }
    const key = name.toHex()
    let count = handedOver.get(key) ?? 0
    for (const envelope of stored.envelopes.slice(count)) {
      if (!(await handOver(parseCard(stored.card), envelope))) return false
      handedOver.set(key, ++count)
    }
    return true
  }

  async function deliverAll(): Promise<void> {
    const rows = await reader.all<{ name: Uint8Array; starts: number }>('SELECT name, starts FROM farewell')
    if (rows.length > 0) tasks.later('farewells', RETRY_MS, deliverAll)
    else handedOver.clear()
    for (const { name, starts } of rows) {
      if (tasks.signal.aborted || clock.now() < starts) continue
      if (clock.now() >= starts + PERIOD_MS)
        await writer.execute([{ sql: 'DELETE FROM farewell WHERE name = ? AND starts = ?', parameters: [name, starts] }])
      else if (await deliver(name, starts))
        await writer.execute([{ sql: 'DELETE FROM farewell WHERE name = ?', parameters: [name] }])
    }
  }

  return {
    start: (): void => tasks.run('farewells', deliverAll),
    async keep(account: Did, since: number): Promise<void> {
      const unsent = (await context.records(account).all(outboxMessages))
        .map(({ value }) => value)
        .filter(({ lasting, time }) => lasting || time >= since)
        .sort((a, b) => Number(b.lasting ?? false) - Number(a.lasting ?? false) || a.time - b.time)
        .flatMap((message) => message.to.filter(isDid).map((who) => ({ who, message })))
      for (const [who, own] of Map.groupBy(unsent.slice(0, MAX_MESSAGES), ({ who }) => who)) {
        const card = await contacts.get(account, who)
        if (card)
          await storeMessages(
            account,
            card,
            own.map(({ message }) => message),
          )
      }
      for (const { type, unconfirmed } of lastTasks.values())
        for (const value of (await unconfirmed(account)).slice(0, MAX_MESSAGES)) await store(async () => ({ type, value }))
    },
    add: <T>(task: LastTask<T>): void => void lastTasks.set(task.type, task),
  }
}
