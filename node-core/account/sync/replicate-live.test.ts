/** Two nodes that follow each other live, over real sockets. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { forTest } from '../../../tests/kit/cleanup.ts'
import { dumpShown } from '../../../tests/kit/store/library-dump.ts'
import { type TestStore, testStore } from '../../../tests/kit/store/store.ts'
import { liveServer } from '../../../tests/kit/sync/live-sync.ts'
import { otherDevice } from '../../../tests/kit/sync/other-device.ts'
import { outboundOf, rootOf } from '../../../tests/kit/sync/synced-stores.ts'
import { httpPeerTransport } from '../../adapters/peer-http/transport.ts'
import { createWakeups } from '../../log/tail.ts'
import type { LivePeerTransport } from '../../ports/peer-transport.ts'
import { runSyncLoop, type SyncReport, syncDelays } from './outbound.ts'
import { liveSyncStep } from './replicate-live.ts'

const conversation = (key: string, text = key) => ({
  source: 'chatgpt' as const,
  key,
  title: key,
  messages: [{ id: 'm', parent: null, role: 'user' as const, parts: [{ type: 'text' as const, text }] }],
})

let first: TestStore
let second: TestStore
let node: Awaited<ReturnType<typeof liveServer>>
beforeEach(async () => {
  first = forTest(await testStore())
  second = forTest(await testStore({ replicaOf: first }))
  node = forTest(await liveServer(first))
})
afterEach(() => expect(node.faults).toEqual([]))

/** The second node follows the first; `requests` counts what went by request and not over the live connection. */
async function follow() {
  const wakeups = createWakeups()
  const stop = new AbortController()
  let token = await node.token()
  const http = httpPeerTransport(node.origin, async (refused) => {
    if (refused === token) token = await node.token()
    return token
  })
  const counts = { requests: 0, opened: 0, idles: 0 }
  const transport: LivePeerTransport = {
    ask(...call) {
      counts.requests++
      return http.ask(...call)
    },
    connect: http.connect,
  }
  const reports: SyncReport[] = []
  const errors: unknown[] = []
  let waiting: { holds: () => boolean; go: () => void } | undefined
  const look = () => {
    if (waiting?.holds()) waiting.go()
  }
  const pacing = {
    changed: (signal: AbortSignal) => wakeups.next(1, signal),
    randomFraction: () => 0,
    wait: (milliseconds: number, signal: AbortSignal) =>
      new Promise<void>((resolve) => {
        if (milliseconds === syncDelays.idle) signal.addEventListener('abort', () => resolve(), { once: true })
        else setImmediate(resolve)
      }),
    onReport(report: SyncReport) {
      reports.push(report)
      look()
    },
    onLive(live: boolean) {
      if (live) counts.opened++
      look()
    },
    onError: (error: unknown) => errors.push(error),
  }
  const parts = { ...outboundOf(second, transport), transport }
  const done = runSyncLoop(parts, { ...pacing, meanwhile: liveSyncStep(parts, pacing, stop.signal) }, stop.signal)
  return {
    counts,
    reports,
    errors,
    tell: () => wakeups.wake(1),
    until: (holds: () => boolean) =>
      new Promise<void>((go) => {
        waiting = { holds, go }
        look()
      }),
    /** Both hold the same, as the follower saw it. */
    async inSync() {
      const root = await rootOf(first)
      for (;;) {
        if ((await rootOf(second)) === root && reports.at(-1)?.equal) return
        const seen = reports.length
        await this.until(() => reports.length > seen)
      }
    },
    async [Symbol.asyncDispose]() {
      stop.abort()
      await done
    },
  }
}

describe('two nodes syncing over a live connection', () => {
  it('push new events to each other without polling', async () => {
    await first.import([conversation('before')])
    await using following = await follow()
    await following.until(() => following.counts.opened === 1)
    await following.inSync()
    const { requests } = following.counts
    await first.import([conversation('there')])
    node.tell()
    await following.inSync()
    await second.import([conversation('here')])
    following.tell()
    await expect.poll(() => rootOf(first)).toBe(await rootOf(second))
    node.tell()
    await first.call('conversations.edit', { conversation: first.idOf({ source: 'chatgpt', key: 'here' }), title: 'Mine' })
    node.tell()
    await following.inSync()
    expect(await dumpShown(second)).toEqual(await dumpShown(first))
    expect(following.counts.requests).toBe(requests)
    expect(following.errors).toEqual([])
  })

  it('reconnect after the connection’s session is ended, and catch up on the events written meanwhile', async () => {
    await using following = await follow()
    await following.until(() => following.counts.opened === 1)
    for (const { id } of node.sessions.list(first.account.did)) await node.sessions.end(first.account.did, id)
    await first.import([conversation('meanwhile')])
    await following.until(() => following.counts.opened === 2)
    await following.inSync()
    expect(await dumpShown(second)).toEqual(await dumpShown(first))
  })

  it('fall back to an HTTP request when an event is too large for a WebSocket message', async () => {
    await using following = await follow()
    await following.until(() => following.counts.opened === 1)
    const other = await otherDevice(first, 1)
    const large = other.make(
      'future.thing',
      Array.from({ length: 20 }, (_, n) => `${n}`.padEnd(200_000, '.')),
    )
    await first.writer.accept(1, [other.grant, large], 'any')
    node.tell()
    await following.inSync()
    const back = other.make(
      'future.thing',
      Array.from({ length: 30 }, (_, n) => `${n}`.padEnd(200_000, '.')),
    )
    await second.writer.accept(1, [back], 'any')
    following.tell()
    await expect.poll(() => rootOf(first)).toBe(await rootOf(second))
    // The connection stays open meanwhile.
    await first.import([conversation('after')])
    node.tell()
    await following.inSync()
    expect(following.counts.opened).toBe(1)
  })

  it('do not loop on sync requests when they hold conflicting events from a third device', async () => {
    const other = await otherDevice(first, 1)
    const shared = [other.grant, other.make('future.thing', ['x'])]
    for (const store of [first, second]) await store.writer.accept(1, shared, 'any')
    const next = { seq: 3, prev: shared.at(-1)?.signed.id ?? null }
    await first.writer.accept(1, [other.forge('future.thing', ['here'], next)], 'any')
    await second.writer.accept(1, [other.forge('future.thing', ['there'], next)], 'any')
    await using following = await follow()
    await following.until(() => following.reports.length > 0)
    // With a third device's fork, the logs stay unequal without any refusal, and both nodes wait.
    for (let turn = 0; turn < 50; turn++) await new Promise(setImmediate)
    expect(following.counts.requests).toBeLessThan(20)
  })
})
