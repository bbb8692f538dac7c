/** Private and the rules for secrets also hold for what 0.5.0 stored and indexed. */
import { appendFileSync, cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { requires } from '../kit/requires.ts'
import { claudeSession } from '../kit/social/sessions.ts'

vi.setConfig({ testTimeout: 300_000 })

const KEY = '5d1f0c9a7be34c2e8a6b90f4d37e21ac'

it('hides from an assistant what 0.5.0 showed it, after the sessions’ files are gone', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.5.0'])
  await using machine = await newMachine()
  const home = join(old.folder, 'work')
  const [books, shop, clone] = [join(home, 'books'), join(home, 'shop'), join(home, 'clone')]
  makeRepository(books, 'https://example.org/ada/books')
  makeRepository(shop)
  appendFileSync(join(makeRepository(clone, 'ex:ada/books'), '.git/config'), '[url "https://example.org/"]\ninsteadOf = ex:\n')
  const before = await userOn(old, 'ada')
  const snippet = await before.call('library.capture', { text: 'snippet' })
  const run = (command: string, result = 'ok') => ({ name: 'Bash', input: { command }, result })
  claudeSession(home, { cwd: books }).turn('books', 'Done.', run('vivim capture snippet', snippet.id))
  claudeSession(home, { cwd: clone }).turn('clone', 'Done.')
  claudeSession(home, { cwd: shop }).turn('visit', 'Done.', run('cd ../books && ls'))
  claudeSession(home, { cwd: shop }).turn('shop', 'Done.', run('op read op://shop/x', KEY))
  await old.done(['import', join(home, '.claude/projects')])
  const { items } = await before.call('conversations.list', {})
  await before.call('projects.update', { project: items.find(({ title }) => title === 'books').projectId, rule: 'private' })

  const ask = async (user, tool: string, input = {}) =>
    (await user.call('assistant.call', { name: 'test', tool, input })).items.map(({ title }) => title).sort()
  expect(await ask(before, 'list_conversations')).toEqual(['clone', 'shop', 'snippet', 'visit'])
  expect(await ask(before, 'search', { query: KEY })).toEqual(['shop'])
  await before.stop()
  for (const folder of [machine.data, join(home, '.claude')]) rmSync(folder, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })

  const after = await userOn(machine, 'ada')
  await expect.poll(() => ask(after, 'list_conversations'), { timeout: 30_000 }).toEqual(['shop'])
  expect(await ask(after, 'search', { query: KEY })).toEqual([])
})
