/** A PostgreSQL primary, optionally with a synchronous replica, on loopback. */
import { execFile, execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { realpathSync } from 'node:fs'
import { appendFile, chmod, chown, mkdtemp, rename, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import pg from 'pg'
import { createService, freePort, inheritedEnvironment, programPath, type Service, until } from './service.ts'

export const postgresPrograms = ['postgres', 'initdb', 'pg_basebackup'] as const

export interface PostgresServer {
  readonly service: Service
  readonly port: number
  /** Connects directly to this server, as the owner of the `vivim` database. */
  readonly url: string
  /** Runs a statement in the `vivim` database as the superuser. */
  query<Row extends object>(sql: string, values?: unknown[]): Promise<Row[]>
}

export interface Postgres extends AsyncDisposable {
  readonly password: string
  /** In a fixed order, whichever is the primary. */
  readonly servers: readonly PostgresServer[]
  readonly primary: PostgresServer
  readonly replica: PostgresServer
  /** Makes the replica the primary, which then commits alone until {@link rejoin}. The old primary must be down. */
  promote(): Promise<void>
  /** Rebuilds the former primary as the synchronous replica. */
  rejoin(): Promise<void>
  /** Takes a base backup. The result recovers the stopped primary from it, which needs a `restore_command`. */
  backUp(): Promise<(restorePoint: string) => Promise<void>>
}

/** The `haproxy` role has no password and no privileges. The proxy's health check uses it to find the primary. */
const accessRules = `host postgres haproxy 127.0.0.1/32 trust
host all all 127.0.0.1/32 scram-sha-256
host replication postgres 127.0.0.1/32 scram-sha-256
`

/** PostgreSQL refuses to run as root. */
export function unprivilegedUser(): { uid: number; gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined
  const id = (option: string): number => Number(execFileSync('id', [option, 'nobody'], { encoding: 'utf8' }))
  return { uid: id('-u'), gid: id('-g') }
}

/** Debian puts wrappers for only some of the programs on the path, so all are taken from the server's own folder. */
export const postgresFolder = (): string => dirname(realpathSync(programPath('postgres')))

export interface PostgresOptions {
  readonly withReplica?: boolean
  /** The folder of the server's programs. */
  readonly programs?: string
  readonly password?: string
  /** Lines for `postgresql.conf`. */
  readonly configuration?: string
}

export async function startPostgres(options: PostgresOptions = {}): Promise<Postgres> {
  await using cleanup = new AsyncDisposableStack()
  const user = unprivilegedUser()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-postgres-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  if (user) await chown(folder, user.uid, user.gid)
  const { withReplica = true, programs = postgresFolder(), password = randomBytes(16).toString('hex') } = options
  const run = (program: string, ...args: string[]) =>
    promisify(execFile)(join(programs, program), args, {
      cwd: folder,
      ...user,
      env: { ...inheritedEnvironment(), PGPASSWORD: password },
    })

  async function query<Row extends object>(port: number, database: string, sql: string, values?: unknown[]): Promise<Row[]> {
    const client = new pg.Client({ host: '127.0.0.1', port, user: 'postgres', password, database, connectionTimeoutMillis: 5000 })
    // The query's own rejection reports a lost connection.
    client.on('error', () => undefined)
    await client.connect()
    try {
      return (await client.query<Row>(sql, values)).rows
    } finally {
      await client.end()
    }
  }
  async function createServer(name: string): Promise<PostgresServer & { data: string }> {
    const data = join(folder, name)
    const port = await freePort()
    const settings = ['listen_addresses=127.0.0.1', 'unix_socket_directories=', 'max_connections=200']
    const service = createService({
      program: join(programs, 'postgres'),
      args: ['-D', data, '-p', String(port), ...settings.flatMap((setting) => ['-c', setting])],
      cwd: folder,
      logFile: `${data}.log`,
      user,
      // For its connections to other servers.
      env: { PGPASSWORD: password },
      // SIGKILL would leave the backends running. SIGQUIT ends them all without a checkpoint, like a crash.
      signals: { stop: 'SIGINT', kill: 'SIGQUIT' },
      ready: async () => (await query(port, 'postgres', 'SELECT 1')).length === 1,
    })
    cleanup.defer(() => service.kill())
    const url = `postgresql://vivim:${password}@127.0.0.1:${port}/vivim`
    return { data, port, service, url, query: (sql, values) => query(port, 'vivim', sql, values) }
  }
  let primary = await createServer('first')
  let replica = await createServer('second')
  const servers = [primary, replica]

  async function requireStandbys(server: PostgresServer, names: '*' | ''): Promise<void> {
    await server.query(`ALTER SYSTEM SET synchronous_standby_names = '${names}'`)
    await server.query('SELECT pg_reload_conf()')
  }
  async function copyPrimary(to: string, ...more: string[]): Promise<void> {
    const source = ['--host=127.0.0.1', `--port=${primary.port}`, '--username=postgres']
    await run('pg_basebackup', ...source, `--pgdata=${to}`, ...more, '--checkpoint=fast', '--no-sync')
  }
  async function rejoin(): Promise<void> {
    await replica.service.kill()
    await rm(replica.data, { recursive: true, force: true })
    await copyPrimary(replica.data, '--write-recovery-conf')
    await replica.service.start()
    await requireStandbys(primary, '*')
    await until('the replica is synchronous', async () => {
      const rows = await primary.query("SELECT 1 FROM pg_stat_replication WHERE sync_state = 'sync' AND state = 'streaming'")
      return rows.length > 0
    })
  }

  const passwordFile = join(folder, 'password')
  await writeFile(passwordFile, password)
  await chmod(passwordFile, 0o644)
  const locale = ['--encoding=UTF8', '--no-locale']
  await run('initdb', `--pgdata=${primary.data}`, '--username=postgres', `--pwfile=${passwordFile}`, ...locale, '--no-sync')
  await writeFile(join(primary.data, 'pg_hba.conf'), accessRules)
  await appendFile(join(primary.data, 'postgresql.conf'), options.configuration ?? '')
  await primary.service.start()
  for (const sql of [
    `CREATE ROLE vivim LOGIN CREATEDB PASSWORD '${password}'`,
    'CREATE ROLE haproxy LOGIN CONNECTION LIMIT 4',
    'CREATE DATABASE vivim OWNER vivim',
  ])
    await query(primary.port, 'postgres', sql)
  if (withReplica) await rejoin()

  const started = cleanup.move()
  return {
    password,
    servers,
    get primary() {
      return primary
    },
    get replica() {
      return replica
    },
    async promote() {
      if (primary.service.running) throw new Error('Stop the primary before promoting the replica.')
      await requireStandbys(replica, '')
      await replica.query('SELECT pg_promote()')
      ;[primary, replica] = [replica, primary]
    },
    rejoin,
    async backUp() {
      const backup = join(folder, 'backup')
      await copyPrimary(backup)
      return async (restorePoint) => {
        await appendFile(
          join(backup, 'postgresql.conf'),
          `recovery_target_name = '${restorePoint}'\nrecovery_target_action = promote\n`,
        )
        await writeFile(join(backup, 'recovery.signal'), '')
        await rm(primary.data, { recursive: true })
        await rename(backup, primary.data)
        await primary.service.start()
        await until('it has recovered', async () => (await primary.query('SELECT WHERE pg_is_in_recovery()')).length === 0)
      }
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}
