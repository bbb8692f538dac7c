import { createSecretKey, randomBytes } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import Database from 'better-sqlite3'
import pg from 'pg'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { systemRandom } from '../../node-core/adapters/clock.ts'
import { openPostgresKeychain } from '../../node-core/adapters/keychain-postgres/keychain.ts'
import { leaseCheck } from '../../node-core/adapters/storage-postgres/lease-check.ts'
import { openLeases } from '../../node-core/adapters/storage-postgres/leases.ts'
import { replaceParameters } from '../../node-core/adapters/storage-postgres/statements.ts'
import { openPostgresStorage, type PostgresOptions } from '../../node-core/adapters/storage-postgres/storage.ts'
import { migrations as productMigrations } from '../../node-core/app/migrations.ts'
import type { Did } from '../../node-core/contract/ids.ts'
import type { Migration, Query } from '../../node-core/ports/storage.ts'
import { keychainAcceptance } from '../acceptance/keychain.ts'
import { storageAcceptance } from '../acceptance/storage.ts'
import { leaveOut } from '../kit/requires.ts'
import { emptySchemaOn, onCitus, postgresForTests, sql } from '../kit/services/postgres.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 120_000 })
const postgres = postgresForTests()

const owned: Migration[] = [
  { version: 1, name: 'owned', sql: 'CREATE TABLE item (account INTEGER NOT NULL, n INTEGER, PRIMARY KEY (account, n)) STRICT' },
]
const open = (url: string, options: Partial<PostgresOptions> = {}) =>
  openPostgresStorage({ url, migrations: owned, holder: 'one', stallMs: 60_000, directory: tmpdir(), ...options })

const emptySchema = async (): Promise<string> => await emptySchemaOn(await postgres.server())

const fullDisk = `CREATE FUNCTION refuse() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
  CREATE TRIGGER tight BEFORE INSERT ON thing FOR EACH ROW WHEN (length(NEW.bytes) > 4000) EXECUTE FUNCTION refuse()`
storageAcceptance('PostgreSQL', async (migrations) => await open(await emptySchema(), { migrations }), fullDisk)

async function keychainOn(url: string, key: Buffer) {
  const storage = await open(url)
  onTestFinished(() => storage[Symbol.asyncDispose]())
  const write = (queries: readonly Query[]) =>
    storage.transaction(async (tx) => {
      for (const query of queries) await tx.run(query.sql, query.parameters)
    })
  return await openPostgresKeychain({ reader: storage, write, key: createSecretKey(key), random: systemRandom })
}
keychainAcceptance('PostgreSQL', async () => {
  const [url, key] = [await emptySchema(), randomBytes(32)]
  return { keychain: await keychainOn(url, key), reopen: () => keychainOn(url, key) }
})

it('stores secrets encrypted in PostgreSQL, and fails to open the keychain with a different master key', async () => {
  const url = await emptySchema()
  const secret = randomBytes(32)
  await (await keychainOn(url, randomBytes(32))).set('entry', secret)
  const rows = await sql<{ sealed: Buffer }>(url, "SELECT sealed FROM keychain_entry WHERE name = 'entry'")
  expect(rows.map(({ sealed }) => sealed.includes(secret))).toEqual([false])
  await expect(keychainOn(url, randomBytes(32))).rejects.toMatchObject({ code: 'keychain-wrong-passphrase' })
})

describe('account leases (one cluster process’s exclusive right to write an account)', () => {
  async function member(url: string, holder: string, options: Partial<PostgresOptions> = {}) {
    const storage = await open(url, { holder, ...options })
    const leases = openLeases({ url, holder, leaseMs: 600_000 })
    onTestFinished(async () => void (await Promise.all([storage[Symbol.asyncDispose](), leases[Symbol.asyncDispose]()])))
    await leases.join(`${holder}:1`)
    const run = (text: string) => storage.transaction((tx) => tx.run(text))
    return { storage, leases, run }
  }
  const expire = (url: string, holder: string) =>
    sql(url, "UPDATE cluster_process SET expires = now() - interval '1 second' WHERE id = $1", [holder])
  const fenced = { code: 'unavailable', detail: expect.stringContaining('Another process') }
  const insert = (account: number, n: number): string => `INSERT INTO item (account, n) VALUES (${account}, ${n})`

  it('let only the holder insert, update and delete an account’s rows', async () => {
    const url = await emptySchema()
    const [one, two] = [await member(url, 'one'), await member(url, 'two')]
    expect(await one.leases.acquire(7)).toBe('held')
    expect(await two.leases.acquire(7)).toEqual({ address: 'one:1' })
    expect(await two.leases.acquireNew(1)).toBe(8)
    await one.run(insert(7, 1))
    for (const text of [
      insert(7, 1),
      insert(7, 2),
      'UPDATE item SET n = 3',
      'DELETE FROM item',
      'INSERT INTO item VALUES (8, 1), (7, 4)',
      'INSERT INTO item SELECT 7, version + 9 FROM schema_version',
    ])
      await expect(two.run(text), text).rejects.toMatchObject(fenced)
    await one.leases.release(7)
    await expect(one.run(insert(7, 5))).rejects.toMatchObject(fenced)
    expect(await one.storage.all('SELECT * FROM item')).toEqual([{ account: 7, n: 1 }])
  })

  it('are refused to a process that is evicted while it asks for one', async () => {
    const url = await emptySchema()
    const { leases } = await member(url, 'one')
    const evictor = new pg.Client(url)
    await evictor.connect()
    onTestFinished(() => evictor.end())
    await evictor.query('BEGIN; DELETE FROM cluster_process')
    const asked = leases.acquire(7).catch((error) => error)
    const waiting = 'SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))'
    await expect.poll(async () => (await evictor.query(waiting)).rowCount).toBe(1)
    await evictor.query('COMMIT')
    expect(await asked).toEqual({ address: null })
  })

  /** Two processes, of which the first holds an account that has replaced its device `old` with `laptop`. */
  async function withAccount() {
    const url = await emptySchema()
    const tables = `CREATE TABLE account (id INTEGER PRIMARY KEY, did TEXT, device TEXT, quota INTEGER) STRICT;
      CREATE TABLE device (account INTEGER, did TEXT) STRICT`
    const options = { migrations: [{ version: 1, name: 'account', sql: tables }] }
    const [one, two] = [await member(url, 'one', options), await member(url, 'two', options)]
    await one.leases.acquire(7)
    await one.run("INSERT INTO account VALUES (7, 'ada', 'old', 0)")
    await one.run("UPDATE account SET device = 'laptop'")
    await one.run("INSERT INTO device VALUES (7, 'old')")
    return { url, one, two }
  }
  const setKey = (name: string): string =>
    `INSERT INTO keychain_entry VALUES ('${name}', 'a') ON CONFLICT (name) DO UPDATE SET sealed = excluded.sealed`

  it('stop other processes from deleting the account or changing its device keys, but not from setting its quota', async () => {
    const { one, two } = await withAccount()
    for (const text of [setKey('device:new'), setKey('node:laptop'), 'UPDATE account SET quota = 5']) await two.run(text)
    const entries = ['device:laptop', 'device:old', 'node:laptop', 'tls:laptop', 'tls:old']
    for (const text of [
      ...entries.flatMap((name) => [setKey(name), `DELETE FROM keychain_entry WHERE name = '${name}'`]),
      "UPDATE account SET device = 'phone'",
      'DELETE FROM account',
    ]) {
      await expect(two.run(text), text).rejects.toMatchObject(fenced)
      await one.run(text)
    }
  })

  it('return their remaining time when checked by the holder, and fail the check for other processes or after expiry', async () => {
    const { url, one, two } = await withAccount()
    const ada = 'ada' as Did
    expect(await leaseCheck(one.storage, 'one')(ada)).toSatisfy((left: number) => left > 400_000 && left <= 600_000)
    await expect(leaseCheck(two.storage, 'two')(ada)).rejects.toMatchObject(fenced)
    await expire(url, 'one')
    await expect(leaseCheck(one.storage, 'one')(ada)).rejects.toMatchObject(fenced)
  })

  it('make a transaction that writes to several accounts fail when the process lacks one account’s lease', async () => {
    const { leases, storage, run } = await member(await emptySchema(), 'one')
    for (const account of [171, 5]) await leases.acquire(account)
    await run('INSERT INTO item VALUES (171, 1), (5, 1), (171, 2)')
    for (const other of [1, 7, 17, 71, 1715]) {
      const writing = storage.transaction(async (tx) => {
        for (const account of [171, 5, other]) await tx.run(insert(account, 3))
      })
      await expect(writing, String(other)).rejects.toMatchObject(fenced)
    }
  })

  it('can be taken over after expiry only once the previous holder’s open transaction has ended', async () => {
    const url = await emptySchema()
    const [one, two] = [await member(url, 'one'), await member(url, 'two')]
    await one.leases.acquire(7)
    await one.storage.transaction(async (tx) => {
      await tx.all(`${insert(7, 1)} RETURNING n`)
      await expire(url, 'one')
      await expect(two.leases.acquire(7)).rejects.toMatchObject({ detail: 'The database is busy.' })
    })
    expect(await two.leases.acquire(7)).toBe('held')
    await expect(one.run(insert(7, 2))).rejects.toMatchObject(fenced)
    expect(await one.leases.renew('one:1')).toBe(false)
    expect(await two.storage.all('SELECT n FROM item')).toEqual([{ n: 1 }])
  })

  it('are refused for a new account once the process has been evicted', async () => {
    const url = await emptySchema()
    const [one, two] = [await member(url, 'one'), await member(url, 'two')]
    await expire(url, 'one')
    await two.leases.evictExpired()
    await expect(one.leases.acquireNew(1)).rejects.toMatchObject({ code: 'unavailable' })
    await expect(one.run(insert(1, 1))).rejects.toMatchObject(fenced)
    expect(await two.leases.acquireNew(1)).toBe(1)
  })

  it('pass to another process when the holder stalls inside a transaction, and the stalled transaction is rolled back', async () => {
    const url = await emptySchema()
    const [one, two] = [await member(url, 'one', { stallMs: 500 }), await member(url, 'two')]
    await one.leases.acquire(7)
    const stalled = one.storage.transaction(async (tx) => {
      await tx.all(`${insert(7, 1)} RETURNING n`)
      await expire(url, 'one')
      await expect.poll(() => two.leases.acquire(7), { timeout: 30_000 }).toBe('held')
    })
    await expect(stalled).rejects.toMatchObject({ code: 'unavailable' })
    expect(await two.storage.all('SELECT n FROM item')).toEqual([])
  })

  it('block the holder’s writes after its database connection drops mid-transaction, until storage.resume() is called', async () => {
    const url = await emptySchema()
    let uncertain = 0
    const one = await member(url, 'one', { onUncertainCommit: () => uncertain++ })
    await one.leases.acquire(7)
    const cut = one.storage.transaction(async (tx) => {
      const row = await tx.get<{ pid: number }>('SELECT pg_backend_pid() AS pid')
      await sql(url, 'SELECT pg_terminate_backend($1::int, 10000)', [row?.pid])
    })
    await expect(cut).rejects.toMatchObject({ code: 'unavailable' })
    await expect(one.run(insert(7, 1))).rejects.toMatchObject({ code: 'unavailable' })
    expect(uncertain).toBe(1)
    one.storage.resume()
    expect(await one.run(insert(7, 1))).toEqual({ changes: 1 })
  })

  it('prevent a newer version of the app from migrating the database while another process is running', async () => {
    const url = await emptySchema()
    const one = await member(url, 'one')
    await one.leases.acquire(7)
    await one.run(insert(7, 1))
    const migrations = [...owned, { version: 2, name: 'renumber', sql: 'UPDATE item SET n = n + 1' }]
    await expect(open(url, { migrations })).rejects.toMatchObject({ code: 'store-locked' })
    await one.leases.leave()
    const two = await member(url, 'two', { migrations })
    expect(await two.storage.all('SELECT n FROM item')).toEqual([{ n: 2 }])
    await expect(two.run(insert(7, 3))).rejects.toMatchObject(fenced)
    await expect(open(url)).rejects.toMatchObject({ code: 'store-too-new' })
  })
})

describe('the PostgreSQL schema', () => {
  /** Every string in the source that looks like a statement, with its constants filled in, and stand-ins for its other parts. */
  function* candidates(): Generator<{ file: string; variants: string[] }> {
    // Importers read other programs' SQLite files, never the store. Only SQLite stores can be rolled back.
    const exclude = [
      '**/*.test.ts',
      '**/*.fixture.ts',
      '**/formats/**',
      '**/imports/reading/database.ts',
      '**/session-count.ts',
      '**/roll-back.ts',
    ]
    for (const file of globSync('node-core/{app,base,account,library,social,operations,log,network}/**/*.ts', { exclude })) {
      const source = readFileSync(file, 'utf8')
      const constant = (name: string) => new RegExp(`const ${name} =\\s+(['"\`])([^]*?)\\1`).exec(source)?.[2]
      const fill = (text: string, unknown: string): string =>
        text.replaceAll(/\$\{([^}]*)\}/g, (_, name: string) => fill((/^\w+$/.test(name) && constant(name)) || unknown, unknown))
      for (const [, , text = ''] of source.matchAll(/(['"`])\s*((?:SELECT|INSERT|UPDATE|DELETE|WITH)\s.*?)\1/gs))
        yield { file, variants: [...new Set(['', '1', 'NULL'].map((unknown) => fill(text, unknown)))] }
    }
  }

  it('keeps keychain entries and gains the triggers that check account ownership when upgraded from version 18', async (context) => {
    if (onCitus) leaveOut(context, 'that version never ran on Citus')
    const url = await emptySchema()
    const released = productMigrations.filter(({ version }) => version <= 18)
    await (await open(url, { migrations: released }))[Symbol.asyncDispose]()
    // That version's fence on keys was narrower, and needed no such index.
    await sql(url, 'DROP INDEX device_by_did; DROP TRIGGER fence_account ON keychain_entry')
    await sql(url, "INSERT INTO keychain_entry VALUES ('node:laptop', 'a')")
    await using upgraded = await open(url, { migrations: productMigrations })
    expect(await upgraded.all('SELECT name FROM keychain_entry')).toEqual([{ name: 'node:laptop' }])
    const triggers = `SELECT tgname FROM pg_trigger WHERE tgrelid IN ('keychain_entry'::regclass, 'small_blob'::regclass)
      ORDER BY tgname`
    expect((await sql(url, triggers)).flatMap(Object.values)).toEqual(['fence_account', 'fence_delete', 'fence_write'])
  })

  it('accepts the SQL statements in the source code that are valid on SQLite, with the same result column names', async () => {
    const sqlite = new Database(':memory:')
    for (const step of productMigrations) if ('sql' in step) sqlite.exec(step.sql)
    const client = new pg.Client((await postgres.clusterSettings()).databaseUrl)
    await client.connect()
    onTestFinished(() => client.end())
    const failures: string[] = []
    let count = 0
    function columnsOf(text: string): string[] | undefined {
      try {
        const statement = sqlite.prepare(text)
        return statement.reader ? statement.columns().map(({ name }) => name) : []
      } catch {
        return undefined
      }
    }
    const faultOf = (text: string): Promise<string | undefined> =>
      client.query(`PREPARE s AS ${replaceParameters(text, () => 'NULL')}; DEALLOCATE s`).then(
        () => columnsOf(text)?.find((name) => /^\w*[a-z][A-Z]\w*$/.test(name)),
        // Ambiguous operators come from the missing types, which the adapter supplies.
        (error: pg.DatabaseError) => (error.code === '42725' ? undefined : error.message),
      )
    for (const { file, variants } of candidates()) {
      const faults: (string | undefined)[] = []
      for (const text of variants) if (columnsOf(text)) faults.push(await faultOf(text))
      if (faults.length > 0) count++
      if (faults.length > 0 && faults.every(Boolean)) failures.push(`${file}: ${faults.at(-1)}: ${variants.at(-1)}`)
    }
    expect(failures).toEqual([])
    expect(count).toBeGreaterThan(300)
  })

  it('hash-partitions per-account tables and adds a trigger that checks account ownership, with five listed exceptions', async (context) => {
    if (onCitus) leaveOut(context, 'Citus has shards instead')
    const { databaseUrl } = await postgres.clusterSettings()
    const tables = await sql<{ name: string; key: string | null; fenced: boolean }>(
      databaseUrl,
      `SELECT relname AS name, pg_get_partkeydef(c.oid) AS key, EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = 'fence_write') AS fenced
        FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attname = 'account'
        WHERE relkind IN ('r', 'p') AND NOT relispartition ORDER BY 1`,
    )
    expect(tables.length).toBeGreaterThan(45)
    expect(tables.filter(({ key, fenced }) => key !== 'HASH (account)' || !fenced)).toEqual([
      { name: 'account_alias', key: null, fenced: false },
      { name: 'account_wakeup', key: null, fenced: true },
      { name: 'cached_group', key: 'RANGE (sort)', fenced: true },
      { name: 'chunk', key: 'RANGE (id)', fenced: true },
      { name: 'published_account', key: null, fenced: true },
    ])
  })
})
