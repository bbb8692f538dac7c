/** One PostgreSQL server per test file, with a new database for each store. */
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import pg from 'pg'
import { afterAll, beforeEach, type TestContext } from 'vitest'
import { openClusterStorage } from '../../../node-core/app/cluster/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { citusFolder, startCitus } from '../../../resources/cluster/citus.ts'
import { type Postgres, postgresPrograms, startPostgres } from '../../../resources/cluster/postgres.ts'
import { leaveOut, requiresPrograms } from '../requires.ts'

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

/** Whether this run puts every cluster on a Citus coordinator with two workers. */
export const onCitus = process.env['VIVIM_TEST_DATABASE'] === 'citus'

/** No package that CI can install has Citus, so its tests are left out where it is missing, unless the run asks for it. */
export function requiresCitus(context: TestContext): void {
  if (!onCitus && !citusFolder()) leaveOut(context, 'no Citus on this machine')
}

/** The URL of a new role with an empty schema, which is much cheaper than a database. */
export async function emptySchemaOn({ primary, password }: Postgres): Promise<string> {
  const role = `role_${randomBytes(6).toString('hex')}`
  await primary.query(`CREATE ROLE ${role} LOGIN PASSWORD '${password}'`)
  await primary.query(`CREATE SCHEMA ${role} AUTHORIZATION ${role}`)
  return primary.url.replace('//vivim:', `//${role}:`)
}

/** The settings for a new master key and a folder of files. */
export async function sharedFilesIn(folder: string): Promise<{ masterKeyFile: string; blobsDirectory: string }> {
  const masterKeyFile = join(folder, 'master-key')
  await writeFile(masterKeyFile, randomBytes(32).toString('hex'))
  return { masterKeyFile, blobsDirectory: join(folder, 'blobs') }
}

/** Call it at the top of a test file. The server starts on first use. */
export function postgresForTests({ withReplica = false, citus = onCitus } = {}) {
  const cleanup = new AsyncDisposableStack()
  const lazy = <T>(create: () => Promise<T>): (() => Promise<T>) => {
    let created: Promise<T> | undefined
    return () => {
      created ??= create()
      return created
    }
  }
  const server = lazy(async () => {
    if (citus) return cleanup.use(await startCitus({ withReplica, shards: 4, configuration: 'fsync = off' })).coordinator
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
  async function withSchema(url: string): Promise<string> {
    const storage = await openClusterStorage(tmpdir(), { url, holder: 'template', leaseMs: 60_000 }, migrations, () => {})
    await storage[Symbol.asyncDispose]()
    return url
  }
  const template = lazy(async () => new URL(await withSchema(await createDatabase())).pathname.slice(1))
  const emptyDatabase = async (): Promise<string> => await (citus ? emptySchemaOn(await server()) : createDatabase())

  beforeEach((context) => requiresPrograms(context, ...postgresPrograms))
  afterAll(() => cleanup.disposeAsync(), 60_000)
  return {
    server,
    emptyDatabase,
    /** The settings that the processes of a new cluster share. Its database has the schema and no rows. */
    async clusterSettings() {
      const folder = await mkdtemp(join(tmpdir(), 'vivim-shared-'))
      cleanup.defer(() => rm(folder, { recursive: true, force: true }))
      const databaseUrl = await (citus ? withSchema(await emptyDatabase()) : createDatabase(await template()))
      return { databaseUrl, ...(await sharedFilesIn(folder)) }
    },
  }
}
