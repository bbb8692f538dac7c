import { describe, expect, it } from 'vitest'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { createProblems } from '../../base/problems/problems.ts'
import { createScheduler } from '../../base/scheduler.ts'
import { createDamageChecks } from '../damage/checks.ts'
import { doctorHandlers } from './doctor.ts'
import { createWorkPolicy } from './work-policy.ts'

function checksOf({ account, blobs, clock, reader, writer, keyring: { keysOf } }: TestStore) {
  const ignore = (): void => {}
  const shared = { clock, reader, keysOf, accountOf: () => account, failed: () => ignore }
  const problems = createProblems({ ...shared, write: writer.write, onClose: ignore, changed: ignore })
  const scheduler = createScheduler({ ...shared, after: () => ignore })
  return createDamageChecks(
    { ...shared, problems, scheduler, accounts: () => [account], onCommit: ignore },
    { ...shared, blobs, writer, workPolicy: createWorkPolicy(), remake: async () => {}, forget: ignore, onPagesSound: ignore },
  )
}

const handlersOf = (store: TestStore, accounts = [store.account]) =>
  doctorHandlers({
    reader: store.reader,
    writer: {
      write: store.writer.write,
      projections: async () => ['library'],
      rebuild: async () => {},
      redate: (...call) => store.writer.redate(...call),
    },
    remake: () => store.rebuild(),
    keysOf: store.keyring.keysOf,
    damage: checksOf(store),
    clock: store.clock,
    accounts: () => accounts,
    forget() {},
    host: { task: () => () => expect.unreachable() },
  })
async function verified(store: TestStore, signal = new AbortController().signal) {
  const events = []
  for await (const event of await handlersOf(store)['doctor.verify']({}, { caller: 'local', capabilities: [], signal }))
    events.push(event)
  return events
}

describe('the “vivim doctor” command', () => {
  it('streams progress while verifying stored data, and lists a missing attachment file as a problem', async () => {
    await using store = await testStore()
    const blob = (
      await store.blobs.put(
        store.account.did,
        (async function* () {
          yield Buffer.from('picture')
        })(),
      )
    ).id
    await store.import([
      {
        source: 'chatgpt',
        key: 'k',
        messages: [
          {
            id: 'm',
            parent: null,
            role: 'user',
            parts: [{ type: 'attachment', kind: 'image', name: 'p.png', mime: 'image/png', pointer: 'p', blob }],
          },
        ],
      },
    ])
    // more than two pages of the log
    for (let n = 0; n < 250; n++) await store.call('notes.create', { text: `note ${n}` })
    const { events, chunks } = (await store.reader.get<{ events: number; chunks: number }>(
      'SELECT (SELECT count(*) FROM event) AS events, (SELECT count(*) FROM chunk) AS chunks',
    )) ?? { events: 0, chunks: 0 }

    const all = await verified(store)
    const steps = all.flatMap((one) => (one.event === 'progress' ? [one.data] : []))
    const logSteps = steps.filter(({ stage }) => stage.startsWith('Signatures'))
    const reported = logSteps.map(({ done }) => done)
    expect([reported[0], reported.at(-1)]).toEqual([0, events])
    expect(reported).toEqual(reported.toSorted((a, b) => a - b))
    expect(reported.some((done) => done > 0 && done < events)).toBe(true)
    for (const { total } of logSteps) expect(total).toBe(events)
    expect(steps.filter(({ stage }) => stage === 'Files').map(({ done, total }) => [done, total])).toEqual([
      [0, 1],
      [1, 1],
    ])
    expect(all.at(-1)).toEqual({ event: 'done', data: { problems: 0, events, chunks, files: 1, seconds: 0 } })

    await store.blobs.delete(store.account.did, blob)
    const faulty = await verified(store)
    expect(faulty.filter(({ event }) => event === 'problem')).toMatchObject([{ data: { where: blob } }])
    expect(faulty.at(-1)).toMatchObject({ data: { problems: 1, files: 1 } })
    await expect(verified(store, AbortSignal.abort())).rejects.toThrow()
  })

  it('refuses repair and verification requests from a browser session when the server has several accounts', async () => {
    await using store = await testStore()
    const asked = { caller: 'session', capabilities: ['admin'], signal: new AbortController().signal } as const
    const alone = handlersOf(store)
    expect(await alone['doctor.redate']({}, asked)).toEqual({ events: 0 })
    const shared = handlersOf(store, [store.account, store.account])
    await expect(shared['doctor.redate']({}, asked)).rejects.toMatchObject({ code: 'forbidden' })
    for (const name of ['doctor.verify', 'doctor.rebuild'] as const) {
      const events = (await shared[name]({}, asked))[Symbol.asyncIterator]()
      await expect(events.next()).rejects.toMatchObject({ code: 'forbidden' })
    }
  })

  it('resets future timestamps in the event log to the current time, and changes nothing on a second run', async () => {
    await using store = await testStore()
    const newest = async () =>
      (await store.reader.get<{ newest: number }>('SELECT max(milliseconds) AS newest FROM event'))?.newest
    const redate = () =>
      handlersOf(store)['doctor.redate']({}, { caller: 'local', capabilities: [], signal: new AbortController().signal })
    await store.call('notes.create', { text: 'before' })
    store.clock.advance(86_400_000)
    await store.call('notes.create', { text: 'ahead' })
    store.clock.advance(-86_400_000)
    await store.call('notes.create', { text: 'after' })
    expect(await redate()).toEqual({ events: 2 })
    expect(await newest()).toBe(store.clock.now())
    expect((await store.call('search.find', { q: 'ahead' })).items).toHaveLength(1)
    expect(await redate()).toEqual({ events: 0 })
    expect(await store.writer.outdated(store.account.id)).toEqual([])
  })
})
