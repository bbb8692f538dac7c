/** Two processes on one database. Ada's account is held by the first and Bo's by the second; each is reached through the other. */
import { generateKeyPairSync, sign } from 'node:crypto'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { MessagePort } from 'node:worker_threads'
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { proofBytes } from '../../node-core/account/sign-ins/proofs.ts'
import { openFsBlobs } from '../../node-core/adapters/blobs-fs/blobs.ts'
import { systemClock, systemRandom } from '../../node-core/adapters/clock.ts'
import { joinStore } from '../../node-core/app/join.ts'
import { migrations } from '../../node-core/app/migrations.ts'
import { createImporters } from '../../node-core/app/workers/importers.ts'
import type { WriterThread } from '../../node-core/app/workers/writer.ts'
import { readEvents } from '../../node-core/contract/http/request.ts'
import { keyedHash } from '../../node-core/crypto/seal.ts'
import { expose } from '../../node-core/util/rpc.ts'
import { freePort } from '../../resources/cluster/service.ts'
import { inPieces } from '../acceptance/blobs.ts'
import { conversation, raw } from '../kit/exports/chatgpt.ts'
import { openLive } from '../kit/nodes/live.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { leaveOut } from '../kit/requires.ts'
import { onCitus, postgresForTests, sql } from '../kit/services/postgres.ts'
import { call, send, signIn, type User } from './client.ts'

vi.setConfig({ testTimeout: 120_000, hookTimeout: 180_000 })
const postgres = postgresForTests({ withReplica: !onCitus })
let settings: Awaited<ReturnType<typeof postgres.clusterSettings>> & { publicUrl: string; databaseReplicaUrl?: string }
let one: SocialNode
let two: SocialNode
let ada: User
let bo: User
const portOf = ({ url }: SocialNode): number => Number(new URL(url).port)
const addressOf = (handle: string): string => `${handle}@${one.host}`

async function newUser(holder: SocialNode, entry: SocialNode, handle?: string): Promise<User> {
  const { host } = holder.context
  const user = await signIn(entry.url, await host.link((await host.create()).did))
  if (handle) await user.call(entry.url, 'profile.set', { handle })
  return user
}
beforeEach(async () => {
  if (one) return
  const port = await freePort()
  const shared = await postgres.clusterSettings()
  const databaseReplicaUrl = shared.databaseUrl.replace(/:\d+\//, `:${(await postgres.server()).replica.port}/`)
  settings = { ...shared, ...(!onCitus && { databaseReplicaUrl }), publicUrl: `http://127.0.0.1:${port}` }
  // The first node of a process loads its modules, which blocks the other's connections until they time out.
  await (await socialNode()).close()
  // Both start at once on an empty store.
  ;[one, two] = await Promise.all([socialNode({ settings: { ...settings, port } }), socialNode({ settings })])
  ada = await newUser(one, two, 'ada')
  bo = await newUser(two, one, 'bo')
})
afterAll(async () => void (await Promise.all([one?.close(), two?.close()])))

it('opens each account in exactly one of two processes that share the same node identity', () => {
  expect(two.context.host.first).toBe(one.context.host.first)
  expect(two.context.instance.did).toBe(one.context.instance.did)
  expect([ada, bo].map(({ did }) => [one, two].map(({ node }) => node.accounts.includes(did)))).toEqual([
    [true, false],
    [false, true],
  ])
})

it('forwards uploads, event streams, WebSockets and API token requests to the process that serves the account', async () => {
  const headers = { authorization: `Bearer ${ada.token}` }
  const stream = await fetch(`${two.url}/api/v1/events/stream`, { headers })
  const live = await openLive(portOf(two), { token: ada.token, by: 'subprotocol' })
  const body = JSON.stringify([conversation([raw('a', { content_type: 'text', parts: ['forwarded marmot'] })])])
  expect((await fetch(`${two.url}/api/v1/imports?name=conversations.json`, { method: 'POST', headers, body })).status).toBe(200)
  let changes = 0
  if (stream.body) for await (const _ of readEvents(stream.body)) if (++changes === 2) break
  expect(changes).toBe(2)

  const { token } = await ada.call(two.url, 'tokens.create', { name: 'script', scopes: ['read'] })
  await expect.poll(async () => (await call(two.url, 'search.find', { q: 'marmot' }, token)).total, longPoll).toBe(1)
  live.send('no-such-channel', {}, 1)
  expect(await live.next()).toMatchObject({ type: 'error', id: 1, payload: { code: 'not-found' } })
  live.socket.close()
  expect((await bo.call(one.url, 'search.find', { q: 'marmot' })).total).toBe(0)
  expect(two.node.accounts).not.toContain(ada.did)
})

it('delivers posts between accounts on different processes, and serves their public pages from either process', async () => {
  await bo.call(one.url, 'people.follow', { who: addressOf('ada') })
  await expect.poll(async () => (await ada.call(two.url, 'profile.get', {})).profile?.followers, longPoll).toBe(1)
  const { id } = await ada.call(two.url, 'shares.create', { comment: 'Across processes', policy: { public: true } })
  await expect.poll(async () => (await bo.call(one.url, 'feed.list', {})).items.map((item) => item.id), longPoll).toContain(id)

  const secret = await ada.call(two.url, 'shares.create', { comment: 'By link', policy: { link: true } })
  for (const path of [`/@ada/${id}`, `/actor/${ada.did}/outbox`, `/acu/${id}`, `/s/${secret.id}/package`, '/@bo'])
    for (const { url } of [one, two]) expect((await fetch(url + path)).status, url + path).toBe(200)
})

it('pairs and syncs a laptop through a process other than the one serving the account', async () => {
  const { pairing, link } = await ada.call(two.url, 'pairings.create', {})
  const user = {
    clock: systemClock,
    random: systemRandom,
    device: { name: 'laptop', kind: 'desktop' as const },
    wait: () => setTimeout(20),
    agree: async () => false,
    onProgress() {},
    onFingerprint: (fingerprint: string) => void ada.call(two.url, 'pairings.confirm', { pairing, fingerprint }),
  }
  await using laptop = await socialNode({
    prepare: (data, keychain) =>
      joinStore(data, { url: two.url + link, code: undefined }, { ...user, keychain, migrations }, new AbortController().signal),
  })
  await laptop.call('notes.create', { text: 'a synced otter' })
  await expect.poll(async () => (await ada.call(two.url, 'search.find', { q: 'otter' })).total, longPoll).toBe(1)
  expect(two.node.accounts).not.toContain(ada.did)
})

it('renews a browser’s session through one cluster process with a challenge that another process issued', async () => {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const secret = (await ada.call(two.url, 'links.create', {})).link.replace(/^.*=/, '')
  const { x = '', y = '' } = publicKey.export({ format: 'jwk' })
  const { session } = await call(two.url, 'auth.link', { secret, publicKey: { kty: 'EC', crv: 'P-256', x, y } })
  const { challenge, audience } = await call(two.url, 'auth.renew-challenge', { session })
  const signature = sign('sha256', proofBytes(challenge, audience, session), { key: privateKey, dsaEncoding: 'ieee-p1363' })
  const renewed = await call(one.url, 'auth.renew', { session, challenge, signature: signature.toString('base64url') })
  await call(two.url, 'auth.end', {}, renewed.accessToken)
  for (const { url } of [one, two]) expect((await send(url, 'notes.list', {}, renewed.accessToken)).status).toBe(401)
})

it('refuses a user name while an account on another process has it, and allows the name once that account is renamed', async () => {
  const cy = await newUser(two, one, 'cy')
  await expect(cy.call(one.url, 'profile.set', { handle: 'Ada' })).rejects.toMatchObject({ code: 'already-there' })
  await cy.call(one.url, 'profile.set', { handle: 'cyan' })
  await newUser(one, two, 'cy')
})

it('takes down a post by its id, whichever process holds its author', async () => {
  const operator = await signIn(one.url, (await two.node.signInUrl('')) ?? '')
  for (const user of [ada, bo]) {
    const { id } = await user.call(one.url, 'shares.create', { comment: 'Spam', policy: { public: true } })
    await expect.poll(() => operator.call(two.url, 'reports.take-down', { post: id })).toEqual({ id })
    expect(await user.call(one.url, 'shares.get', { share: id })).toMatchObject({ policy: { public: false } })
  }
})

it('shows abuse reports to the operator only, whichever process serves the reporter’s account', async () => {
  await ada.call(one.url, 'reports.create', { who: bo.did })
  await bo.call(two.url, 'reports.create', { who: ada.did })
  const operator = await signIn(one.url, (await two.node.signInUrl('')) ?? '')
  expect((await operator.call(two.url, 'reports.list', {})).items).toHaveLength(2)
  for (const user of [ada, bo]) expect((await user.call(one.url, 'reports.list', {})).items).toEqual([])
  await expect(call(one.url, 'accounts.list', {}, bo.token)).rejects.toMatchObject({ code: 'forbidden' })
})

it('reads public pages from the database replica, unless the replica is lagging', async (context) => {
  if (onCitus) leaveOut(context, 'a cluster on Citus reads from no replica')
  const { replica } = await postgres.server()
  const reads = async () => (await one.context.metrics.getSingleMetric('vivim_replica_reads_total')?.get())?.values[0]?.value ?? 0
  const { id } = await ada.call(one.url, 'shares.create', { comment: 'Soon revoked', policy: { public: true } })
  const status = async () => (await fetch(`${one.url}/actor/${ada.did}/posts/${id}`)).status
  const before = await reads()
  await expect.poll(async () => (await status()) === 200 && (await reads()) > before, longPoll).toBe(true)

  await replica.query('SELECT pg_wal_replay_pause()')
  await expect.poll(() => replica.query('SELECT pg_get_wal_replay_pause_state() AS s'), longPoll).toEqual([{ s: 'paused' }])
  await ada.call(one.url, 'shares.revoke', { share: id })
  expect(await status()).toBe(404)
  await replica.query('SELECT pg_wal_replay_resume()')
})

it('rejects a forwarded request when the sender does not have the cluster’s master key', async () => {
  const [{ address = '' } = {}] = await sql<{ address: string }>(settings.databaseUrl, 'SELECT address FROM cluster_process')
  const headers = { 'vivim-forwarding': JSON.stringify({ local: true, hops: 0 }) }
  const stranger = new Promise((resolve, reject) => {
    const psk = { ciphers: 'ECDHE-PSK-CHACHA20-POLY1305', pskCallback: () => ({ psk: Buffer.alloc(32), identity: 'vivim' }) }
    request(`https://${address}/api/v1/accounts`, { ...psk, headers, checkServerIdentity: () => undefined }, resolve)
      .on('error', reject)
      .end()
  })
  await expect(stranger).rejects.toThrow(/bad record mac|decrypt|ECONNRESET|socket/i)
  expect((await fetch(`${one.url}/api/v1/accounts`, { headers })).status).toBe(401)
})

it('does not delete a file when another process takes over its account just before the deletion', async () => {
  const account = await one.context.host.create()
  const { id } = await one.context.blobs.put(account.did, inPieces(Uint8Array.of(1)))
  const paused = await openFsBlobs({
    directory: settings.blobsDirectory,
    keys: () => ({ seal: account.blobs, name: keyedHash(account.names) }),
    random: systemRandom,
    async lease() {
      await one.context.host.close(account.did)
      await two.context.host.open(account.did)
      return 1000
    },
  })
  await expect(paused.delete(account.did, id)).rejects.toMatchObject({ code: 'unavailable' })
  expect(await two.context.blobs.size(account.did, id)).toBe(1)
  await two.context.blobs.delete(account.did, id)
  expect(await two.context.blobs.size(account.did, id)).toBeUndefined()
})

it('does not delete an over-quota file during an import when the importing process no longer owns the account', async () => {
  const account = await one.context.host.create()
  await sql(settings.databaseUrl, 'UPDATE account SET quota = 100 WHERE id = $1', [account.id])
  await using folder = await mkdtempDisposable(join(tmpdir(), 'vivim-export-'))
  const parts = [{ content_type: 'image_asset_pointer', asset_pointer: 'sediment://file_01' }]
  const conversations = [conversation([raw('a', { content_type: 'multimodal_text', parts })])]
  await writeFile(join(folder.path, 'conversations.json'), JSON.stringify(conversations))
  await writeFile(join(folder.path, 'file_01-picture.png'), Buffer.alloc(100))

  const shared = { url: settings.databaseUrl, holder: 'former', leaseMs: 1000, blobs: settings.blobsDirectory }
  const writer = { connect: async (port: MessagePort) => expose(port, { write: async () => {} }) } as WriterThread
  const run = { account, import: systemRandom(16), input: { paths: [folder.path] }, onFormat() {}, onProgress() {} }
  const { done } = createImporters({ dataDirectory: folder.path, shared, version: '1' }, writer).start(account, run)
  await expect(done).rejects.toMatchObject({ code: 'unavailable' })
  expect(await one.context.blobs.used(account.did)).toBeGreaterThan(100)
})

it('returns current search results when a process reopens an idle account that another process changed meanwhile', async () => {
  await using three = await socialNode({ settings: { ...settings, leaseSeconds: 10, idleSeconds: 1 } })
  expect(three.node.accounts).toEqual([])
  const di = await newUser(three, three)
  const found = async ({ url }: SocialNode) => (await di.call(url, 'search.find', { q: 'marmot' })).total
  await di.call(three.url, 'notes.create', { text: 'first marmot' })
  expect(await found(three)).toBe(1)
  const lease = 'SELECT 1 FROM account_lease JOIN account USING (id) WHERE did = $1'
  await expect.poll(() => sql(settings.databaseUrl, lease, [di.did]), longPoll).toEqual([])
  expect(three.node.accounts).not.toContain(di.did)

  await di.call(one.url, 'notes.create', { text: 'second marmot' })
  expect(one.node.accounts).toContain(di.did)
  await one.context.host.close(di.did)
  await di.call(three.url, 'notes.create', { text: 'third marmot' })
  expect(await found(three)).toBe(3)

  // The UI's files are not rate limited, so they must not be a way to open accounts.
  await three.context.host.close(di.did)
  await fetch(`${three.url}/?did=${di.did}`)
  expect(three.node.accounts).not.toContain(di.did)

  await three.context.host.remove(di.did)
  expect((await send(one.url, 'notes.list', {}, di.token)).status).toBe(401)
  expect([...one.errors, ...two.errors, ...three.errors]).toEqual([])
})
