/** The manual's backup of a cluster on Citus: base backups, archived WAL and a common restore point. */
import { expect, it } from 'vitest'
import { startCitus } from '../../resources/cluster/citus.ts'
import { testFolder } from '../kit/cleanup.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requiresCitus, sharedFilesIn } from '../kit/services/postgres.ts'

it('restores the accounts of every worker as they were at the restore point', async (context) => {
  requiresCitus(context)
  const configuration = "fsync = off\narchive_mode = on\narchive_command = 'cp %p ../%f'\nrestore_command = 'cp ../%f %p'"
  await using citus = await startCitus({ shards: 2, configuration })
  const { primary } = citus.coordinator
  const servers = [citus.coordinator, ...citus.workers]
  const restores = await Promise.all(servers.map((server) => server.backUp()))
  await using node = await socialNode({ settings: { databaseUrl: primary.url, ...(await sharedFilesIn(testFolder())) } })
  const accounts = [node.did, (await node.context.host.create()).did]
  const write = (text: string) => Promise.all(accounts.map((did) => node.client(did).call('notes.create', { text })))
  await write('before')
  await primary.query("SELECT citus_create_restore_point('monday')")
  await write('lost')
  await primary.query("SELECT run_command_on_all_nodes('SELECT pg_switch_wal()')")
  await node.stop()

  await Promise.all(servers.map((server) => server.primary.service.stop()))
  await Promise.all(restores.map((restore) => restore('monday')))
  // The restored coordinator lists the stopped process until its lease has expired.
  await expect.poll(() => primary.query('SELECT FROM cluster_process WHERE expires > now()')).toEqual([])
  await node.start()
  await write('after')
  for (const did of accounts)
    expect((await node.client(did).call('notes.list', {})).items.map(({ text }) => text)).toEqual(['after', 'before'])
  expect((await Array.fromAsync(node.client().events('doctor.verify', {}))).at(-1)?.data).toMatchObject({ problems: 0 })
})
