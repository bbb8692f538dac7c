/** The commands that show a library's subjects, keep searches, and change all that a search finds. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { chat, chatsOnSubjects, exportOfChats } from '../kit/exports/subjects.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'

let ada: ProcessNode
beforeAll(async () => {
  ada = await userOn(await newMachine(), 'ada')
  const path = join(ada.machine.folder, 'conversations.json')
  const others = [
    chat('Long', 'Which kettle?', 'Why?'),
    chat('Old 1', 'A fax', 'Why?', 'How?'),
    chat('Old 2', 'A fax', 'Why?', 'How?'),
  ]
  writeFileSync(path, exportOfChats([...chatsOnSubjects, ...others]))
  await ada.machine.done(['import', path])
})
afterAll(() => ada[Symbol.asyncDispose]())

const count = async (input: object) => (await ada.call('conversations.select', input)).items.length

it('prints subjects whose searches --search takes', async () => {
  const { items } = (await ada.machine.done(['subjects', '--json'])).json()
  const { q } = items.find(({ name }) => name === 'Marathon')
  const { stderr } = await ada.machine.done(['tag', '--search', q, 'running', '--yes'])
  expect([stderr, await count({ tag: ['running'] })]).toEqual([expect.stringContaining('Found 10 conversations.'), 10])
  await ada.machine.done(['untag', '--search', q, 'running', '--yes'])
  expect(await count({ tag: ['running'] })).toBe(0)
})

it('gives the count and changes nothing without a terminal or --yes', async () => {
  const { code, stderr } = await ada.machine.vivim(['delete', '--search', 'telescope'])
  expect([code > 0, stderr]).toEqual([true, expect.stringContaining('Found 10 conversations. Use --yes')])
  expect(await count({ q: 'telescope' })).toBe(10)
})

it('archives by the number of questions, until --undo', async () => {
  expect((await ada.machine.done(['archive', '--questions', '2', '--yes', '--json'])).json().changed).toHaveLength(1)
  expect(await count({ archived: true, q: 'kettle' })).toBe(1)
  await ada.machine.done(['archive', '--questions', '2', '--undo', '--yes'])
  expect(await count({ archived: true })).toBe(0)
})

it('moves what a search finds', async () => {
  const { id } = await ada.call('projects.create', { name: 'Baking' })
  await ada.machine.done(['project', 'move', '--search', 'sourdough', '--to', 'Baking', '--yes'])
  expect(await count({ project: [id] })).toBe(10)
})

it('deletes what a search finds', async () => {
  const before = await count({})
  await ada.machine.done(['delete', '--search', 'fax', '--yes'])
  expect([await count({ q: 'fax' }), await count({})]).toEqual([0, before - 2])
})

it('leaves chats private when the search that closed them is removed', async () => {
  await ada.machine.done(['saved', 'add', 'Flat', 'tenancy', '--private'])
  expect((await ada.machine.done(['saved', 'list'])).stdout).toContain('Flat · tenancy · keeps chats private')
  await ada.machine.done(['saved', 'remove', 'flat'])
  expect([(await ada.call('saved-searches.list', {})).items, await count({ private: true })]).toEqual([[], 10])
})

it.each([
  [['archive'], 'Give either an ID or --search'],
  [['archive', '--search', 'zeppelin', '--yes'], 'No conversation matches'],
  [['archive', '--search', 'file:a.ts', '--yes'], 'cannot be selected as a whole'],
  [['saved', 'remove', 'Nothing'], 'There is no such search'],
])('refuses %j', async (line, reason) => {
  const { code, stderr } = await ada.machine.vivim(line)
  expect([code > 0, stderr]).toEqual([true, expect.stringContaining(reason)])
})
