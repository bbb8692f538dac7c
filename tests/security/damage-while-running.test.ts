/** Damage that appears while a node runs and has open connections. */

import { expect, it, onTestFinished } from 'vitest'
import * as Y from 'yjs'
import { systemClock } from '../../node-core/adapters/clock.ts'
import { VivimError } from '../../node-core/contract/errors.ts'
import type { NoteId } from '../../node-core/contract/ids.ts'
import { listQuery } from '../../node-core/log/damage/rows.ts'
import { forTest } from '../kit/cleanup.ts'
import { pairedWith } from '../kit/nodes/restores.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { quickWriter as startWriter } from '../kit/store/damage.ts'

const patient = { timeout: 20_000 }

async function damageRule(node: SocialNode): Promise<void> {
  const sql = "UPDATE chunk SET sealed = zeroblob(80) WHERE id IN (SELECT chunk FROM record WHERE collection = 'people.profile')"
  await node.context.writer.execute([{ sql, parameters: [] }])
  await Array.fromAsync(node.client().events('doctor.verify', {}))
}

/** The owner's editor of a note. */
async function edit(node: SocialNode, note: NoteId) {
  const [doc, closed, opened] = [new Y.Doc(), new AbortController(), Promise.withResolvers<string>()]
  onTestFinished(() => closed.abort())
  async function follow(): Promise<void> {
    for await (const { event, data } of node.client().events('notes.follow', { note }, closed.signal)) {
      if (event === 'opened') opened.resolve(data.peer)
      else if (event === 'changed') Y.applyUpdate(doc, Buffer.from(data.update, 'base64url'))
    }
  }
  follow().catch(opened.reject)
  const peer = await opened.promise
  async function type(text: string): Promise<void> {
    const change = new Y.Doc()
    change.getText('note').insert(0, text)
    const update = Buffer.from(Y.encodeStateAsUpdate(change)).toString('base64url')
    await node.call('notes.change', { note, peer, update, save: true })
  }
  return { type, text: () => doc.getText('note').toString() }
}

it.for(['listening', 'connecting'])('holds back live edits until a damaged rule is settled: %s node', async (side) => {
  const first = forTest(await socialNode({ startWriter }))
  const { id: note } = await first.call('notes.create', { text: 'start' })
  const second = forTest(await socialNode({ prepare: pairedWith(first, { name: 'laptop', kind: 'desktop' }), startWriter }))
  await second.node.idle()
  const [damaged, other] = side === 'listening' ? [first, second] : [second, first]
  const [here, there] = [await edit(damaged, note), await edit(other, note)]
  await here.type('early')
  await expect.poll(there.text, patient).toContain('early')

  // The other computer would repair a damaged chunk at once, but cannot supply a lost row.
  await damaged.context.writer.execute([listQuery(damaged.context.accountOf(damaged.did).id, { kind: 'table', name: 'token' })])
  await Array.fromAsync(damaged.client().events('doctor.verify', {}))
  await here.type('secret')
  await there.type('foreign')
  await Promise.all([damaged.node.idle(), other.node.idle()])
  expect(there.text() + here.text()).not.toMatch(/secret|foreign/)

  await damaged.call('damage.accept', { total: 1 })
  await expect.poll(there.text, patient).toContain('secret')
  await expect.poll(here.text, patient).toContain('foreign')
})

it('ends a device’s open stream when a rule is damaged', async () => {
  await using node = await socialNode({ handle: 'ada', startWriter })
  const { id: note } = await node.call('notes.create', { text: 'start' })
  const phone = {
    kind: 'session',
    account: node.did,
    session: 'phone' as never,
    device: node.did,
    capabilities: ['read'],
  } as const
  const stream = await node.node.dispatch.call('notes.follow', { note }, phone, { signal: AbortSignal.timeout(20_000) })
  await damageRule(node)
  await expect((stream as AsyncIterable<unknown>)[Symbol.asyncIterator]().next()).rejects.toMatchObject({ code: 'repair-needed' })
})

it('finds new damage soon after a check that found nothing', async () => {
  let ahead = 0
  await using node = await socialNode({
    startWriter,
    clock: { ...systemClock, monotonic: () => systemClock.monotonic() + ahead },
  })
  await node.call('notes.create', { text: 'start' })
  async function meetDamage(): Promise<number> {
    node.context.failed('reading')(new VivimError('seal-broken'))
    await node.node.idle()
    return (await node.call('damage.list', {})).total
  }
  expect(await meetDamage()).toBe(0)
  await node.context.writer.execute([
    { sql: 'UPDATE chunk SET sealed = zeroblob(80) WHERE id = (SELECT max(id) FROM chunk)', parameters: [] },
  ])
  ahead = 6000
  expect(await meetDamage()).toBeGreaterThan(0)
  expect(await node.call('assistant.call', { name: 'agent', tool: 'search', input: { query: 'start' } })).toHaveProperty(
    'damaged',
  )
})
