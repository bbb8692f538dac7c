import { expect, it } from 'vitest'
import { startCitus } from '../../resources/cluster/citus.ts'
import { testFolder } from '../kit/cleanup.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { requiresCitus, sharedFilesIn } from '../kit/services/postgres.ts'

it('serves an account’s public pages while the worker of another open account is stopped', async (context) => {
  requiresCitus(context)
  await using citus = await startCitus({ shards: 2, configuration: 'fsync = off' })
  const settings = { databaseUrl: citus.coordinator.primary.url, ...(await sharedFilesIn(testFolder())) }
  await using node = await socialNode({ handle: 'ada', settings })
  const bo = node.client((await node.context.host.create()).did)
  await bo.call('profile.set', { handle: 'bo' })
  const { id } = await bo.call('shares.create', { comment: 'Still here', policy: { public: true } })
  const { service } = (await citus.workerOf(1)).primary
  const statusOf = async (path: string) => (await fetch(node.url + path, { headers: { accept: 'text/html' } })).status

  await service.kill()
  for (const path of [`/.well-known/webfinger?resource=acct:bo@${node.host}`, `/acu/${id}`, '/public'])
    await expect.poll(() => statusOf(path), { message: path }).toBe(200)
  await expect.poll(() => statusOf('/@ada')).toBe(503)
  expect((await node.call('hosting.accounts', {})).items.map(({ unavailable }) => unavailable)).toEqual([true, undefined])
  await service.start()
  await expect.poll(() => node.call('notes.create', { text: 'back' })).toHaveProperty('id')
})
