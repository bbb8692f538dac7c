/** HAProxy with the configuration in `resources/deploy`, on loopback. */
import { join } from 'node:path'
import { createService, freePort, programPath, type Service, until } from './service.ts'

export interface LoadBalancer {
  readonly service: Service
  readonly url: string
  /** Leads to the current PostgreSQL primary. */
  readonly primaryPort: number
  /** Leads to a replica, or to the primary while there is none. */
  readonly replicaPort: number
  /** Waits until exactly `count` servers of a backend pass their health checks. */
  healthy(backend: 'nodes' | 'primary' | 'replicas', count: number): Promise<void>
}

export interface ProxyOptions {
  readonly folder: string
  readonly port: number
  /** Up to three. */
  readonly nodePorts: readonly number[]
  readonly postgresPorts: readonly number[]
  /** Patroni's API beside each PostgreSQL server. Without it, the proxy asks PostgreSQL for its role. */
  readonly patroniPorts?: readonly number[]
}

export async function startProxy({
  folder,
  port,
  nodePorts,
  postgresPorts,
  patroniPorts = [],
}: ProxyOptions): Promise<LoadBalancer> {
  const [primaryPort, replicaPort, statsPort] = [await freePort(), await freePort(), await freePort()]
  const loopback = (one: number): string => `127.0.0.1:${one}`
  const numbered = (name: string, values: readonly string[]) =>
    Object.fromEntries(values.map((value, index) => [`${name}_${index + 1}`, value]))
  const stats = async (): Promise<string[][]> => {
    const response = await fetch(`http://${loopback(statsPort)}/stats;csv`, { signal: AbortSignal.timeout(5000) })
    return (await response.text()).split('\n').map((line) => line.split(','))
  }
  const service = createService({
    program: programPath('haproxy'),
    args: ['-db', '-f', join(import.meta.dirname, '../deploy/haproxy.cfg')],
    cwd: folder,
    logFile: join(folder, 'haproxy.log'),
    env: {
      HTTP_BIND: loopback(port),
      PRIMARY_BIND: loopback(primaryPort),
      REPLICA_BIND: loopback(replicaPort),
      STATS_BIND: loopback(statsPort),
      ...numbered('NODE', nodePorts.map(loopback)),
      ...numbered('POSTGRES', postgresPorts.map(loopback)),
      ...numbered('PATRONI_PORT', patroniPorts.map(String)),
    },
    ready: async () => (await stats()).length > 1,
  })
  await service.start()
  return {
    service,
    url: `http://${loopback(port)}`,
    primaryPort,
    replicaPort,
    healthy: (backend, count) =>
      until(`${count} servers of ${backend} are healthy`, async () => {
        const [header = [], ...rows] = await stats()
        const [status, check] = [header.indexOf('status'), header.indexOf('check_status')]
        // A server counts as up until its first check, so the result of that check must be there too.
        const up = rows.filter((row) => row[0] === backend && row[status]?.startsWith('UP') && row[check]?.endsWith('OK'))
        const unchecked = rows.some((row) => row[0] === backend && row[check]?.endsWith('INI'))
        return !unchecked && up.length === count
      }),
  }
}
