/** Assistants' memories that belong to no project are closed to assistants and tokens until the user opens them. */
import { expect, it } from 'vitest'
import { recordReader } from '../../node-core/base/records/index.ts'
import { type ConversationId, toBase32 } from '../../node-core/contract/ids.ts'
import { conversationIdFor } from '../../node-core/library/conversations/index.ts'
import { createIntake } from '../../node-core/library/imports/intake/intake.ts'
import { conversationChoices } from '../../node-core/library/projects/records.ts'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { claudeMemories, writeClaudeExport } from '../kit/exports/memories.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { answerOf } from '../kit/nodes/token-calls.ts'
import { uploaderOn } from '../kit/nodes/uploads.ts'
import { testStore } from '../kit/store/store.ts'

async function withClaudeExport() {
  const home = testFolder()
  const node = forTest(await socialNode({ home }))
  const again = async (): Promise<void> => {
    await node.call('imports.open', { paths: [writeClaudeExport(home)] })
    await node.node.idle()
  }
  await again()
  const id = toBase32(conversationIdFor(node.did, 'claude', 'memories:a1')) as ConversationId
  return { node, id, again, records: node.context.records(node.did) }
}

/** Whether an assistant and a token each find the word. */
async function finds(node: SocialNode, word: string): Promise<boolean[]> {
  const byAssistant = await node.call('assistant.call', { name: 'test', tool: 'search', input: { query: word } })
  const byToken = await answerOf(node, 'search.find', { q: word })
  return [JSON.stringify(byAssistant).includes(word), byToken.text.includes(word)]
}

it('keeps Claude’s memories private until the user opens them', async () => {
  const { node, id, again } = await withClaudeExport()
  expect(await finds(node, 'pomologist')).toEqual([true, true])
  expect(await finds(node, 'quince')).toEqual([false, false])
  const open = { conversations: [id], private: false }
  await expect(node.call('projects.set-private', open)).rejects.toMatchObject({ code: 'lifts-private' })
  expect(await node.call('projects.set-private', { ...open, lift: true })).toMatchObject({ lifted: 1 })
  await again()
  expect(await finds(node, 'quince')).toEqual([true, true])
})

it('stores the Private record before the memory, for a computer with an earlier release', async () => {
  await using store = await testStore()
  const parts = store.intakeParts(store.random(16))
  const intake = createIntake(parts)
  await intake.add({ source: 'claude', key: 'memories', messages: [], extra: { kind: 'memory' } })
  const records = recordReader({ reader: parts.reader, account: parts.account.id, keys: () => parts.keys })
  const id = toBase32(conversationIdFor(parts.account.did, 'claude', 'memories'))
  expect(await records.get(conversationChoices, id)).toEqual({ private: true })
  expect(await intake.find('claude', 'memories')).toBeUndefined()
})

it('closes a memory that an earlier release imported without a record', async () => {
  const { node, id, records } = await withClaudeExport()
  await records.update((batch) => batch.delete(conversationChoices, id))
  expect(await finds(node, 'quince')).toEqual([false, false])
  await node.node.idle()
  expect(await records.get(conversationChoices, id)).toEqual({ private: true })
})

it('closes Claude’s opened memories while they hold the memory of a private project', async () => {
  const { node, id } = await withClaudeExport()
  await node.call('projects.set-private', { conversations: [id], private: false, lift: true })
  expect(await finds(node, 'lease')).toEqual([true, true])
  const [project] = (await node.call('projects.list', {})).items
  await node.call('projects.update', { project: project?.id ?? '', rule: 'private' })
  expect(await finds(node, 'lease')).toEqual([false, false])
})

it('takes no memory from an upload token', async () => {
  const node = forTest(await socialNode({ home: testFolder() }))
  const answer = await (await uploaderOn(node)).send(JSON.stringify(claudeMemories), { name: 'memories.json' })
  expect(answer.status).toBeLessThan(300)
  await node.node.idle()
  expect((await node.call('search.find', { q: 'quince' })).items).toEqual([])
})
