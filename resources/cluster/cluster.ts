/** A whole cluster on loopback: PostgreSQL with a synchronous replica, Redis, HAProxy and the nodes. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type LoadBalancer, startProxy } from './haproxy.ts'
import { type Postgres, postgresPrograms, startPostgres } from './postgres.ts'
import { type Redis, startRedis } from './redis.ts'
import { answersOk, createService, freePort, inheritedEnvironment, type Service } from './service.ts'

export const clusterPrograms = [...postgresPrograms, 'redis-server', 'haproxy'] as const

export interface ClusterNode {
  readonly service: Service
  /** Reaches this node without the proxy. */
  readonly url: string
  readonly dataDirectory: string
  /** Runs a `vivim` command against this node and returns its JSON output. */
  vivim<Output>(...args: string[]): Promise<Output>
}

export interface Cluster extends AsyncDisposable {
  /** The proxy's address, which is the cluster's public URL. */
  readonly url: string
  /** Holds the logs, the master key and the nodes' data directories. */
  readonly folder: string
  /** Leads through the proxy to the current primary. */
  readonly databaseUrl: string
  readonly masterKeyFile: string
  readonly postgres: Postgres
  readonly redis: Redis
  readonly proxy: LoadBalancer
  readonly nodes: readonly ClusterNode[]
  /** Kills the primary if it is running, promotes the replica and waits until the proxy uses it. */
  failOver(): Promise<void>
}

export interface ClusterOptions {
  /** From 0 to 3. The default is 3. */
  readonly nodes?: number
  /** The proxy's port. The default is a free one. */
  readonly port?: number
  /** A running database to use, such as a Citus coordinator. */
  readonly postgres?: Postgres | undefined
  /** Added to each `vivim serve`. */
  readonly serveArguments?: readonly string[]
  /** Added to each node's environment. */
  readonly env?: Readonly<Record<string, string>>
}

const vivimScript = join(import.meta.dirname, '../../out/node/vivim.js')

export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  await using cleanup = new AsyncDisposableStack()
  const folder = await mkdtemp(join(tmpdir(), 'vivim-cluster-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const masterKeyFile = join(folder, 'master-key')
  await writeFile(masterKeyFile, `${randomBytes(32).toString('base64')}\n`, { mode: 0o600 })

  const postgres = options.postgres ?? cleanup.use(await startPostgres())
  const redis = cleanup.use(await startRedis())
  const nodePorts = await Promise.all(Array.from({ length: options.nodes ?? 3 }, freePort))
  const postgresPorts = postgres.servers.map(({ port }) => port)
  const proxy = await startProxy({ folder, port: options.port ?? (await freePort()), nodePorts, postgresPorts })
  cleanup.defer(() => proxy.service.kill())
  await proxy.healthy('primary', 1)

  const nodes = nodePorts.map((port, index): ClusterNode => {
    const url = `http://127.0.0.1:${port}`
    const dataDirectory = join(folder, `node-${index + 1}`)
    // The password goes in a variable, because other users can read a command line.
    const env = { HOME: folder, VIVIM_BLOBS_DIRECTORY: join(folder, 'blobs'), PGPASSWORD: postgres.password, ...options.env }
    const service = createService({
      program: process.execPath,
      args: [
        ...[vivimScript, 'serve', '--no-link', '--data', dataDirectory, '--port', String(port)],
        ...['--public-url', proxy.url, '--trusted-proxy', '127.0.0.1'],
        ...['--database-url', `postgresql://vivim@127.0.0.1:${proxy.primaryPort}/vivim`],
        ...['--redis-url', redis.url, '--master-key-file', masterKeyFile],
        ...(options.serveArguments ?? []),
      ],
      cwd: folder,
      logFile: `${dataDirectory}.log`,
      env,
      ready: () => answersOk(`${url}/readyz`),
    })
    cleanup.defer(() => service.kill())
    async function vivim<Output>(...args: string[]): Promise<Output> {
      const command = [vivimScript, ...args, '--data', dataDirectory, '--json']
      const { stdout } = await promisify(execFile)(process.execPath, command, { env: { ...inheritedEnvironment(), ...env } })
      return JSON.parse(stdout)
    }
    return { service, url, dataDirectory, vivim }
  })
  // The first node creates the schema.
  await nodes[0]?.service.start()
  await Promise.all(nodes.map(({ service }) => service.start()))
  await proxy.healthy('nodes', nodes.length)

  const started = cleanup.move()
  return {
    url: proxy.url,
    folder,
    masterKeyFile,
    postgres,
    redis,
    proxy,
    nodes,
    databaseUrl: `postgresql://vivim:${postgres.password}@127.0.0.1:${proxy.primaryPort}/vivim`,
    async failOver() {
      await postgres.primary.service.kill()
      await proxy.healthy('primary', 0)
      await postgres.promote()
      await proxy.healthy('primary', 1)
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  }
}
