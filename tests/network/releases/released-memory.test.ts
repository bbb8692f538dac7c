/** An own computer on the release knows nothing of the Memory page, and must still keep memories from its assistants. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { writeClaudeExport } from '../../kit/exports/memories.ts'
import { newMachine } from '../../kit/nodes/machine.ts'
import { followNode, longPoll } from '../../kit/nodes/paired-nodes.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { put } from '../../kit/nodes/projects.ts'
import { releasedMachine } from '../../kit/nodes/released-node.ts'
import { assistantReads } from '../../kit/nodes/uploads.ts'
import { requires } from '../../kit/requires.ts'

it('closes the memories that it imported itself, and those that it gets', { timeout: 300_000 }, async (context) => {
  await requires(context, 'release')
  await using current = await userOn(await newMachine(), 'ada')
  const machine = await releasedMachine()
  await followNode(machine, current.machine, current.origin)
  await using old = await userOn(machine, 'ada')
  await machine.done(['import', '--yes', writeClaudeExport(machine.folder)])
  put(join(current.machine.folder, 'home/.codex/AGENTS.md'), 'Be brief.')
  await current.call('memory.keep-files', { on: true })

  const closed = async () => (await current.call('memory.list', {})).items.filter(({ access }) => access === 'private')
  await expect.poll(closed, longPoll).toHaveLength(2)
  for (const { id: conversation } of await closed()) {
    await expect.poll(() => old.call('conversations.get', { conversation }), longPoll).toMatchObject({ private: true })
    expect(await assistantReads(old, conversation)).toBe(false)
    await current.call('projects.set-private', { conversations: [conversation], private: false, lift: true })
    await expect.poll(() => assistantReads(old, conversation), longPoll).toBe(true)
  }
})
