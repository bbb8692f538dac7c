/** The watched sessions that 0.10.0 read wrongly are repaired from their files. */
import { cpSync, rmSync, utimesSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { type ProcessNode, userOn } from '../kit/nodes/process-node.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { requires } from '../kit/requires.ts'

vi.setConfig({ testTimeout: 300_000 })
const patience = { timeout: 90_000, interval: 1000 }

/** Each file, with a text of it that 0.10.0 loses or hides. */
const lost = {
  'codex-async.jsonl': 'Should the old invoices keep their numbers, or be renumbered?',
  'claude-code-channel.jsonl': 'Is the north vent open?',
  'opencode-parts/opencode.db': 'The table is now called ferries, in migration 002.',
  'cursor-chunks/state.vscdb': 'The lantern now fades to amber after sunset.',
}

async function shownOn({ call }: ProcessNode): Promise<string[]> {
  const { items } = await call('conversations.list', {})
  const previews = await Promise.all(items.map(({ id }) => call('shares.preview', { items: [id] })))
  const texts = previews.flatMap(({ content }) => content.units.map(({ text }) => text))
  return texts.filter((text) => Object.values(lost).includes(text)).sort()
}

it('shows what 0.10.0 lost of watched sessions whose files have not changed', async (context) => {
  await requires(context, 'release')
  await using old = await releasedMachine({}, releases['0.10.0'])
  await using machine = await newMachine()
  const path = join(old.folder, 'sessions')
  for (const file of Object.keys(lost)) {
    cpSync(join(import.meta.dirname, '../fixtures/newer', file), join(path, file))
    utimesSync(join(path, file), new Date(2026, 10), new Date(2026, 10))
  }

  const before = await userOn(old, 'ada')
  await before.call('watching.set', { path, kind: 'sessions' })
  await expect.poll(async () => (await before.call('conversations.list', {})).items.length, patience).toBe(4)
  await expect.poll(async () => (await before.call('watching.list', {})).items[0]?.pending, patience).toBe(0)
  const ids = (await before.call('conversations.list', {})).items.map(({ id }) => id)
  expect(await shownOn(before)).toEqual([])
  await before.stop()
  rmSync(machine.data, { recursive: true })
  cpSync(old.data, machine.data, { recursive: true })

  const after = await userOn(machine, 'ada')
  await expect.poll(() => shownOn(after), patience).toEqual(Object.values(lost).sort())
  const { items } = await after.call('conversations.list', {})
  expect(items.filter(({ id }) => !ids.includes(id))).toMatchObject([{ title: 'Lantern colours' }])
})
