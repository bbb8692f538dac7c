/** Hosting and moving accounts on three nodes behind HAProxy, with Redis, and with files in S3. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeEach, expect, it } from 'vitest'
import { openBucket } from '../../node-core/adapters/blobs-s3/bucket.ts'
import type { OutputOf } from '../../node-core/bin/client/client.ts'
import { type Cluster, clusterPrograms, startCluster } from '../../resources/cluster/cluster.ts'
import { moveThereAndBack } from '../kit/nodes/account-move.ts'
import { httpCaller, redeem, signInWithPhrase, signUp } from '../kit/nodes/hosting.ts'
import { requiresPrograms } from '../kit/requires.ts'
import { startSeaweedFs } from '../kit/services/seaweedfs.ts'

const RATE_LIMIT = 200
const cleanup = new AsyncDisposableStack()
let cluster: Cluster
let s3: Awaited<ReturnType<typeof startSeaweedFs>>
beforeEach(async (context) => {
  requiresPrograms(context, ...clusterPrograms, 'weed')
  if (cluster) return
  s3 = cleanup.use(await startSeaweedFs())
  const folder = await mkdtemp(join(tmpdir(), 'vivim-hosting-'))
  cleanup.defer(() => rm(folder, { recursive: true, force: true }))
  const credentials = join(folder, 's3-credentials')
  await writeFile(credentials, `${s3.bucket.accessKeyId}:${s3.bucket.secretAccessKey}\n`)
  const env = { VIVIM_S3_URL: s3.bucket.url, VIVIM_S3_CREDENTIALS_FILE: credentials, VIVIM_RATE_LIMIT: String(RATE_LIMIT) }
  cluster = cleanup.use(await startCluster({ env }))
}, 300_000)
afterAll(() => cleanup.disposeAsync())

function nodeAt(index: number) {
  const node = cluster.nodes[index]
  if (!node) throw new Error(`There is no node ${index}.`)
  return node
}
const newCode = async (): Promise<string> => (await nodeAt(0).vivim<OutputOf<'hosting.create-invite'>>('hosting', 'invite')).code
async function storedObjects(): Promise<number> {
  let count = 0
  for await (const { key } of openBucket(s3.bucket).list('')) if (key.includes('/')) count++
  return count
}

it('rejects a suspended account’s requests on every cluster node, even when Redis is down during the suspension', {
  timeout: 120_000,
}, async () => {
  const user = await signUp(nodeAt(1).url, await newCode())
  await signInWithPhrase(nodeAt(2).url, user.phrase)
  await expect(user.call('domains.list', {})).rejects.toMatchObject({ code: 'forbidden' })
  const { token } = await user.call('tokens.create', { name: 'script' })
  const script = httpCaller(cluster.url, token)
  const stream = await script.send('events.stream', {})
  const operator = await redeem(cluster.url, (await nodeAt(0).vivim<{ link: string }>('link')).link)

  await cluster.redis.service.kill()
  await operator.call('hosting.edit', { did: user.did, suspended: true })
  for (const { url } of cluster.nodes) {
    await expect(httpCaller(url, token).call('account.get', {})).rejects.toMatchObject({ code: 'account-suspended' })
    await expect(httpCaller(url, user.accessToken).call('account.get', {})).rejects.toThrow(/suspended|session has ended/)
  }
  await stream.text()
  await cluster.redis.service.start()

  await nodeAt(2).vivim('hosting', 'reinstate', user.did)
  expect(await script.call('account.get', {})).toMatchObject({ quota: 1_000_000_000 })
  await nodeAt(2).vivim('hosting', 'delete', user.did, '--yes')
  await expect(script.call('account.get', {})).rejects.toThrow()
  await expect.poll(async () => (await operator.call('hosting.accounts', {})).items, { timeout: 30_000 }).toHaveLength(1)
})

it('stores an account’s files in S3 when the account moves into the cluster, and deletes the files when it moves out', {
  timeout: 300_000,
}, async () => {
  await moveThereAndBack(cluster.url, await newCode(), async () => expect(await storedObjects()).toBeGreaterThan(0))
  await expect.poll(storedObjects, { timeout: 30_000 }).toBe(0)
})

it('applies one rate limit to a client whose requests are spread over three nodes', async () => {
  const headers = { 'x-forwarded-for': '192.0.2.7' }
  let allowed = 0
  for (let sent = 0; sent < RATE_LIMIT + 30; sent++) {
    const response = await fetch(`${nodeAt(sent % 3).url}/api/v1/hosting`, { headers })
    await response.text()
    if (response.ok) allowed++
  }
  expect(allowed).toBe(RATE_LIMIT)
})
