/** One PostgreSQL server per test file, with a new database for each store. */
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import pg from 'pg'
import { afterAll, beforeEach } from 'vitest'
import { openClusterStorage } from '../../../node-core/app/cluster/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { postgresPrograms, startPostgres } from '../../../resources/cluster/postgres.ts'
import { requiresPrograms } from '../requires.ts'

/** Runs a statement on a connection of its own. */
export async function sql<Row extends object>(url: string, text: string, values?: unknown[]): Promise<Row[]> {
  const client = new pg.Client(url)
  await client.connect()
  try {
    return (await client.query<Row>(text, values)).rows
  } finally {
    await client.end()
  }
}

/** Call it at the top of a test file. The server starts on first use. */
export function postgresForTests({ withReplica = false } = {}) {
  const cleanup = new AsyncDisposableStack()
  const lazy = <T>(create: () => Promise<T>): (() => Promise<T>) => {
    let created: Promise<T> | undefined
    return () => {
      created ??= create()
      return created
    }
  }
  const server = lazy(async () => {
    const started = cleanup.use(await startPostgres({ withReplica }))
    // These tests do not crash the machine, and creating a database syncs a thousand files.
    for (const one of started.servers.filter(({ service }) => service.running))
      for (const text of ['ALTER SYSTEM SET fsync = off', 'SELECT pg_reload_conf()']) await one.query(text)
    return started
  })
  let databases = 0
  async function createDatabase(template = 'template0'): Promise<string> {
    const { url } = (await server()).primary
    const name = `store_${++databases}`
    await sql(url, `CREATE DATABASE ${name} TEMPLATE ${template}`)
    return url.replace(/vivim$/, name)
  }
  const template = lazy(async () => {
    const url = await createDatabase()
    const storage = await openClusterStorage(tmpdir(), { url, holder: 'template', leaseMs: 60_000 }, migrations, () => {})
    await storage[Symbol.asyncDispose]()
    return new URL(url).pathname.slice(1)
  })

  beforeEach((context) => requiresPrograms(context, ...postgresPrograms))
  afterAll(() => cleanup.disposeAsync(), 60_000)
  return {
    server,
    emptyDatabase: () => createDatabase(),
    /** The settings that the processes of a new cluster share. Its database has the schema and no rows. */
    async clusterSettings() {
      const folder = await mkdtemp(join(tmpdir(), 'vivim-shared-'))
      cleanup.defer(() => rm(folder, { recursive: true, force: true }))
      const masterKeyFile = join(folder, 'master-key')
      await writeFile(masterKeyFile, randomBytes(32).toString('hex'))
      return { databaseUrl: await createDatabase(await template()), masterKeyFile, blobsDirectory: join(folder, 'blobs') }
    },
  }
}
