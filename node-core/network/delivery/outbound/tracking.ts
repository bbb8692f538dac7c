/** Records and reads what became of a tracked message for each recipient. Only a recorded confirmation counts as delivered. */
import type { RecordBatch, RecordReader } from '../../../base/records/index.ts'
import { isDormant } from '../tables.ts'
import type { Bridge, Messaging, RecipientState, Recipients } from '../types.ts'
import type { ActorId } from '../wire/message.ts'
import { confirmations, type Message, outboxMessages, outcomes } from './outbox-records.ts'
import type { QueueRow } from './rows.ts'

const DELIVERED: RecipientState = { state: 'delivered', error: null }

/** Where `ids` name a recipient more than once, the last message decides. */
export async function recipientsOf(records: RecordReader, ids: readonly string[]): Promise<Recipients> {
  const states = new Map<ActorId, RecipientState>()
  const underLastingKey = new Set<ActorId>()
  let isPartial = ids.length === 0
  for (const id of ids) {
    // A checkpoint moves a recipient out of the first collection into the others, so this order cannot miss one.
    const queued = (await records.all(outboxMessages, id)).map(({ value }) => value)
    const known = (await records.all(outcomes, id)).map(({ value }) => value)
    const confirmed = (await records.all(confirmations, id)).map(({ value }) => value)
    isPartial ||= confirmed.length === 0 && !queued.some(({ counted }) => counted)
    const onItsWay = new Set(known.flatMap((one) => one.onItsWay))
    const overdue = new Set(known.flatMap((one) => one.overdue ?? []))
    for (const who of queued.flatMap(({ to }) => to))
      states.set(who, { state: onItsWay.has(who) ? 'on-its-way' : 'waiting', error: null, overdue: overdue.has(who) })
    for (const [who, error] of known.flatMap(({ failed }) => failed)) states.set(who, { state: 'failed', error })
    for (const who of confirmed.flatMap(({ by }) => by)) states.set(who, DELIVERED)
    for (const who of confirmed.flatMap(({ lastingKey = [] }) => lastingKey)) underLastingKey.add(who)
  }
  return { states, isPartial, underLastingKey: [...underLastingKey] }
}

/** A message that a bridge has sent stays on its way until that bridge knows of its arrival. */
export const withBridgedStates =
  (recipients: Messaging['recipients'], bridges: readonly Bridge[]): Messaging['recipients'] =>
  async (account, ids) => {
    const found = await recipients(account, ids)
    for (const [who, { state }] of found.states) {
      const isConfirmed = state === 'delivered' && bridges.find((one) => one.isConfirmed && one.reaches(who))?.isConfirmed
      for (const id of isConfirmed ? ids : [])
        if (isConfirmed && !(await isConfirmed(account, who, id))) found.states.set(who, { state: 'on-its-way', error: null })
    }
    return found
  }

async function addConfirmations(batch: RecordBatch, key: string, id: string, people: readonly ActorId[]): Promise<void> {
  const before = await batch.get(confirmations, key)
  if (!before || people.length > 0)
    batch.put(confirmations, key, { ...before, id, by: [...new Set([...(before?.by ?? []), ...people])] })
}

async function noteLastingKeys(batch: RecordBatch, key: string, id: string, people: readonly ActorId[]): Promise<void> {
  const { by = [], lastingKey = [] } = (await batch.get(confirmations, key)) ?? {}
  const all = [...new Set([...lastingKey, ...people])]
  if (all.length > lastingKey.length) batch.put(confirmations, key, { id, by, lastingKey: all })
}

/** Copies the results of a message's queue rows to the log. `rows` has those that are finished, mailed or dormant. */
export async function saveResults(
  batch: RecordBatch,
  key: string,
  { id, type, stream, to, counted }: Message,
  rows: ReadonlyMap<ActorId, QueueRow>,
): Promise<void> {
  const before = await batch.get(outcomes, key)
  const failed = [...(before?.failed ?? [])]
  const [confirmed, onItsWay, overdue]: [ActorId[], ActorId[], ActorId[]] = [[], [], []]
  for (const who of to) {
    const row = rows.get(who)
    if (!row) continue
    if (row.due === null && row.error) failed.push([who, row.error])
    else if (row.due === null) confirmed.push(who)
    else if (!row.error) onItsWay.push(who)
    if (isDormant(row)) overdue.push(who)
  }
  if (counted && confirmed.length + failed.length > 0) await addConfirmations(batch, key, id, confirmed)
  const exposed = [...rows].flatMap(([who, row]) => (row.lasting_key ? who : []))
  if (counted && exposed.length > 0) await noteLastingKeys(batch, key, id, exposed)
  if (onItsWay.length + overdue.length + failed.length === 0) return before && batch.delete(outcomes, key)
  const isSame = onItsWay.join() === before?.onItsWay.join() && overdue.join() === (before.overdue ?? []).join()
  if (!isSame || failed.length !== before.failed.length) batch.put(outcomes, key, { id, type, stream, onItsWay, overdue, failed })
}

/** Turns a recorded failure into a confirmation. */
export async function correctFailure(batch: RecordBatch, key: string, who: ActorId): Promise<void> {
  const outcome = await batch.get(outcomes, key)
  if (!outcome?.failed.some(([one]) => one === who)) return
  await forgetFailures(batch, key, [who])
  // A message of version 0.1.0 has no list of confirmations, and a new list would leave out its other recipients.
  if (await batch.get(confirmations, key)) await addConfirmations(batch, key, outcome.id, [who])
}

async function forgetFailures(batch: RecordBatch, key: string, recipients: readonly ActorId[]): Promise<void> {
  const outcome = await batch.get(outcomes, key)
  if (!outcome) return
  const failed = outcome.failed.filter(([who]) => !recipients.includes(who))
  if (failed.length + outcome.onItsWay.length + (outcome.overdue?.length ?? 0) === 0) batch.delete(outcomes, key)
  else if (failed.length < outcome.failed.length) batch.put(outcomes, key, { ...outcome, failed })
}

/** Forgets what became of a message for some recipients, or for all. */
export async function forgetResults(batch: RecordBatch, id: string, recipients?: readonly ActorId[]): Promise<void> {
  for (const { key } of await batch.all(outcomes, id))
    if (recipients) await forgetFailures(batch, key, recipients)
    else batch.delete(outcomes, key)
  for (const { key } of await batch.all(confirmations, id)) {
    const before = await batch.get(confirmations, key)
    const by = before?.by.filter((who) => !recipients?.includes(who)) ?? []
    if (!recipients) batch.delete(confirmations, key)
    else if (before && by.length < before.by.length) batch.put(confirmations, key, { ...before, by })
  }
}
