/** New events as an event stream, over real HTTP. */
import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import * as fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { type Event, eventsIn } from '../../../tests/kit/nodes/plain-http.ts'
import { eventsOf } from '../../../tests/kit/store/replica.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { liveServer } from '../../../tests/kit/sync/live-sync.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import type { IncomingEvent } from '../../log/accept/check.ts'

const conversation = (key: string) => ({
  source: 'chatgpt' as const,
  key,
  title: key,
  messages: [{ id: 'm', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text: key }] }],
})
const textOf = (bytes: Uint8Array) => Buffer.from(bytes).toString('base64url')
const asJson = ({ envelope, chunks }: IncomingEvent) => ({
  envelope: textOf(envelope),
  chunks: chunks.map((one) => one && textOf(one)),
})

let store: TestStore
let node: Awaited<ReturnType<typeof liveServer>>
let token: string
beforeEach(async () => {
  store = forTest(await testStore())
  node = forTest(await liveServer(store))
  token = await node.token()
})
afterEach(() => expect(node.faults).toEqual([]))

/** Opens the stream, behind an event's id where one is given. */
async function listen(last?: string, query = '', by = token) {
  const stop = new AbortController()
  const answer = await fetch(`${node.origin}/api/v1/sync/stream${query}`, {
    headers: { authorization: `Bearer ${by}`, ...(last === undefined ? {} : { 'last-event-id': last }) },
    signal: stop.signal,
  })
  if (!answer.body || answer.status !== 200) throw new Error(`${answer.status}: ${await answer.text()}`)
  const events = eventsIn(answer.body)
  return {
    /** Undefined once it has ended. */
    next: async (): Promise<Event | undefined> => (await events.next()).value ?? undefined,
    [Symbol.dispose]: () => stop.abort(),
  }
}
const exchange = async (body: object) => {
  const answer = await node.ask('/api/v1/sync', { method: 'POST', token, body: JSON.stringify(body) })
  return answer.json()
}
/** Everything that the store holds, as it travels. */
const all = async () => (await eventsOf(store)).map(asJson)
const append = async (...keys: string[]) => {
  for (const key of keys) await store.import([conversation(key)])
  node.tell()
}

describe('the stream of new events', () => {
  it('sends the events written after the client connects, in the same format as a sync response', async () => {
    const before = await all()
    using stream = await listen()
    const first = await stream.next()
    expect(first).toMatchObject({ event: 'events', data: { events: [], more: false, rejected: [] } })
    const { newCursor, merkleRoot, vectorClock } = await exchange({})
    expect(first?.data).toMatchObject({ newCursor, merkleRoot, vectorClock })
    await append('a')
    const got: object[] = []
    for (let last: Event | undefined = first; last?.data.merkleRoot !== (await exchange({})).merkleRoot;) {
      last = await stream.next()
      got.push(...(last?.data.events ?? []))
    }
    expect([...before, ...got]).toEqual(await all())
  })

  it('resumes after a disconnection without losing or repeating events', async () => {
    let run = 0
    const steps = fc.array(fc.constantFrom('write', 'write', 'read', 'cut'), { minLength: 3, maxLength: 14 })
    await fc.assert(
      fc.property(steps, async (steps) => {
        const known = await all()
        let stream = await listen()
        let last = (await stream.next())?.id
        const got: object[] = []
        const read = async (): Promise<void> => {
          const event = await stream.next()
          expect(event?.event).toBe('events')
          got.push(...(event?.data.events ?? []))
          last = event?.id
        }
        const held = async () => known.length + got.length < (await all()).length
        for (const step of steps) {
          if (step === 'write') await append(`c${run++}`)
          else if (step === 'read') {
            if (await held()) await read()
          } else {
            // Events that were sent but not read are lost with the connection.
            stream[Symbol.dispose]()
            stream = await listen(last)
          }
        }
        while (await held()) await read()
        stream[Symbol.dispose]()
        expect([...known, ...got]).toEqual(await all())
      }),
      { numRuns: 12 },
    )
  })

  it('sends the events after a sync response’s cursor when that cursor is passed as lastEventId', async () => {
    const { newCursor } = await exchange({})
    await append('meanwhile')
    using stream = await listen(undefined, `?lastEventId=${newCursor.epoch}.${newCursor.seq}`)
    const { events } = await exchange({ cursor: newCursor })
    expect((await stream.next())?.data.events).toEqual(events)
  })

  it('tells a client to make a sync request first when the client connects with an unknown Last-Event-ID', async () => {
    const { newCursor } = await exchange({})
    for (const last of [`${'A'.repeat(22)}.1`, `${newCursor.epoch}.${newCursor.seq + 1000}`]) {
      using stream = await listen(last)
      const event = await stream.next()
      expect(event).toMatchObject({ event: 'exchange', data: { events: [], more: true } })
      expect((await exchange({ cursor: event?.data.newCursor })).events).toEqual(await all())
      // A client that reconnects here is not told to run an exchange again.
      using again = await listen(event?.id)
      await append('later')
      for (const one of [stream, again]) expect((await one.next())?.event).toBe('events')
    }
    await expect(listen('17')).rejects.toThrow('bad-request')
  })

  it('tells the client to make a sync request when an event is too large for a message', async () => {
    using stream = await listen()
    await stream.next()
    const other = await otherDevice(store, 1)
    const parts = Array.from({ length: 20 }, (_, n) => `${n}`.padEnd(200_000, '.'))
    await store.writer.accept(1, [other.grant, other.make('future.thing', parts)], 'any')
    node.tell()
    const event = await stream.next()
    expect(event).toMatchObject({ event: 'exchange', data: { events: [] } })
    expect((await exchange({ cursor: event?.data.newCursor })).events).toHaveLength(2)
    await append('later')
    expect((await stream.next())?.event).toBe('events')
  })

  it('omits the content of conversations that the client’s filter excludes', async () => {
    using whole = await listen()
    using scoped = await listen(undefined, '?recent=0')
    for (const one of [whole, scoped]) await one.next()
    await append('a')
    const partsOf = async (stream: typeof whole) => {
      const { data } = (await stream.next()) as Event
      return data.events.flatMap(({ chunks }: { chunks: unknown[] }) => chunks)
    }
    expect(await partsOf(whole)).not.toContain(null)
    expect(await partsOf(scoped)).toContain(null)
  })

  it('ends with a “session-expired” error when the listening device’s sessions are ended', async () => {
    const { did } = store.account
    const device = await node.signInDevice(did, ['read'])
    using stream = await listen(undefined, '', device.accessToken)
    await stream.next()
    await node.sessions.endDevice(did, device.device)
    expect(await stream.next()).toMatchObject({ event: 'error', data: { code: 'session-expired' } })
    expect(await stream.next()).toBeUndefined()
  })
})

describe('a client that stops reading the stream of new events', () => {
  const BATCHES = 10
  /** Connects and reads nothing. */
  const connect = async (): Promise<IncomingMessage> => {
    const asked = request(`${node.origin}/api/v1/sync/stream`, { headers: { authorization: `Bearer ${token}` }, agent: false })
    asked.end()
    const [answer] = await once(asked, 'response')
    return answer
  }
  /** More than the sockets' buffers take, in events that each fit into a message. */
  const fill = async () => {
    const other = await otherDevice(store, 1)
    await store.writer.accept(1, [other.grant], 'any')
    for (let n = 0; n < BATCHES; n++) {
      const parts = Array.from({ length: 10 }, (_, part) => `${n} ${part}`.padEnd(200_000, '.'))
      await store.writer.accept(1, [other.make('future.thing', parts)], 'any')
    }
    node.tell()
  }

  it('receives every pending event after resuming, without the node having loaded the whole backlog meanwhile', async () => {
    const answer = await connect()
    await fill()
    // Enough time for the node to read everything, if it ignored backpressure.
    for (let n = 0; n < 100; n++) await node.ask('/healthz')
    expect(node.pages()).toBeLessThan(BATCHES)
    const got: string[] = []
    for await (const { data } of eventsIn(ReadableStream.from(answer))) {
      got.push(...data.events.map(({ envelope }: { envelope: string }) => envelope))
      if (got.length === BATCHES + 1) break
    }
    expect(got).toEqual((await eventsOf(store)).slice(-BATCHES - 1).map(({ envelope }) => textOf(envelope)))
  })
})
