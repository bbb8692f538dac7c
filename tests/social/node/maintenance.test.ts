/** The effect of index rebuilds and sweeps on messages and received shares. */
import { Readable } from 'node:stream'
import { afterAll, expect, it, onTestFinished, vi } from 'vitest'
import { systemClock } from '../../../node-core/adapters/clock.ts'
import { profileRequest } from '../../../node-core/social/people/messages.ts'
import { keptPackages } from '../../../node-core/social/sharing/store/collections.ts'
import { zipOf } from '../../kit/exports/zip.ts'
import { type SocialNode, settled, socialNode } from '../../kit/nodes/social-node.ts'
import { feedIds, follow, publish } from '../../kit/social/feed.ts'

const all = await Promise.all([socialNode({ handle: 'ada' }), socialNode({ handle: 'bo' }), socialNode({ handle: 'cy' })])
const [ada, bo, cy] = all
afterAll(() => Promise.all(all.map((node) => node.close())))

async function restart(node: SocialNode): Promise<void> {
  await node.stop()
  await node.start()
}

it('refuses local and remote requests while the node’s social tables are being rebuilt from the event log', async () => {
  await follow(bo, ada)
  await follow(cy, bo)
  const link = `${bo.url}/s/${await publish(bo, 'Once', { link: true, maxViews: 1 })}/package`
  await (await fetch(link)).arrayBuffer()
  await bo.call('people.block', { who: cy.did })
  await settled(...all)
  await bo.context.writer.execute(
    [
      "UPDATE projection SET position = 0 WHERE name = 'records'",
      "DELETE FROM record WHERE collection IN ('people.following', 'people.blocked', 'sharing.views')",
    ].map((sql) => ({ sql, parameters: [] })),
  )
  await expect(cy.delivery.request(cy.did, bo.did, profileRequest, {})).rejects.toMatchObject({ code: 'peer-failed' })
  expect((await fetch(link)).status).toBe(503)
  await expect(bo.call('shares.list', {})).rejects.toMatchObject({ code: 'unavailable' })
  const headers = { 'content-type': 'application/activity+json' }
  expect((await fetch(`${bo.url}/inbox`, { method: 'POST', headers, body: '{}' })).status).toBe(503)
  const { id } = await ada.call('shares.create', { comment: 'Meanwhile', policy: { public: true } })
  await expect.poll(async () => JSON.stringify(await ada.call('delivery.status', {}))).toContain('peer-failed')
  await restart(bo)
  await ada.call('delivery.retry', {})
  await settled(ada)
  expect(await feedIds(bo)).toContain(id)
})

it('opens a stranger’s accepted share while the author is offline, and deletes the stored copy when the share expires', async () => {
  const message = { id: 'a', author: { role: 'user' }, content: { content_type: 'text', parts: ['Long text. '.repeat(3000)] } }
  const zip = await zipOf({
    'conversations.json': [{ id: 'c', title: 'Long', current_node: 'a', mapping: { a: { id: 'a', parent: null, message } } }],
  })
  await ada.client().upload('imports.upload', { name: 'export.zip' }, Readable.from([zip]))
  await expect.poll(async () => (await ada.call('conversations.list', {})).items).toHaveLength(1)
  const items = (await ada.call('conversations.list', {})).items.map(({ id }) => id)
  const expires = Date.now() + 120_000
  const post = await publish(ada, 'Look', { people: [cy.address], expires }, { items })
  for (const { id } of (await cy.call('requests.list', {})).items) await cy.call('requests.accept', { id })
  const kept = () => cy.context.records(cy.did).get(keptPackages, post)
  await expect.poll(kept).toBeDefined()
  await ada.stop()
  expect(JSON.stringify(await cy.call('posts.open', { post })).length).toBeGreaterThan(30_000)
  const now = vi.spyOn(systemClock, 'now').mockReturnValue(expires)
  onTestFinished(() => now.mockRestore())
  await restart(cy)
  await expect.poll(kept).toBeUndefined()
})
