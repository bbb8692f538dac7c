import { describe, expect, it } from 'vitest'
import { testStore } from '../../tests/kit/store/store.ts'
import { createWakeups, tailLog } from './tail.ts'

const conversation = (key: string) => ({ source: 'chatgpt' as const, key, title: key, messages: [] })

async function followed() {
  const store = await testStore()
  const wakeups = createWakeups()
  const tail = { reader: store.reader, account: store.account.id, sealer: store.keys.sealer, wakeups }
  const append = async (key: string) => {
    await store.import([conversation(key)])
    wakeups.wake(store.account.id)
  }
  return { store, wakeups, tail, append }
}

describe('following the event log', () => {
  it('yields existing events, then new ones, in order and once', async () => {
    const { tail, append } = await followed()
    const stop = new AbortController()
    await append('a')
    const seen: number[] = []
    const reading = (async () => {
      for await (const event of tailLog(tail, 0, stop.signal)) {
        seen.push(event.position)
        if (seen.length === 5) stop.abort()
      }
    })()
    await append('b')
    await append('c')
    await reading
    expect(seen).toEqual([1, 2, 3, 4, 5])
  })

  it('yields an event that is committed just after a query for new events has found none', async () => {
    const { store, wakeups, tail, append } = await followed()
    const stop = new AbortController()
    // Commits right after each read that found nothing.
    let looks = 0
    const reader: typeof tail.reader = {
      get: (sql, parameters) => store.reader.get(sql, parameters),
      iterate: (sql, parameters) => store.reader.iterate(sql, parameters),
      async all<Row>(sql: string, parameters?: readonly (null | number | bigint | string | Uint8Array)[]): Promise<Row[]> {
        const rows = await store.reader.all<Row>(sql, parameters)
        if (sql.includes('FROM event') && rows.length === 0 && looks++ < 3) await append(`late ${looks}`)
        return rows
      },
    }
    const seen: number[] = []
    for await (const event of tailLog({ ...tail, reader, wakeups }, 0, stop.signal)) {
      seen.push(event.position)
      if (seen.length === 5) stop.abort()
    }
    expect(seen).toEqual([1, 2, 3, 4, 5])
  })

  it('stops when the abort signal fires during the wait for new events', async () => {
    const { tail, wakeups } = await followed()
    const stop = new AbortController()
    const seen: number[] = []
    const reading = (async () => {
      for await (const { position } of tailLog(tail, 0, stop.signal)) seen.push(position)
    })()
    await new Promise((resolve) => setImmediate(resolve))
    stop.abort()
    await reading
    expect(seen).toEqual([1, 2])
    for await (const { position } of tailLog(tail, 0, new AbortController().signal)) if (position === 1) break
    wakeups.wake(tail.account)
  })
})
