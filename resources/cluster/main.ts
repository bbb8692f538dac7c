/** `npm run cluster`: a throwaway cluster on loopback. Its data is deleted on exit. */
import { findProgram } from '../../tests/kit/programs.ts'
import { clusterPrograms, startCluster } from './cluster.ts'

const say = (text: string): void => void process.stdout.write(`${text}\n`)

async function main(): Promise<number> {
  const missing = clusterPrograms.filter((program) => !findProgram(program))
  if (missing.length > 0) {
    process.stderr.write(`The cluster needs these programs, which are not installed: ${missing.join(', ')}.
  Debian, Ubuntu: sudo apt-get install postgresql redis-server haproxy
  macOS:          brew install postgresql@17 redis haproxy, then add PostgreSQL's bin folder to PATH
`)
    return 1
  }
  const stopped = new Promise((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, resolve)
  })
  say('Starting PostgreSQL with a replica, Redis, HAProxy and three nodes…')
  // The public URL is plain HTTP on loopback, and accounts reach each other through it.
  await using cluster = await startCluster({ serveArguments: ['--allow-loopback-peers'] })
  const { postgres, redis, proxy, nodes } = cluster
  const parts = [
    ['HAProxy', proxy.url, proxy.service],
    ...nodes.map(({ url, service }, index) => [`Node ${index + 1}`, url, service] as const),
    ['Primary', `127.0.0.1:${postgres.primary.port}`, postgres.primary.service],
    ['Replica', `127.0.0.1:${postgres.replica.port}`, postgres.replica.service],
    ['Redis', redis.url, redis.service],
  ] as const
  say('')
  for (const [name, address, { pid }] of parts) say(`  ${name.padEnd(8)} ${address.padEnd(24)} process ${pid}`)
  const [first] = nodes
  if (first) {
    const { link } = await first.vivim<{ link: string }>('link')
    const invite = await first.vivim<{ link: string }>('hosting', 'invite', '--uses', '100')
    say(`\n  Sign in as the operator: ${cluster.url}/${new URL(link, cluster.url).hash}`)
    say(`  Sign up as a user:       ${invite.link}`)
    say(`  From another terminal:   npm run vivim -- hosting accounts --data "${first.dataDirectory}"`)
  }
  say(`\nLogs are in ${cluster.folder}. Ctrl-C stops the cluster and deletes its data.`)
  await stopped
  return 0
}

process.exitCode = await main()
