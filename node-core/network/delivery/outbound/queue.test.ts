import { describe, expect, it } from 'vitest'
import { fakeClock } from '../../../../tests/kit/clock.ts'
import { type TestStore, testStore } from '../../../../tests/kit/store/store.ts'
import type { FeatureContext } from '../../../base/feature.ts'
import { DAY, HOUR } from '../../../contract/durations.ts'
import { VivimError } from '../../../contract/errors.ts'
import { DORMANT, sweepStatements } from '../tables.ts'
import { createQueue } from './queue.ts'
import type { QueuedMessage } from './rows.ts'

/** A queue whose time and background work the test controls. Recipients are `name@host`; those starting with "dead" fail. */
function manualQueue({ reader, writer, keys, account, random }: TestStore) {
  let now = fakeClock().now()
  const waiting: (() => Promise<unknown>)[] = []
  const timers = new Map<string, () => Promise<unknown>>()
  const tried: string[] = []
  const delivered: string[] = []
  const failing = new Map<string, VivimError['code']>()
  const tasks: Parameters<typeof createQueue>[1]['tasks'] = {
    signal: new AbortController().signal,
    run: (key, work) => void (key === 'queue' ? timers.set(key, work) : waiting.push(work)),
    later: (key, _delay, work) => void timers.set(key, work),
    soon: (key, _delay, work) => void timers.set(key, work),
  }
  const context = {
    reader,
    writer,
    random,
    keysOf: () => keys,
    accountOf: () => account,
    accounts: () => [account],
    clock: { now: () => now },
    config: {},
  }
  const queue = createQueue(context as unknown as FeatureContext, {
    tasks,
    progressed() {},
    async attempt(_account, message, to) {
      tried.push(to)
      if (to.startsWith('dead')) throw new VivimError('peer-unreachable')
      const code = failing.get(message)
      if (code) throw new VivimError(code)
      delivered.push(message)
      return 'delivered'
    },
  })
  queue.start()
  return {
    delivered,
    /** The error for each message that is to fail. */
    failing,
    async send(to: string, key: string, stream: string, { revokes = false, urgent = false }: Partial<QueuedMessage> = {}) {
      const targets = [{ to, type: key, host: 'a' }]
      const message = { key, time: now++, stream, urgent, revokes, lasting: revokes || urgent, targets }
      await writer.execute(queue.insertions(account.did, [{ ...message, subject: { name: stream, revokes } }]))
      queue.added()
    },
    async add(...recipients: string[]) {
      const messages = recipients.map((to) => ({
        key: to,
        time: now++,
        stream: '',
        urgent: false,
        lasting: to.includes('deletion'),
        targets: [{ to, type: 'test', host: to.split('@')[1] ?? '' }],
      }))
      await writer.execute(queue.insertions(account.did, messages))
      queue.added()
    },
    /** Returns the recipients that were tried. */
    async pass(milliseconds: number): Promise<string[]> {
      now += milliseconds
      for (const work of timers.values()) await work()
      for (const work of waiting.splice(0)) await work()
      return tried.splice(0).sort()
    },
  }
}
const sweep = (now: number) => Object.values(sweepStatements(1, now)).flat()
const counts = (store: TestStore) => store.reader.get('SELECT count(*) AS total, count(due) AS pending FROM delivery_queue')

it('retries a failing host once per back-off period, without delaying deliveries to other hosts', async () => {
  await using store = await testStore()
  const { add, pass } = manualQueue(store)
  await add('dead@a', 'one@a', 'one@b')
  expect(await pass(0)).toEqual(['dead@a', 'one@b'])
  await add('two@a')
  expect(await pass(500)).toEqual([])
  expect(await pass(1000)).toEqual(['dead@a', 'one@a', 'two@a'])
})

it('abandons an undeliverable message only after a day of failed attempts, even if it was queued 15 days ago', async () => {
  await using store = await testStore()
  const { add, pass } = manualQueue(store)
  await add('dead1@a', 'dead2@a')
  await pass(15 * DAY)
  expect(await counts(store)).toEqual({ total: 2, pending: 2 })
  for (let n = 0; n < 12; n++) await pass(2 * HOUR)
  expect(await counts(store)).toEqual({ total: 2, pending: 0 })
})

it('caps a delivery queue at 100,000 rows, and after three weeks deletes rows that are no longer being retried', async () => {
  await using store = await testStore()
  const sql = `WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 105000)
    INSERT INTO delivery_queue (account, message, recipient, host, sealed, created, due, attempts, error)
    SELECT 1, 'm', CAST(i AS BLOB), CAST(i AS BLOB), x'00', i, 1, 1, 'peer-unreachable' FROM n`
  await store.writer.execute([{ sql, parameters: [] }, ...sweep(DAY)])
  expect(await counts(store)).toEqual({ total: 100_000, pending: 50_000 })
  await store.writer.execute(sweep(22 * DAY))
  expect(await counts(store)).toEqual({ total: 50_000, pending: 50_000 })
})

it('keeps a deletion for a Fediverse server that stays unreachable, and stops retrying it', async () => {
  await using store = await testStore()
  const { add, pass } = manualQueue(store)
  await add('dead@a', 'dead-deletion@a')
  await pass(15 * DAY)
  for (let n = 0; n < 12; n++) await pass(2 * HOUR)
  expect(await counts(store)).toEqual({ total: 2, pending: 1 })
  expect(await pass(400 * DAY)).toEqual([])
})

it('keeps the latest 2,000 overdue messages for one recipient, and all of their deletions', async () => {
  await using store = await testStore()
  const sql = `WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 2100)
    INSERT INTO delivery_queue (account, message, recipient, host, sealed, created, due, resend, attempts, lasting)
    SELECT 1, 'm' || i, x'01', x'01', x'00', i, ${DORMANT}, 0, 1, i <= 10 FROM n`
  await store.writer.execute([{ sql, parameters: [] }, ...sweep(400 * DAY)])
  expect(await counts(store)).toEqual({ total: 2010, pending: 2010 })
})

describe.each(['a VIVIM node', 'a Fediverse server'])('messages for %s', (kind) => {
  const isNode = kind === 'a VIVIM node'
  const recipientIn = (store: TestStore): string => (isNode ? store.account.did : 'https://a/users/one')

  it.each(['peer-failed', 'peer-unreachable', 'peer-stalled', 'mailbox-full'] as const)(
    'wait for one that keeps failing with %s only if they are in its stream and revoke nothing',
    async (code) => {
      await using store = await testStore()
      const { send, pass, failing, delivered } = manualQueue(store)
      const to = recipientIn(store)
      failing.set('post', code)
      await send(to, 'post', 'first')
      await send(to, 'edit', 'first')
      await send(to, 'other', 'second')
      for (let n = 0; n < 10; n++) await pass(2 * HOUR)
      await send(to, 'later', 'third')
      await send(to, 'deletion', 'first', { revokes: true })
      await pass(0)
      expect(delivered.splice(0)).toEqual(['other', 'later', 'deletion'])
      failing.clear()
      await pass(2 * HOUR)
      expect(delivered).toEqual(isNode ? ['post', 'edit'] : [])
    },
  )

  it.each(['peer-failed', 'peer-unreachable'] as const)('let a removal pass an urgent one that fails with %s', async (code) => {
    await using store = await testStore()
    const { send, pass, failing, delivered } = manualQueue(store)
    failing.set('key', code)
    await send(recipientIn(store), 'key', 'circle', { urgent: true })
    for (let n = 0; n < 10; n++) await pass(2 * HOUR)
    await send(recipientIn(store), 'removal', 'circle', { urgent: true, revokes: true })
    await pass(0)
    expect(delivered).toEqual(['removal'])
  })

  it('keep their order through an outage, and behind a refused revocation', async () => {
    await using store = await testStore()
    const { send, pass, failing, delivered } = manualQueue(store)
    for (const [key, stream] of Object.entries({ one: 'a', two: 'b', three: 'a', undo: 'b', redo: 'b' })) {
      failing.set(key, 'peer-unreachable')
      await send(recipientIn(store), key, stream, { revokes: key === 'undo' })
    }
    for (let n = 0; n < 10; n++) await pass(2 * HOUR)
    failing.clear()
    failing.set('undo', 'peer-failed')
    await pass(2 * HOUR)
    expect(delivered.splice(0)).toEqual(['one', 'two', 'three'])
    failing.clear()
    await pass(2 * HOUR)
    expect(delivered).toEqual(['undo', 'redo'])
  })
})
