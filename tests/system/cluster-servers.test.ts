/** The servers under the local cluster, with the shipped HAProxy configuration. */
import pg from 'pg'
import { expect, it } from 'vitest'
import { clusterPrograms, startCluster } from '../../resources/cluster/cluster.ts'
import { requiresPrograms } from '../kit/requires.ts'

async function query(connectionString: string, sql: string): Promise<unknown[]> {
  const client = new pg.Client({ connectionString })
  await client.connect()
  try {
    return (await client.query(sql)).rows
  } finally {
    await client.end()
  }
}

it('routes PostgreSQL writes through HAProxy to the current primary, both before and after a failover', {
  timeout: 240_000,
}, async (context) => {
  requiresPrograms(context, ...clusterPrograms)
  await using cluster = await startCluster({ nodes: 0 })
  const { databaseUrl, proxy, postgres } = cluster
  const replicaUrl = databaseUrl.replace(`:${proxy.primaryPort}/`, `:${proxy.replicaPort}/`)
  const onReplica = () => query(replicaUrl, 'SELECT pg_is_in_recovery() AS replica')

  await query(databaseUrl, 'CREATE TABLE kept AS SELECT 1 AS n')
  await proxy.healthy('replicas', 1)
  expect(await onReplica()).toEqual([{ replica: true }])

  await cluster.failOver()
  await query(databaseUrl, 'INSERT INTO kept VALUES (2)')
  expect(await query(databaseUrl, 'SELECT n FROM kept ORDER BY n')).toEqual([{ n: 1 }, { n: 2 }])
  await proxy.healthy('replicas', 0)
  expect(await onReplica()).toEqual([{ replica: false }])

  await postgres.rejoin()
  expect(await postgres.replica.query('SELECT n FROM kept ORDER BY n')).toEqual([{ n: 1 }, { n: 2 }])

  const withoutNodes = await fetch(`${cluster.url}/readyz`)
  expect([withoutNodes.status, withoutNodes.headers.get('retry-after')]).toEqual([503, '1'])
  expect(await withoutNodes.json()).toMatchObject({ code: 'unavailable' })
})
