/** 0.8.0 moved a chat's documents to a branch when a later export had no tool records. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { newMachine } from '../../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../../kit/nodes/released-node.ts'
import { requires } from '../../kit/requires.ts'

const message = (role: string, text: string, recipient = 'all') => ({
  author: { role },
  recipient,
  content: { content_type: 'text', parts: [text] },
})
const messages = Object.entries({
  prompt: message('user', 'Write the rules.'),
  call: message(
    'assistant',
    JSON.stringify({ name: 'Rules', type: 'document', content: 'Lock the shed.' }),
    'canmore.create_textdoc',
  ),
  result: message('tool', 'Created.'),
  answer: message('assistant', 'I wrote them.'),
})

it('repairs such a chat on upgrade, without changing its note or its sent share', { timeout: 300_000 }, async (context) => {
  await requires(context, 'release')
  await using old = await userOn(await releasedMachine({}, releases['0.8.0']), 'ada')
  const file = join(old.machine.folder, 'conversations.json')
  for (const path of [messages, messages.filter(([id]) => id === 'prompt' || id === 'answer')]) {
    const mapping = Object.fromEntries(path.map(([id, one], at) => [id, { parent: path[at - 1]?.[0] ?? null, message: one }]))
    writeFileSync(file, JSON.stringify([{ id: 'shed', title: 'Shed', update_time: 100, current_node: 'answer', mapping }]))
    await old.machine.done(['import', '--yes', file])
  }
  const [{ id: conversation } = expect.unreachable()] = (await old.call('conversations.list', {})).items
  const unitsOn = async (node: ProcessNode) => (await node.call('conversations.units', { conversation })).items
  const before = await unitsOn(old)
  expect(before.map(({ text }) => text)).toEqual(['Write the rules.', 'I wrote them.'])
  const note = await old.call('notes.create', { target: before[1]?.id, text: 'Print them.' })
  const { id: share } = await old.call('shares.create', { items: [conversation], policy: { link: true } })
  const sent = await old.call('shares.get', { share })
  await old.stop()

  const upgraded = await newMachine({ bare: true })
  cpSync(old.machine.data, upgraded.data, { recursive: true })
  await using ada = await userOn(upgraded, 'ada')
  const after = await unitsOn(ada)
  expect(after.map(({ text }) => text)).toEqual(['Write the rules.', 'Lock the shed.', 'Created.', 'I wrote them.'])
  expect(after.at(-1)?.id).toBe(note.target)
  expect(await ada.call('notes.get', { note: note.id })).toMatchObject({ target: note.target, text: 'Print them.' })
  expect((await ada.call('shares.get', { share })).content).toEqual(sent.content)
})
