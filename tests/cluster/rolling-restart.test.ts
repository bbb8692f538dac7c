/** Planned stops of built nodes behind HAProxy, under steady reads and writes. The tests build on each other. */
import { once } from 'node:events'
import { request } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { api } from '../../node-core/contract/api/index.ts'
import { toRequest } from '../../node-core/contract/http/request.ts'
import { type Cluster, type ClusterNode, clusterPrograms, startCluster } from '../../resources/cluster/cluster.ts'
import { requiresPrograms } from '../kit/requires.ts'
import { send, signIn, type User } from './client.ts'
import { type Load, local, startLoad } from './load.ts'

vi.setConfig({ testTimeout: 600_000, hookTimeout: 240_000 })
const PAUSE_MS = 200

let cluster: Cluster
let users: User[]
let ada: User
let load: Load
let isReading = true
let reading: Promise<void>
const failedReads: string[] = []

/** Reads public pages, which are routed by their path, and the node's description, which any process can serve. */
async function keepReading(): Promise<void> {
  while (isReading)
    for (const path of ['/@user0', `/actor/${users[1]?.did}/did.json`, '/.well-known/vivim']) {
      const answer = await fetch(cluster.url + path).then(async (one) => (await one.text()) && one.status, String)
      if (answer !== 200) failedReads.push(`${path}: ${answer}`)
      await setTimeout(PAUSE_MS)
    }
}
async function holderOf(user: User): Promise<ClusterNode> {
  const { address } = await local(cluster.nodes[0] as ClusterNode, user.did).call('status.get', {})
  return cluster.nodes.find(({ url }) => url === address) as ClusterNode
}
async function start(...nodes: ClusterNode[]): Promise<void> {
  await Promise.all(nodes.map(({ service }) => service.start()))
  await cluster.proxy.healthy('nodes', 3)
}
/** Starts a write whose last byte is sent only by `finish`. */
async function unfinishedWrite(origin: string, user: User) {
  const { verb, target, body = '' } = toRequest(api['notes.create'], { text: 'slow' })
  const headers = { 'authorization': `Bearer ${user.token}`, 'content-type': 'application/json', 'content-length': body.length }
  const sending = request(origin + target, { method: verb, headers, agent: false })
  const answer = once(sending, 'response').then(async ([response]) => `${response.statusCode} ${await text(response)}`, String)
  await new Promise((resolve) => sending.write(body.slice(0, -1), resolve))
  // Later writes have been answered, so the cluster has routed this one.
  await load.goesOn([user])
  return { answer, finish: () => sending.end(body.slice(-1)) }
}
const failures = (): string[] => [...load.refusals.map(({ answer }) => answer), ...load.broken, ...failedReads]

beforeEach(async (context) => {
  requiresPrograms(context, ...clusterPrograms)
  if (cluster) return
  cluster = await startCluster({ serveArguments: ['--allow-loopback-peers'] })
  users = await Promise.all(
    cluster.nodes.map(async (node, n) => {
      const { did } = await local(node).call('accounts.create', {})
      const user = await signIn(cluster.url, (await local(node, did).call('links.create', {})).link)
      await user.call(cluster.url, 'profile.set', { handle: `user${n}` })
      await user.call(cluster.url, 'shares.create', { comment: 'Hello', policy: { public: true } })
      return user
    }),
  )
  ;[ada] = users as [User]
  load = startLoad(cluster.url, users, PAUSE_MS)
  reading = keepReading()
})
afterAll(async () => {
  isReading = false
  await Promise.all([reading, load?.stop()])
  await cluster?.[Symbol.asyncDispose]()
})

it('fails no request during ten rolling restarts', async () => {
  for (let restart = 0; restart < 10; restart++) {
    const node = cluster.nodes[restart % 3] as ClusterNode
    await node.service.stop()
    await start(node)
    await load.goesOn()
  }
  expect(failures()).toEqual([])
  expect(cluster.nodes.flatMap(({ service }) => service.log().match(/^.*"internal".*$/gm) ?? [])).toEqual([])
})

it('fails no request when two of three processes stop at once', async () => {
  const holder = await holderOf(ada)
  const two = [holder, cluster.nodes.find((node) => node !== holder) as ClusterNode]
  await Promise.all(two.map(({ service }) => service.stop()))
  await load.goesOn()
  await start(...two)
  expect(failures()).toEqual([])
})

it('finishes a running write before the account moves, while its new requests wait', async () => {
  const holder = await holderOf(ada)
  const stream = await fetch(`${holder.url}/api/v1/events/stream`, { headers: { authorization: `Bearer ${ada.token}` } })
  const running = await unfinishedWrite(cluster.url, ada)
  const stopped = holder.service.stop()
  await expect(stream.text()).rejects.toThrow()
  const waiting = send(holder.url, 'notes.list', { limit: 5 }, ada.token)
  await cluster.proxy.healthy('nodes', 2)
  running.finish()
  expect(await running.answer).toMatch(/^200 /)
  const { id } = JSON.parse((await running.answer).slice('200 '.length))
  load.idsOf(ada).push(id)
  expect(await (await waiting).text()).toContain(id)
  await stopped
  await start(holder)
  expect(failures()).toEqual([])
})

it('cuts off only the request that does not finish in time', async () => {
  const holder = await holderOf(ada)
  const running = await unfinishedWrite(holder.url, ada)
  await holder.service.stop()
  expect(await running.answer).toMatch(/socket hang up|ECONNRESET/)
  await load.goesOn()
  await start(holder)
  expect(failures()).toEqual([])
})

it('has applied each write exactly once', async () => {
  await load.stop()
  expect(await load.lost()).toEqual([])
  expect(await load.stored()).toHaveLength(users.flatMap(load.idsOf).length)
})
