/** Agents' sessions that 0.5.0 stored are repaired without their files. */
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { requires } from '../kit/requires.ts'

vi.setConfig({ testTimeout: 300_000 })

const files = ['api-error', 'codex-imported', 'codex-review', 'prompt-in-tags', 'token-reminder', 'tool-picture']

it('repairs the sessions that 0.5.0 stored, and names the shares that hold too much', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.5.0'])
  await using machine = await newMachine()
  const folder = join(old.folder, 'sessions')
  for (const name of [...files.map((file) => `${file}.jsonl`), 'moved-session'])
    cpSync(join(import.meta.dirname, '../fixtures/origins', name), join(folder, name), { recursive: true })
  await old.done(['import', folder])
  rmSync(folder, { recursive: true })

  const before = await userOn(old, 'ada')
  const { items } = await before.call('conversations.list', {})
  const idOf = (title: string) => items.find((one) => one.title?.includes(title))?.id
  const copy = idOf('timetable')
  const units = (await before.call('conversations.units', { conversation: copy })).items
  const noted = units.find(({ text }) => text.includes('deckhand'))
  await before.call('notes.create', { target: noted.id, text: 'Kept' })
  const { id: circle } = await before.call('circles.create', { name: 'Crew' })
  for (const { id, title } of items)
    await before.call('shares.create', { items: [id], title: title ?? 'Tags', policy: { circles: [circle] } })
  await before.stop()
  rmSync(machine.data, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })

  // A command repairs what it needs, although no node has run yet.
  const previews = []
  for (const id of [copy, idOf('Rename')]) previews.push((await machine.done(['share', id, '--preview', '--json'])).stdout)
  expect(previews.join()).not.toMatch(/deckhand|harbour-legal/)

  const after = await userOn(machine, 'ada')
  const moved = idOf('Look around')
  await expect
    .poll(async () => (await after.call('conversations.get', { conversation: moved })).extra?.workedIn)
    .toEqual(['/home/pat/code/payroll'])
  const all = []
  for (const { id } of items) all.push(await after.call('shares.preview', { items: [id] }))
  const text = JSON.stringify(all.map(({ content }) => content.units))
  expect(text).toContain('empty on Sundays')
  expect(text).toContain('/review current changes')
  expect(all.flatMap(({ content }) => content.attachments)).toHaveLength(1)
  expect(all.flatMap(({ notUnderstood = [] }) => notUnderstood)).toEqual([])
  expect(await after.call('units.get', { unit: noted.id })).toMatchObject({
    writtenBy: 'tool',
    text: expect.stringContaining('deckhand'),
  })

  const [run] = (await after.call('imports.list', {})).items
  const { outdatedShares } = await after.call('imports.report', { import: run.id })
  expect(outdatedShares.map(({ title }) => title).sort()).toEqual([
    'Does the live page look like my sketch?',
    'Rename the route.',
    'Why does the timetable job finish so late?',
  ])
  await after.call('imports.undo', { import: run.id })
  expect((await after.call('conversations.list', {})).items).toEqual([])
  await machine.done(['doctor', '--verify'])
})
