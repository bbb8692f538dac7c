/** A cluster that the current release has filled, opened by this version. */
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { snapshot, socialSnapshot } from '../compat/snapshot.ts'
import { testFolder } from '../kit/cleanup.ts'
import { conversation, raw } from '../kit/exports/chatgpt.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { releasedMachine } from '../kit/nodes/released-node.ts'
import { requires } from '../kit/requires.ts'
import { postgresForTests, sharedFilesIn, sql } from '../kit/services/postgres.ts'

const postgres = postgresForTests()
const said = (id: string, text: string, role = 'assistant') =>
  raw(id, { content_type: 'text', parts: [text] }, { author: { role, name: null, metadata: {} } })

async function importChat(machine: Machine, answer: string): Promise<void> {
  const file = join(machine.folder, 'conversations.json')
  const messages = [said('question', 'When is high tide?', 'user'), said(answer, `At ${answer}.`)]
  await writeFile(file, JSON.stringify([conversation(messages, { title: 'Tides' })]))
  await machine.done(['import', file])
}

it('keeps the library, the search index and the shares of a released cluster', { timeout: 300_000 }, async (context) => {
  await requires(context, 'release')
  const databaseUrl = await postgres.emptyDatabase()
  const settings = { databaseUrl, ...(await sharedFilesIn(testFolder())) }
  await using released = await userOn(await releasedMachine(), 'ada', [], settings)
  // Two imports that branch make the upgrade merge the conversation again.
  for (const answer of ['noon', 'midnight']) await importChat(released.machine, answer)
  const items = (await released.call('conversations.list', {})).items.map(({ id }) => id)
  await released.call('circles.create', { name: 'Friends' })
  const { id: share } = await released.call('shares.create', { items, policy: { public: true } })
  const before = { library: await snapshot(released.machine), social: await socialSnapshot(released) }
  expect(before.library).toMatchObject({ conversations: { Tides: { texts: expect.arrayContaining(['At midnight.']) } } })
  await released.stop()

  await using upgraded = await userOn(await newMachine(), 'ada', [], settings)
  expect(upgraded.did).toBe(released.did)
  expect(await snapshot(upgraded.machine)).toEqual(before.library)
  expect(await socialSnapshot(upgraded)).toMatchObject(before.social)
  expect(JSON.stringify(await upgraded.call('posts.open', { post: share }))).toContain('At midnight.')
  await expect.poll(async () => (await upgraded.machine.done(['search', 'noon'])).stdout).toContain('Tides')
  await expect.poll(() => sql(databaseUrl, 'SELECT 1 FROM period_key')).not.toEqual([])
  await upgraded.machine.done(['doctor', '--verify'])
})
