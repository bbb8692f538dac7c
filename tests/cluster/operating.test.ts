/** Two processes without Redis. The first holds the operator's account, and the second a user's. */
import { afterAll, beforeEach, expect, it, vi } from 'vitest'
import { DORMANT } from '../../node-core/network/delivery/tables.ts'
import { testFolder } from '../kit/cleanup.ts'
import { hostSettings, nodeAtHome, tlsProxy } from '../kit/nodes/hosted-friends.ts'
import { type SocialNode, settled, socialNode } from '../kit/nodes/social-node.ts'
import { postgresForTests, sql } from '../kit/services/postgres.ts'
import { befriend, chatTextsOf, type Friend, shareChatAndRevoke, writeTo } from '../kit/social/both-ways.ts'

vi.setConfig({ testTimeout: 300_000, hookTimeout: 180_000 })
const postgres = postgresForTests()
let settings: Awaited<ReturnType<typeof postgres.clusterSettings>>
let one: SocialNode
let two: SocialNode
let hosted: Friend
beforeEach(async () => {
  if (one) return
  settings = { ...(await postgres.clusterSettings()), ...hostSettings }
  one = await socialNode({ settings })
  two = await socialNode({ settings })
  const { did } = await two.context.host.create()
  hosted = { did, call: two.client(did).call }
  await hosted.call('profile.set', { handle: 'hosted' })
})
afterAll(async () => void (await Promise.all([one?.close(), two?.close()])))

it('refuses to start a process that does not see the cluster’s files', async () => {
  await expect(socialNode({ store: testFolder(), settings: { ...settings, blobsDirectory: testFolder() } })).rejects.toThrow(
    /does not share the cluster’s files/,
  )
})

it('verifies the accounts that are closed or that another process holds', async () => {
  await two.context.host.close((await two.context.host.create()).did)
  await settled(one, two)
  const [stored] = await sql<{ events: number }>(settings.databaseUrl, 'SELECT count(*)::int AS events FROM event')
  const done = (await Array.fromAsync(one.client().events('doctor.verify', {}))).at(-1)?.data
  expect(done).toMatchObject({ problems: 0, events: stored?.events })
  expect(done).not.toHaveProperty('skipped')
})

it('does not advise a command that a cluster refuses', async () => {
  expect(JSON.stringify(await hosted.call('network.check', {}))).not.toContain('vivim connect')
  expect(JSON.stringify(await hosted.call('problems.list', { all: true }))).not.toContain('vivim backups')
})

it('opens a closed account to delete its expired period keys', async () => {
  const { did, id } = await two.context.host.create()
  await two.client(did).call('profile.set', { handle: 'idle' })
  await two.node.idle()
  const keys = () => sql(settings.databaseUrl, `SELECT 1 FROM period_key WHERE account = ${id}`)
  expect(await keys()).toHaveLength(7)
  const oldest =
    'UPDATE period_key SET expires = 1 WHERE account = ? AND expires = (SELECT min(expires) FROM period_key WHERE account = ?)'
  await two.context.writer.execute([{ sql: oldest, parameters: [id, id] }])
  await two.context.host.close(did)
  await expect
    .poll(async () => await sql(settings.databaseUrl, 'SELECT 1 FROM period_key WHERE expires = 1'), { timeout: 60_000 })
    .toEqual([])
})

it('lets an account share, chat and revoke with a user at home, and opens it again when that user returns', async () => {
  using proxy = await tlsProxy(one, two)
  await using home = await nodeAtHome(proxy.port)
  await befriend(hosted, home)
  await shareChatAndRevoke(hosted, home)
  await settled(two, home)

  await home.stop()
  await writeTo(hosted, home, 'While you were away')
  await expect.poll(() => sql(settings.databaseUrl, 'SELECT 1 FROM pickup_waiting')).toHaveLength(1)
  await two.node.idle()
  await two.context.writer.execute([{ sql: 'UPDATE delivery_queue SET due = ? WHERE due IS NOT NULL', parameters: [DORMANT] }])
  await two.context.host.close(hosted.did)
  await home.start()
  await expect.poll(() => chatTextsOf(home)).toContain('While you were away')
  expect([...one.errors, ...two.errors, ...home.errors]).toEqual([])
})
