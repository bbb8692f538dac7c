/**
 * Adds one turn to a share of 10 turns and to one of `--size` turns: the bytes that the author sends, and the time until the
 * friend can read it. Also an automatic update against a chat message. The clock starts once the session has been imported.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { directDialer } from '../../node-core/adapters/web/connections.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { circleOf, follow } from '../kit/social/feed.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { median, printFigures, rounded, say } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'

const TARGETS = { growth: 2, automatic: 3 }
const FEW = 10
const { size, rounds } = readOptions({ size: 1000, seed: 1, rounds: 7 })

using cleanup = new DisposableStack()
const folder = mkdtempSync(join(tmpdir(), 'vivim-bench-'))
cleanup.defer(() => rmSync(folder, { recursive: true }))
const sockets: Socket[] = []
const written = () => sockets.reduce((sum, { bytesWritten }) => sum + bytesWritten, 0)
// The node's home is not the sessions', so that only this script imports them.
await using ada = await socialNode({
  handle: 'ada',
  home: join(folder, 'empty'),
  outbound: {
    async dial(target, signal) {
      const socket = await directDialer(target, signal)
      sockets.push(socket as Socket)
      return socket
    },
  },
})
await using bo = await socialNode({ handle: 'bo', home: join(folder, 'empty') })
await follow(bo, ada)
const circle = await circleOf(ada, 'Team', [bo])

async function timeUntil(isThere: () => Promise<boolean>, act?: () => Promise<unknown>): Promise<number> {
  const start = performance.now()
  await act?.()
  while (!(await isThere())) await setTimeout(1)
  return performance.now() - start
}

async function measure(turns: number, isAutomatic: boolean) {
  const session = claudeSession(folder)
  let count = 0
  const addTurn = () =>
    session.turn(`What about step ${++count}?`, `Step ${count} reads the table and checks each row. `.repeat(10))
  while (count < turns) addTurn()
  const { id } = await ada.call('shares.create', { items: [await session.importInto(ada)], policy: { circles: [circle] } })
  if (isAutomatic) await ada.call('shares.follow', { share: id, automatic: true })
  const isThere = async () => (await bo.call('feed.list', { limit: 1 })).items[0]?.extent?.turns === count
  const samples: { bytes: number; ms: number }[] = []
  for (let round = 0; round <= rounds; round++) {
    await settled(ada, bo)
    const before = written()
    addTurn()
    await session.importInto(ada)
    const arrival = await timeUntil(isThere, isAutomatic ? undefined : () => ada.call('shares.update', { share: id }))
    const opening = await timeUntil(async () => !!(await bo.call('posts.open', { post: id })))
    await settled(ada, bo)
    // The first update may carry a short post's whole package.
    if (round > 0) samples.push({ bytes: written() - before, ms: arrival + opening })
  }
  return { bytes: median(samples.map(({ bytes }) => bytes)), ms: rounded(median(samples.map(({ ms }) => ms))) }
}

async function chatMessage(): Promise<number> {
  const { id: chat } = await ada.call('chats.open', { who: bo.did })
  const times: number[] = []
  for (let round = 0; round <= rounds; round++) {
    const text = `Message ${round}`
    const isThere = async () => (await bo.call('chats.messages', {})).items.some((one) => one.text === text)
    times.push(await timeUntil(isThere, () => ada.call('chats.send', { chat, text })))
    await settled(ada, bo)
  }
  return rounded(median(times.slice(1)))
}

const [few, many] = [await measure(FEW, false), await measure(size, false)]
const [automatic, chat] = [await measure(FEW, true), await chatMessage()]
const ratios = {
  bytes: rounded(many.bytes / few.bytes),
  time: rounded(many.ms / few.ms),
  automatic: rounded(automatic.ms / chat),
}
say(`${few.bytes} bytes and ${few.ms} ms at ${FEW} turns; ${many.bytes} bytes and ${many.ms} ms at ${size}`)
say(`An automatic update takes ${automatic.ms} ms, and a chat message ${chat} ms`)
printFigures({
  name: 'share-update',
  size,
  unit: '×',
  ours: Math.max(ratios.bytes, ratios.time),
  limit: null,
  target: `≤ ${TARGETS.growth}× the bytes and time at ${FEW} turns; automatic ≤ ${TARGETS.automatic}× a chat message`,
  ok: Math.max(ratios.bytes, ratios.time) <= TARGETS.growth && ratios.automatic <= TARGETS.automatic,
  details: { few, many, automatic, chat, ratios },
})
