/** The storage adapter on a Citus coordinator with two workers. */
import { tmpdir } from 'node:os'
import pg from 'pg'
import { afterAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { hashOfAccount } from '../../node-core/adapters/storage-postgres/citus/routing.ts'
import { openLeases } from '../../node-core/adapters/storage-postgres/leases.ts'
import { openPostgresStorage, type PostgresOptions } from '../../node-core/adapters/storage-postgres/storage.ts'
import { clusterSchema } from '../../node-core/app/cluster/storage.ts'
import { coordinatorTables } from '../../node-core/app/cluster/tables.ts'
import { migrations } from '../../node-core/app/migrations.ts'
import { reindexMigration, replayMigration } from '../../node-core/library/conversations/projection/upgrade.ts'
import { type Citus, startCitus } from '../../resources/cluster/citus.ts'
import type { Postgres } from '../../resources/cluster/postgres.ts'
import { requiresCitus, sql } from '../kit/services/postgres.ts'
import { routingFault } from '../kit/store/routing-fault.ts'
import { sourceStatements } from '../kit/store/source-statements.ts'
import { explain } from './explain.ts'

let citus: Citus
let url: string
/** These two accounts are on different workers. */
const [HERE, THERE] = [1, 2]
const open = (options: Partial<PostgresOptions> = {}) =>
  openPostgresStorage({ url, migrations, holder: 'one', stallMs: 60_000, directory: tmpdir(), ...clusterSchema, ...options })
const column = async (text: string): Promise<string[]> => (await sql(url, text)).flatMap(Object.values)
const fenced = { code: 'unavailable', detail: expect.stringContaining('Another process') }

beforeEach(async (context) => {
  requiresCitus(context)
  if (citus) return
  citus = await startCitus({ shards: 2, configuration: 'fsync = off' })
  url = citus.coordinator.primary.url
  await (await open())[Symbol.asyncDispose]()
})
afterAll(() => citus?.[Symbol.asyncDispose]())

async function configure({ primary }: Postgres, name: string, value: string): Promise<void> {
  await primary.query(`ALTER SYSTEM SET ${name} = '${value}'`)
  await primary.query('SELECT pg_reload_conf()')
  await expect.poll(() => primary.query(`SHOW ${name}`)).toEqual([{ [name]: value }])
}

const selectTogether = `SELECT logicalrelid::text FROM pg_dist_partition
  WHERE colocationid = (SELECT colocationid FROM pg_dist_partition WHERE logicalrelid = 'account_fence'::regclass)`

it('distributes every table of an account together, each with a fence', async () => {
  const owned = await column(`SELECT relname FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attname = 'account'
    WHERE relkind IN ('r', 'p') AND relname NOT IN ('keychain_device', '${coordinatorTables.join("', '")}')`)
  expect(owned.length).toBeGreaterThan(55)
  expect(await column(selectTogether)).toEqual(expect.arrayContaining(owned))
  const withFence = await column("SELECT tgrelid::regclass::text FROM pg_trigger WHERE tgfoid = 'fence_worker'::regproc")
  expect(new Set(withFence)).toEqual(new Set(owned))
})

it('plans every statement that passes the check of its text for one worker', async () => {
  const placement = { distributed: await column(selectTogether), coordinator: coordinatorTables }
  const client = new pg.Client(url)
  await client.connect()
  onTestFinished(() => client.end())
  const plans: string[] = []
  for (const { file, sql: text } of sourceStatements())
    if (!routingFault(text, placement)) plans.push(`${file}: ${text}\n${await explain(client, text)}`)
  expect(plans.filter((plan) => /^Error|Task Count: 2|Distributed Subplan/m.test(plan))).toEqual([])
  expect(plans.filter((plan) => plan.includes('Task Count: 1')).length).toBeGreaterThan(400)
})

it('computes the same hash of an account as the database', async () => {
  const rows = await sql<{ n: number; hash: number }>(
    url,
    'SELECT n, hashint8(n) AS hash FROM generate_series(1, 2200000, 997) n',
  )
  expect(rows.filter(({ n, hash }) => hashOfAccount(n) !== hash)).toEqual([])
})

it('refuses to start while a worker lacks a setting, with the line to add', async () => {
  const worker = await citus.workerOf(THERE)
  await configure(worker, 'citus.enable_unsafe_triggers', 'off')
  onTestFinished(() => configure(worker, 'citus.enable_unsafe_triggers', 'on'))
  await expect(open()).rejects.toThrow(new RegExp(`:${worker.primary.port}\\..*citus.enable_unsafe_triggers = on$`, 's'))
})

it('refuses the URL of a worker', async () => {
  await expect(open({ url: (await citus.workerOf(HERE)).primary.url })).rejects.toThrow(/leads to a Citus worker/)
})

async function member(holder: string, accounts: number[], options: Partial<PostgresOptions> = {}) {
  const uncertain: unknown[] = []
  const storage = await open({ holder, onUncertainCommit: (ids) => void uncertain.push(ids), ...options })
  const leases = openLeases({ url, holder, leaseMs: 600_000 })
  onTestFinished(async () => {
    await leases.leave()
    await Promise.all([storage[Symbol.asyncDispose](), leases[Symbol.asyncDispose]()])
  })
  await leases.join(null)
  for (const account of accounts) await expect.poll(() => leases.acquire(account)).toBe('held')
  const write = (ids: number[], name: string, beforeCommit?: () => Promise<unknown>) =>
    storage.transaction(async (tx) => {
      for (const id of ids) await tx.all('INSERT INTO follower (account, name, position) VALUES (?, ?, 0)', [id, name])
      await beforeCommit?.()
    })
  return { storage, leases, write, uncertain }
}
const accountsWith = async (name: string): Promise<number[]> =>
  (await column(`SELECT account FROM follower WHERE name = '${name}' ORDER BY 1`)).map(Number)

describe('a crash during a commit', () => {
  /** Holds a commit between its two phases, by making the coordinator wait for a replica that does not exist. */
  const holdCommits = () => configure(citus.coordinator, 'synchronous_standby_names', 'absent')
  const releaseCommits = () => configure(citus.coordinator, 'synchronous_standby_names', '')
  const isHeld = () =>
    expect
      .poll(() =>
        citus.coordinator.primary.query("SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep' AND usename = 'vivim'"),
      )
      .toHaveLength(1)

  it('is not acknowledged if the only worker missed it', async () => {
    const { write, uncertain } = await member('one', [HERE, THERE])
    const { service } = (await citus.workerOf(THERE)).primary
    await expect(write([THERE], 'missed', service.kill)).rejects.toMatchObject({ code: 'unavailable' })
    await write([HERE], 'missed')
    await service.start()
    expect(uncertain).toEqual([[THERE]])
    expect(await accountsWith('missed')).toEqual([HERE])
  })

  it('keeps the account of a worker that missed the second phase closed until its write is visible', async () => {
    const { write, uncertain, leases } = await member('one', [HERE, THERE])
    const { service } = (await citus.workerOf(THERE)).primary
    const writing = write([HERE, THERE], 'prepared', holdCommits)
    await isHeld()
    await service.kill()
    await releaseCommits()
    await writing
    expect(uncertain).toEqual([[THERE]])
    await write([HERE], 'unaffected')
    await service.start()
    await expect(write([THERE], 'too early')).rejects.toMatchObject({ code: 'unavailable' })
    await expect.poll(() => leases.acquire(THERE)).toBe('held')
    expect(await accountsWith('prepared')).toEqual([HERE, THERE])
  })

  it('of the coordinator applies a write to its own table and to a worker together', async () => {
    const one = await member('one', [HERE])
    const writing = one.storage
      .transaction(async (tx) => {
        await tx.all("INSERT INTO follower (account, name, position) VALUES (?, 'both', 0)", [HERE])
        await tx.all('INSERT INTO removed_account (id) VALUES (99)')
        await holdCommits()
      })
      .catch((error: unknown) => error)
    await isHeld()
    expect(await accountsWith('both')).toEqual([])
    await citus.coordinator.primary.service.restart()
    await releaseCommits()
    expect(await writing).toMatchObject({ code: 'unavailable' })
    expect(one.uncertain).toEqual([undefined])
    await one.leases.leave()
    await member('two', [HERE])
    expect([await accountsWith('both'), await column('SELECT id FROM removed_account')]).toEqual([[HERE], ['99']])
  })
})

it('evicts a process while a worker is stopped, and fences it there before the next holder writes', async () => {
  const [one, two] = [await member('one', [HERE, THERE]), await member('two', [])]
  const { service } = (await citus.workerOf(THERE)).primary
  await service.kill()
  await sql(url, "UPDATE cluster_process SET expires = now() WHERE id = 'one'")
  expect(await two.leases.acquire(HERE)).toBe('held')
  await expect(two.leases.acquire(THERE)).rejects.toThrow(/server that stores this account/)
  await service.start()
  await expect(two.write([THERE], 'unclaimed')).rejects.toMatchObject(fenced)
  await expect.poll(() => two.leases.acquire(THERE)).toBe('held')
  for (const account of [HERE, THERE]) await expect(one.write([account], 'evicted')).rejects.toMatchObject(fenced)
})

it('keeps the fence on a shard that has moved', async () => {
  const [one, two] = [await member('one', [HERE]), await member('two', [])]
  const ports = [await citus.workerOf(HERE), await citus.workerOf(THERE)].map(({ primary }) => primary.port)
  const shard = `get_shard_id_for_distribution_column('account_fence', ${HERE})`
  await citus.coordinator.primary.query(`SELECT citus_move_shard_placement(${shard}, '127.0.0.1', $1, '127.0.0.1', $2)`, ports)
  await expect(two.write([HERE], 'moved')).rejects.toMatchObject(fenced)
  await one.write([HERE], 'moved')
})

it('distributes and fences a table that a later migration adds', async () => {
  const later = `CREATE TABLE later (account INTEGER NOT NULL, name TEXT NOT NULL, PRIMARY KEY (account, name),
      FOREIGN KEY (account, name) REFERENCES follower (account, name) ON DELETE CASCADE) STRICT;
    INSERT INTO later SELECT account, name FROM follower;
    ALTER TABLE later ADD COLUMN n INTEGER;
    CREATE INDEX later_by_n ON later (account, n);
    ${reindexMigration}${replayMigration}`
  const one = await member('one', [THERE])
  await one.write([THERE], 'earlier')
  await one.leases.leave()
  const version = (migrations.at(-1)?.version ?? 0) + 1
  const { storage } = await member('two', [], { migrations: [...migrations, { version, name: 'later', sql: later }] })
  expect(await column(selectTogether)).toContain('later')
  expect(await column('SELECT name FROM later')).toContain('earlier')
  await expect(storage.transaction((tx) => tx.run('DELETE FROM later WHERE account = ?', [THERE]))).rejects.toMatchObject(fenced)
})
