/** `vivim hosting move-database`, from plain PostgreSQL to another database and back. */
import { expect, it } from 'vitest'
import { moveStore } from '../../node-core/adapters/storage-postgres/move.ts'
import { clusterSchema } from '../../node-core/app/cluster/storage.ts'
import { migrations } from '../../node-core/app/migrations.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { settled, socialNode } from '../kit/nodes/social-node.ts'
import { postgresForTests, requiresCitus, sql } from '../kit/services/postgres.ts'
import { circleOf, feedIds, follow, publish } from '../kit/social/feed.ts'
import { call, signIn } from './client.ts'

const servers = { PostgreSQL: postgresForTests({ citus: false }), Citus: postgresForTests({ citus: true }) }

function move(from: string, to: string, interruptAt?: string) {
  const stop = new AbortController()
  const onProgress = (table: string): void => void (table === interruptAt && stop.abort())
  return moveStore({ from, to, signal: stop.signal, onProgress }, migrations, clusterSchema)
}

it.for(['PostgreSQL', 'Citus'] as const)(
  'keeps tokens, sessions, links and friends in a move to %s and back',
  async (kind, context) => {
    if (kind === 'Citus') requiresCitus(context)
    const settings = await servers.PostgreSQL.clusterSettings()
    await using ada = await socialNode({ handle: 'ada', settings })
    await using bo = await socialNode({ handle: 'bo' })
    await follow(bo, ada)
    const circles = [await circleOf(ada, 'Club', [bo])]
    const { url: link } = await ada.call('shares.create', { comment: 'Before the move', policy: { public: true } })
    await ada.call('notes.create', { text: 'a note about marmots' })
    const script = await ada.call('tokens.create', { name: 'script', scopes: ['read'] })
    const browser = await signIn(ada.url, (await ada.call('links.create', {})).link)

    for (const next of [kind, 'PostgreSQL'] as const) {
      await settled(ada, bo)
      await ada.stop()
      const to = await servers[next].emptyDatabase()
      expect(await move(settings.databaseUrl, to)).toMatchObject({ accounts: 1, distributed: next === 'Citus' })
      await expect(ada.start()).rejects.toThrow(/has moved to another database/)
      settings.databaseUrl = to
      await ada.start()

      for (const { token } of [script, browser])
        expect((await call(ada.url, 'search.find', { q: 'marmots' }, token)).items).toHaveLength(1)
      expect(await (await fetch(String(link), { headers: { accept: 'text/html' } })).text()).toContain('Before the move')
      const post = await publish(ada, 'After the move', { circles })
      await expect.poll(() => feedIds(bo), longPoll).toContain(post)
      expect((await Array.fromAsync(ada.client().events('doctor.verify', {}))).at(-1)?.data).toMatchObject({ problems: 0 })
    }
    expect(ada.errors).toEqual([])
  },
)

it('changes neither database when a move is refused or interrupted', async () => {
  const settings = await servers.PostgreSQL.clusterSettings()
  const [from, to] = [settings.databaseUrl, await servers.PostgreSQL.emptyDatabase()]
  await using ada = await socialNode({ settings })
  await expect(move(from, to)).rejects.toThrow(/Stop every node/)
  await ada.stop()
  await expect(move(from, from)).rejects.toThrow(/already holds a cluster/)
  await expect(move(to, to)).rejects.toThrow(/holds no cluster/)
  await expect(move(from, to, 'chunk')).rejects.toMatchObject({ code: 'cancelled' })
  expect(await sql(to, "SELECT FROM pg_tables WHERE schemaname = 'public'")).toEqual([])

  await using machine = await newMachine()
  const moved = await machine.vivim(['hosting', 'move-database', '--from', from, '--to', to, '--json'])
  expect(moved.json()).toMatchObject({ accounts: 1 })
})

it('leaves the new database empty if the old one cannot be marked as moved', async () => {
  const settings = await servers.PostgreSQL.clusterSettings()
  const [from, to] = [settings.databaseUrl, await servers.PostgreSQL.emptyDatabase()]
  await (await socialNode({ settings })).close()
  // This makes the old database's commit fail, and no statement before it.
  await sql(from, 'CREATE TABLE twice (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)')
  await sql(
    from,
    'CREATE RULE fail AS ON DELETE TO cluster_process DO ALSO INSERT INTO twice SELECT 1 FROM generate_series(1, 2)',
  )
  await expect(move(from, to)).rejects.toThrow()
  expect(await sql(to, "SELECT FROM pg_tables WHERE schemaname = 'public'")).toEqual([])
})
