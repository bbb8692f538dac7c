/** Three built nodes behind HAProxy, under steady writes, while their parts fail one after another. The tests build on each other. */
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { WebSocket } from 'ws'
import { liveProtocols } from '../../node-core/contract/http/live.ts'
import { type Citus, startCitus } from '../../resources/cluster/citus.ts'
import { type Cluster, type ClusterNode, clusterPrograms, startCluster } from '../../resources/cluster/cluster.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { requiresPrograms } from '../kit/requires.ts'
import { onCitus } from '../kit/services/postgres.ts'
import { send, signIn, type User } from './client.ts'
import { type Load, local, startLoad } from './load.ts'

vi.setConfig({ testTimeout: 150_000, hookTimeout: 240_000 })
const LEASE_SECONDS = 3
const WRITE_PAUSE_MS = 100

let cluster: Cluster
let citus: Citus | undefined
let users: User[] = []
let author: User
let reader: User
const stopping = new AbortController()
const loops: Promise<void>[] = []
let load: Load
const received: string[] = []
let connections = 0

/** The status comes from the process that holds the account. */
async function holderOf(user: User, asked = cluster.nodes[0] as ClusterNode): Promise<ClusterNode> {
  const { address } = await vi.waitFor(() => local(asked, user.did).call('status.get', {}), longPoll)
  const node = cluster.nodes.find(({ url }) => url === address)
  if (!node) throw new Error(`No node has the address ${address}.`)
  return node
}

/** Subscribes to the reader's feed, and after each disconnection resumes from the last event. */
async function keepListening(url: () => string): Promise<void> {
  let lastEventId: string | undefined
  while (!stopping.signal.aborted) {
    const socket = new WebSocket(`${url().replace('http', 'ws')}/ws`, [liveProtocols.json], {
      headers: { authorization: `Bearer ${reader.token}` },
    })
    socket.on('open', () =>
      socket.send(JSON.stringify({ type: 'subscribe', id: 1, payload: { topic: 'activity', lastEventId } })),
    )
    socket.on('message', (data) => {
      const message = JSON.parse(String(data))
      if (message.type === 'subscribe') connections++
      if (message.type === 'error') socket.terminate()
      if (message.type !== 'Create') return
      lastEventId = message.eventId
      received.push(message.object.content)
    })
    socket.on('error', () => {})
    const stop = (): void => socket.terminate()
    stopping.signal.addEventListener('abort', stop)
    await new Promise((resolve) => socket.once('close', resolve))
    stopping.signal.removeEventListener('abort', stop)
    await setTimeout(200)
  }
}

async function shareArrives(comment: string, through = cluster.url): Promise<void> {
  const share = () => author.call(through, 'shares.create', { comment, policy: { public: true } })
  await expect.poll(share, longPoll).toHaveProperty('id')
  await expect.poll(() => received.some((text) => text.includes(comment)), longPoll).toBe(true)
}

let listenAt: string | undefined
beforeEach(async (context) => {
  requiresPrograms(context, ...clusterPrograms)
  if (cluster) return
  citus = onCitus ? await startCitus({ withReplica: true }) : undefined
  cluster = await startCluster({
    postgres: citus?.coordinator,
    serveArguments: ['--allow-loopback-peers'],
    env: { VIVIM_LEASE_SECONDS: String(LEASE_SECONDS) },
  })
  users = await Promise.all(
    [...cluster.nodes, ...cluster.nodes].map(async (node, n) => {
      const { did } = await local(node).call('accounts.create', {})
      const user = await signIn(cluster.url, (await local(node, did).call('links.create', {})).link)
      await user.call(cluster.url, 'profile.set', { handle: `user${n}` })
      return user
    }),
  )
  ;[author, reader] = users as [User, User]
  await reader.call(cluster.url, 'people.follow', { who: `user0@${new URL(cluster.url).host}` })
  await expect.poll(async () => (await author.call(cluster.url, 'profile.get', {})).profile?.followers, longPoll).toBe(1)
  listenAt = cluster.nodes[2]?.url
  load = startLoad(cluster.url, users, WRITE_PAUSE_MS)
  loops.push(keepListening(() => listenAt ?? cluster.url))
  await expect.poll(() => connections, longPoll).toBeGreaterThan(0)
})
afterAll(async () => {
  stopping.abort()
  await cluster?.[Symbol.asyncDispose]()
  await citus?.[Symbol.asyncDispose]()
  await Promise.all([...loops, load?.stop()])
})

it('delivers a post published through one cluster node to a WebSocket client connected to another node', async () => {
  await shareArrives('Through two nodes', cluster.nodes[1]?.url)
  listenAt = undefined
  await load.goesOn()
})

it('keeps accepting writes and pushing posts to a reconnected WebSocket client when one cluster node is killed', async () => {
  const { service } = await holderOf(reader)
  const before = connections
  await service.kill()
  await shareArrives('While a node was dead')
  expect(connections).toBeGreaterThan(before)
  await load.goesOn()
  await service.start()
  await cluster.proxy.healthy('nodes', 3)
})

it('moves an account to another process when the serving process is paused, and accepts writes after the pause', async () => {
  const paused = await holderOf(author)
  paused.service.pause()
  // These wait in the paused process's socket buffers.
  const late = Array.from({ length: 5 }, () => author.call(paused.url, 'notes.create', { text: 'late' }).catch(() => undefined))
  const other = cluster.nodes.find((node) => node !== paused) as ClusterNode
  await expect.poll(() => author.call(other.url, 'notes.create', { text: 'taken over' }), longPoll).toHaveProperty('id')
  expect((await holderOf(author, other)).url).not.toBe(paused.url)
  paused.service.resume()
  for (const note of await Promise.all(late)) if (note) load.idsOf(author).push(note.id)
  await load.goesOn()
  await shareArrives('After a pause', paused.url)
})

it('accepts writes while Redis is down, and pushes new posts to WebSocket clients after Redis restarts', async () => {
  await cluster.redis.service.kill()
  await load.goesOn()
  await cluster.redis.service.start()
  await shareArrives('After Redis restarted')
})

it('answers 503 with Retry-After while the primary database is down, and resumes with the promoted replica', async () => {
  await cluster.postgres.primary.service.kill()
  for (const user of users) {
    const response = await send(cluster.url, 'notes.create', { text: 'refused' }, user.token)
    expect([response.status, response.headers.get('retry-after')], await response.text()).toEqual([503, '1'])
  }
  await cluster.failOver()
  await load.goesOn()
  await shareArrives('After the failover')
})

it('has every acknowledged write and a valid event log after node, Redis and database failures under load', async () => {
  stopping.abort()
  await Promise.all([...loops, load?.stop()])
  expect(await load.lost()).toEqual([])
  expect(await cluster.postgres.primary.query('SELECT 1 FROM device WHERE length(part) > 0')).toEqual([])
  for (const node of cluster.nodes)
    for await (const { event, data } of local(node).events('doctor.verify', {}))
      expect(event, JSON.stringify(data)).not.toBe('problem')
  const faults = cluster.nodes.flatMap(({ service }) => service.log().match(/^.*"internal".*$/gm) ?? [])
  expect(load.unclearRefusals(), faults.join('\n')).toEqual([])
})
