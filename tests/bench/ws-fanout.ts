/**
 * Presence changes sent over one WebSocket and delivered to 200 subscribers, against a bare `ws` server. Then the memory that
 * 5,000 idle, subscribed clients add to a fresh node. Both processes need more than 5,000 file descriptors.
 */
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import WebSocket from 'ws'
import { runFolder } from './kit/exports.ts'
import { median, printFigures, rounded, say, timed } from './kit/figures.ts'
import { readOptions } from './kit/options.ts'
import { type Served, serve } from './kit/served.ts'

const SUBSCRIBERS = 200
const CLIENTS_PER_TOKEN = 1000
/** Changes that may be under way at once. */
const WINDOW = 20
const target = { ratio: 0.8, megabytes: 150 }
const { size, rounds, scaled } = readOptions({ size: 1000, seed: 1, rounds: 5 })
const IDLE_CLIENTS = scaled(5000)

async function newToken(node: Served): Promise<string> {
  return JSON.parse((await node.local('POST', '/api/v1/tokens', { name: 'bench', scopes: ['read', 'share'] })).body.toString())
    .token
}

/** With topics, resolves once each has sent its acknowledgement and its first event. */
async function connect(url: string, token: string, topics: string[] = []): Promise<WebSocket> {
  const socket = new WebSocket(url, { headers: { authorization: `Bearer ${token}` } })
  await once(socket, 'open')
  let expected = 2 * topics.length
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  socket.on('message', function count(data) {
    if (JSON.parse(data.toString()).type === 'error') reject(new Error(data.toString()))
    if (--expected > 0) return
    socket.off('message', count)
    resolve()
  })
  for (const topic of topics) socket.send(JSON.stringify({ type: 'subscribe', payload: { topic } }))
  if (topics.length > 0) await promise
  return socket
}

/** Returns a function that sends `size` changes, and resolves to the deliveries per second. */
async function fanOut(url: string, token: string, topics: string[], sockets: WebSocket[]): Promise<() => Promise<number>> {
  const sender = await connect(url, token)
  const subscribers = await Promise.all(Array.from({ length: SUBSCRIBERS }, () => connect(url, token, topics)))
  sockets.push(sender, ...subscribers)
  let onDelivery = (): void => {}
  // Heartbeats are shorter than any event.
  for (const socket of subscribers) socket.on('message', (data: Buffer) => data.length > 100 && onDelivery())
  let changes = 0
  const change = (): void =>
    sender.send(JSON.stringify({ type: 'presence', payload: { status: changes++ % 2 ? 'away' : 'busy' } }))
  return async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    const last = changes + size
    let delivered = 0
    onDelivery = () => {
      if (++delivered === size * SUBSCRIBERS) resolve()
      else if (delivered % SUBSCRIBERS === 0 && changes < last) change()
    }
    const { milliseconds } = await timed(() => {
      for (let sent = 0; sent < Math.min(WINDOW, size); sent++) change()
      return promise
    })
    return (size * SUBSCRIBERS * 1000) / milliseconds
  }
}

async function withNode<T>(folder: string, work: (node: Served, url: string, sockets: WebSocket[]) => Promise<T>): Promise<T> {
  const node = await serve(folder)
  const sockets: WebSocket[] = []
  try {
    return await work(node, `${node.origin.replace('http', 'ws')}/ws`, sockets)
  } finally {
    for (const socket of sockets) socket.terminate()
    await node.stop()
  }
}

async function measureRates(node: Served, url: string, sockets: WebSocket[]) {
  const template = (await node.local('POST', '/api/v1/presence', {})).body.toString()
  const child = fork(join(import.meta.dirname, 'kit/baselines/bare-ws.child.ts'), [template])
  try {
    const [port] = await once(child, 'message')
    const ours = await fanOut(url, await newToken(node), ['presence'], sockets)
    const bare = await fanOut(`ws://127.0.0.1:${port}`, '', [], sockets)
    const rates = { ours: [] as number[], bare: [] as number[] }
    for (const warmUp of [ours, bare]) await warmUp()
    for (let round = 1; round <= rounds; round++) {
      say(`Round ${round} of ${rounds} …`)
      rates.ours.push(await ours())
      rates.bare.push(await bare())
    }
    return rates
  } finally {
    child.disconnect()
  }
}

/** Resident megabytes, without a forced garbage collection. */
async function measureIdle(node: Served, url: string, sockets: WebSocket[]) {
  say(`Connecting ${IDLE_CLIENTS} idle clients …`)
  let token = await newToken(node)
  // Lets the node release the memory that it used to start.
  await setTimeout(10_000)
  const before = node.memory().resident / 1e6
  while (sockets.length < IDLE_CLIENTS) {
    if (sockets.length % CLIENTS_PER_TOKEN === 0) token = await newToken(node)
    sockets.push(...(await Promise.all(Array.from({ length: 50 }, () => connect(url, token, ['presence'])))))
  }
  const after = node.memory().resident / 1e6
  if (sockets.some(({ readyState }) => readyState !== WebSocket.OPEN)) throw new Error('An idle client was disconnected.')
  return { clients: sockets.length, before: rounded(before), added: rounded(after - before) }
}

const folder = await runFolder('ws-fanout')
try {
  const rates = await withNode(join(folder, 'rates'), measureRates)
  const idle = await withNode(join(folder, 'idle'), measureIdle)
  const [ours, limit] = [median(rates.ours), median(rates.bare)]
  printFigures({
    name: 'ws-fanout',
    size,
    unit: 'deliveries/s',
    ours,
    limit,
    target: `≥ ${target.ratio}× bare ws to ${SUBSCRIBERS} subscribers; ${IDLE_CLIENTS} idle clients add ≤ ${target.megabytes} MB`,
    ok: ours / limit >= target.ratio && idle.added <= target.megabytes,
    details: { rounds: { ours: rates.ours.map(Math.round), bare: rates.bare.map(Math.round) }, idleMegabytes: idle },
  })
} finally {
  await rm(folder, { recursive: true, force: true })
}
