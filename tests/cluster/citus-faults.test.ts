/** Two built nodes on Citus, under steady writes, while workers stop and are added. The tests build on each other. */
import { afterAll, beforeEach, expect, it } from 'vitest'
import type { Did } from '../../node-core/contract/ids.ts'
import { type Citus, startCitus } from '../../resources/cluster/citus.ts'
import { type Cluster, type ClusterNode, clusterPrograms, startCluster } from '../../resources/cluster/cluster.ts'
import type { Postgres } from '../../resources/cluster/postgres.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { requiresPrograms } from '../kit/requires.ts'
import { requiresCitus } from '../kit/services/postgres.ts'
import { call, signIn, type User } from './client.ts'
import { type Load, local, startLoad } from './load.ts'

const cleanup = new AsyncDisposableStack()
let citus: Citus
let cluster: Cluster
let one: ClusterNode
let two: ClusterNode
let load: Load
/** The worker that fails. It has the operator's account. */
let failing: Postgres
const affected: User[] = []
const others: User[] = []

const query = <Row extends object>(sql: string, values?: unknown[]) => citus.coordinator.primary.query<Row>(sql, values)
const workerOf = async (did: Did): Promise<Postgres> =>
  await citus.workerOf(Number((await query<{ id: string }>('SELECT id FROM account WHERE did = $1', [did]))[0]?.id))
async function newUser(node: ClusterNode): Promise<User> {
  const { did } = await local(node).call('accounts.create', {})
  return await signIn(node.url, (await local(node, did).call('links.create', {})).link)
}
const workers = async () => (await local(one).call('doctor.workers', {})).items

beforeEach(async (context) => {
  requiresCitus(context)
  requiresPrograms(context, ...clusterPrograms)
  if (citus) return
  const configuration = 'fsync = off\ncitus.multi_task_query_log_level = log\nlog_min_error_statement = log'
  citus = cleanup.use(await startCitus({ configuration }))
  const options = { nodes: 2, serveArguments: ['--allow-loopback-peers'], env: { VIVIM_LEASE_SECONDS: '8' } }
  cluster = cleanup.use(await startCluster({ ...options, postgres: citus.coordinator }))
  ;[one, two] = cluster.nodes as [ClusterNode, ClusterNode]
  failing = await citus.workerOf(1)
  for (let n = 0; Math.min(affected.length, others.length) < 2; n++) {
    const user = await newUser(n % 2 ? one : two)
    ;((await workerOf(user.did)) === failing ? affected : others).push(user)
  }
  load = startLoad(cluster.url, [...affected, ...others], 400)
})
afterAll(async () => void (await Promise.all([load?.stop(), cleanup.disposeAsync()])))

async function shareArrives(author: User, reader: User, comment: string): Promise<void> {
  await author.call(cluster.url, 'shares.create', { comment, policy: { public: true } })
  await arrives(reader, comment)
}
const arrives = (reader: User, comment: string) =>
  expect.poll(async () => JSON.stringify(await reader.call(cluster.url, 'feed.list', {})), longPoll).toContain(comment)
async function onlyAffectedAreRefused(): Promise<void> {
  for (const user of affected)
    await expect
      .poll(() => user.call(cluster.url, 'notes.list', {}).catch((error: unknown) => error))
      .toMatchObject({ status: 503, detail: expect.stringContaining('server that stores this account') })
  await load.goesOn(others)
}

it('asks no second worker for signing up, tokens, writing, searching or sharing', async () => {
  const { log } = citus.coordinator.primary.service
  const start = log().length
  expect(log()).toContain('multi-task query')
  const [author, ...readers] = [others[0], others[1], affected[0]] as [User, User, User]
  await author.call(cluster.url, 'profile.set', { handle: 'author' })
  for (const [n, reader] of readers.entries()) {
    await reader.call(cluster.url, 'profile.set', { handle: `reader${n}` })
    await reader.call(cluster.url, 'people.follow', { who: `author@${new URL(cluster.url).host}` })
  }
  await expect.poll(async () => (await author.call(cluster.url, 'profile.get', {})).profile?.followers, longPoll).toBe(2)
  await shareArrives(author, readers[1], 'Across workers')
  await load.goesOn()
  const { token } = await author.call(cluster.url, 'tokens.create', { name: 'script', scopes: ['read'] })
  expect((await call(cluster.url, 'search.find', { q: 'note' }, token)).items).not.toEqual([])
  await local(one).call('hosting.delete', { did: (await newUser(one)).did })
  expect(
    log()
      .slice(start)
      .match(/multi-task query.*\n.*\n.*/g),
  ).toBeNull()
})

it('refuses only the accounts of a killed worker', async () => {
  await failing.primary.service.kill()
  await onlyAffectedAreRefused()
  await shareArrives(others[0] as User, others[1] as User, 'While a worker was dead')
  expect(load.refusals.filter(({ user }) => others.includes(user))).toEqual([])
})

it('names the stopped worker in doctor', async () => {
  const stdout = expect.stringContaining(`127.0.0.1:${failing.primary.port} does not answer`)
  await expect(one.vivim('doctor')).rejects.toMatchObject({ code: 1, stdout })
})

it('creates new accounts on the workers that run', async () => {
  for (let n = 0; n < 4; n++) expect((await workerOf((await newUser(one)).did)).primary.service.running).toBe(true)
})

it('starts a killed node again while a worker is stopped', async () => {
  await two.service.restart()
  await onlyAffectedAreRefused()
})

it('delivers what waited for an account once its worker is back', async () => {
  await failing.primary.service.start()
  await load.goesOn()
  await (others[0] as User).call(cluster.url, 'delivery.retry', {})
  await arrives(affected[0] as User, 'While a worker was dead')
})

it('serves the other accounts while a worker hangs', async () => {
  failing.primary.service.pause()
  await onlyAffectedAreRefused().finally(failing.primary.service.resume)
  await load.goesOn()
})

it('resumes on a worker’s promoted replica', async () => {
  await failing.rejoin()
  const { port, service } = failing.primary
  await service.kill()
  await failing.promote()
  const sql = 'SELECT citus_update_node(nodeid, nodename, $1, force => true) FROM pg_dist_node WHERE nodeport = $2'
  await query(sql, [failing.primary.port, port])
  await load.goesOn()
  await expect.poll(() => query('SELECT FROM pg_dist_node WHERE NOT metadatasynced'), longPoll).toEqual([])
})

it('moves accounts to a third worker under load', async () => {
  await citus.addWorker()
  await citus.rebalance()
  await load.goesOn()
  expect(await workers()).toMatchObject(Array(3).fill({ shards: 2, bytes: expect.any(Number) }))
})

it.for(['the target', 'the source', 'the coordinator', 'a node'])('survives killing %s while a shard moves', async (victim) => {
  const { did } = others[0] as User
  const source = await workerOf(did)
  const target = citus.workers.find((worker) => worker !== source) as Postgres
  const shard = "get_shard_id_for_distribution_column('account_fence', (SELECT id FROM account WHERE did = $1))"
  const sql = `SELECT citus_move_shard_placement(${shard}, '127.0.0.1', $2, '127.0.0.1', $3)`
  // An interrupted move leaves resources behind, which must be removed first.
  await expect
    .poll(() => query('CALL citus_cleanup_orphaned_resources()').then(() => query('SELECT FROM pg_dist_cleanup')), longPoll)
    .toEqual([])
  const moving = query(sql, [did, source.primary.port, target.primary.port]).then(
    () => true,
    () => false,
  )
  await expect.poll(() => target.primary.query('SELECT FROM pg_subscription'), longPoll).not.toEqual([])
  const server = { 'the target': target, 'the source': source, 'the coordinator': citus.coordinator }[victim]
  await (server?.primary ?? two).service.restart()
  if (server) await moving
  else expect(await moving).toBe(true)
  await load.goesOn()
})

it('has every acknowledged write and no forked log afterwards', async () => {
  await load.stop()
  expect(await load.lost()).toEqual([])
  expect(await query('SELECT 1 FROM device WHERE length(part) > 0')).toEqual([])
  const done = (await Array.fromAsync(local(one).events('doctor.verify', {}))).at(-1)?.data
  expect(done).toMatchObject({ problems: 0 })
  expect(done).not.toHaveProperty('skipped')
  expect(load.unclearRefusals(), one.service.log() + two.service.log()).toEqual([])
})
