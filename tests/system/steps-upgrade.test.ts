/** The sessions that 0.6.0 stored get their steps from the store, and their folders from their files. */
import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { agentWork, work, writeAgentWork } from '../kit/exports/agent-work.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { requires } from '../kit/requires.ts'

vi.setConfig({ testTimeout: 300_000 })

it('repairs the sessions that 0.6.0 stored without moving a unit', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.6.0'])
  await using machine = await newMachine()
  const folder = writeAgentWork(join(old.folder, 'work'))
  await old.done(['import', folder])

  const before = await userOn(old, 'ada')
  const { items } = await before.call('conversations.list', {})
  expect(items).toHaveLength(Object.keys(agentWork).length)
  async function unitsOn(user: typeof before) {
    const pages = await Promise.all(items.map(({ id }) => user.call('conversations.units', { conversation: id })))
    return pages.flatMap((page) => page.items.filter(({ kind }) => kind !== 'unknown').map(({ id, text }) => ({ id, text })))
  }
  const units = await unitsOn(before)
  for (const { id, text } of units) if (text === 'Done.') await before.call('notes.create', { target: id, text: 'Kept' })
  await before.stop()
  rmSync(machine.data, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })

  const after = await userOn(machine, 'ada')
  async function withoutFix() {
    const summaries = await Promise.all(items.map(({ id }) => after.call('conversations.summary', { conversation: id })))
    return items.flatMap(({ source }, at) => (summaries[at].fixes[0]?.error === work.error ? [] : source)).sort()
  }
  // Aider and Cursor's transcripts record no results. 0.6.0 did not keep Goose's errors, or Zed's call ids.
  await expect.poll(withoutFix, { timeout: 30_000, interval: 500 }).toEqual(['aider', 'cursor', 'goose', 'zed'])
  expect(await unitsOn(after)).toEqual(units)
  const codex = items.find(({ source }) => source === 'codex').id
  expect((await after.call('shares.preview', { items: [codex] })).notUnderstood ?? []).toEqual([])

  await machine.done(['import', folder])
  expect(await withoutFix()).toEqual(['aider', 'cursor'])
  expect(await unitsOn(after)).toEqual(units)
  const { items: placed } = await after.call('conversations.list', {})
  expect(placed.map(({ project }) => project).sort()).toEqual(Object.keys(agentWork).sort())
})
