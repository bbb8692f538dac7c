/**
 * Fetching 10 missing posts over HTTP from a long history, against one a hundredth as long. Also the cost of an idle pair.
 * Only the ledgers hold that history, and bytes are counted without TLS. The rounds leave out the first comparison after a start,
 * which reads both ledgers whole. Both nodes share one thread.
 */
import type { Socket } from 'node:net'
import { directDialer } from '../../node-core/adapters/web/connections.ts'
import { createLedger } from '../../node-core/social/reconcile/ledger.ts'
import { marksRequest } from '../../node-core/social/reconcile/messages.ts'
import { postGroup } from '../../node-core/social/sharing/rules/messages.ts'
import { until } from '../kit/mail/nodes.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, feedIds } from '../kit/social/feed.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const { size, rounds } = readOptions({ size: 100_000, seed: 1, rounds: 5 })
const MISSING = 10
const IDLE_BYTES_PER_HOUR = 20_000
const LONGEST_STEP_MS = 50

/** Adds the most CPU time that the main thread used between two timers. Unlike the clock, that leaves out other programs. */
async function withLongestStep<T>(work: () => Promise<T>): Promise<T & { longestStep: number }> {
  let [before, longestStep] = [process.threadCpuUsage(), 0]
  function measure(): void {
    const { user, system } = process.threadCpuUsage(before)
    longestStep = Math.max(longestStep, (user + system) / 1000)
    before = process.threadCpuUsage()
  }
  using _timer = setInterval(measure, 1)
  const result = await work()
  measure()
  return { ...result, longestStep }
}

async function pairWith(history: number) {
  say(`Storing ${history} posts…`)
  const sockets: Socket[] = []
  const outbound = {
    async dial(...target: Parameters<typeof directDialer>) {
      const socket = await directDialer(...target)
      sockets.push(socket as Socket)
      return socket
    },
  }
  const author = await socialNode({ handle: 'author', outbound })
  const reader = await socialNode({ handle: 'reader', outbound })
  reader.onStart(({ delivery }) => delivery.extend({ filter: ({ type }) => type !== postGroup.type }))
  const circle = await circleOf(author, 'Friends', [reader], true)
  // The shared history is written to both ledgers only. Reconciliation never reads a post that both sides have.
  for (const node of [author, reader]) {
    const ledger = createLedger(node.context, node.context.scheduler.scope('filling the ledger'))
    await ledger.tree(node.did, `circle ${circle}`)
    for (let n = 0; n < history; n++)
      ledger.note(node.did, { scope: `circle ${circle}`, id: `post ${n}`, version: n, removed: false, epoch: 1 })
    await ledger.flush(node.did)
    await node.stop()
  }
  const traffic = (): number => sockets.reduce((sum, socket) => sum + socket.bytesRead + socket.bytesWritten, 0)
  async function reconcile() {
    const before = traffic()
    const { milliseconds } = await timed(() => reader.call('reconcile.run', {}))
    await settled(author, reader)
    return { milliseconds, bytes: traffic() - before }
  }
  say('Restarting, and waiting for the hourly comparison…')
  sockets.length = 0
  let hasCompared = false
  for (const node of [author, reader]) {
    await node.start()
    node.node.delivery.extend({
      filter({ type }) {
        hasCompared ||= type === marksRequest.type
        return true
      },
    })
  }
  const first = await withLongestStep(async () => {
    // It has a new connection and a handshake, as after an idle hour, and reads both ledgers from disk.
    await until(async () => hasCompared, 120_000)
    await settled(author, reader)
    const bytes = traffic()
    return { bytes, requestedBytes: (await reconcile()).bytes }
  })
  return {
    first,
    async round() {
      const ids: string[] = []
      for (let n = 0; n < MISSING; n++)
        ids.push((await author.call('shares.create', { comment: `Post ${n}. `.repeat(20), policy: { circles: [circle] } })).id)
      await settled(author, reader)
      const result = await reconcile()
      const feed = await feedIds(reader)
      if (!ids.every((id) => feed.includes(id))) throw new Error('Some posts were not fetched.')
      return result
    },
    [Symbol.asyncDispose]: async () => void (await Promise.all([author.close(), reader.close()])),
  }
}

await using small = await pairWith(Math.ceil(size / 100))
await using large = await pairWith(size)
const results: Record<'small' | 'large', Awaited<ReturnType<typeof small.round>>>[] = []
for (let round = 0; round < rounds; round++) results.push({ small: await small.round(), large: await large.round() })

const [bytes, milliseconds] = (['bytes', 'milliseconds'] as const).map((measure) => ({
  small: rounded(median(results.map((one) => one.small[measure]))),
  large: rounded(median(results.map((one) => one.large[measure]))),
}))
const idleBytes = large.first.bytes
const longestStep = rounded(large.first.longestStep)
printFigures({
  name: 'reconcile-live',
  size,
  ours: bytes?.large ?? 0,
  limit: bytes?.small ?? 0,
  unit: `bytes to fetch ${MISSING} posts (median)`,
  target: `at most 2× the bytes and time at a hundredth of the size; an idle pair under ${IDLE_BYTES_PER_HOUR} bytes an hour; steps of at most ${LONGEST_STEP_MS} ms`,
  ok:
    [bytes, milliseconds].every((one) => one && one.large <= 2 * one.small) &&
    idleBytes < IDLE_BYTES_PER_HOUR &&
    longestStep <= LONGEST_STEP_MS,
  details: { bytes, milliseconds, idleBytes, longestStep, requestedBytes: large.first.requestedBytes },
})
