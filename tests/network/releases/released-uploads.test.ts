/** An own computer on the release knows nothing of upload tokens, and must still treat their conversations with care. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { newMachine } from '../../kit/nodes/machine.ts'
import { followNode } from '../../kit/nodes/paired-nodes.ts'
import { userOn } from '../../kit/nodes/process-node.ts'
import { makeRepository, put, sessionText } from '../../kit/nodes/projects.ts'
import { releasedMachine } from '../../kit/nodes/released-node.ts'
import { assistantReads, uploaderOn } from '../../kit/nodes/uploads.ts'
import { requires } from '../../kit/requires.ts'

it('keeps an upload closed, out of its project and under Private on that computer', { timeout: 300_000 }, async (context) => {
  await requires(context, 'release')
  await using current = await userOn(await newMachine(), 'ada')
  const machine = await releasedMachine()
  await followNode(machine, current.machine, current.origin)
  await using old = await userOn(machine, 'ada')
  const folder = makeRepository(join(machine.folder, 'heron'), 'git@example.org:ada/heron.git')
  await machine.done(['import', '--yes', put(join(machine.folder, 'own.jsonl'), sessionText(folder, 'My own session'))])
  const project = (await old.call('conversations.list', {})).items[0].projectId ?? ''

  const server = await uploaderOn({ call: current.call, url: current.origin })
  await server.send(sessionText(folder, 'An uploaded session'))
  const [{ id: conversation }] = await server.brought()
  const onOld = () => old.call('conversations.get', { conversation })
  await expect.poll(onOld).toMatchObject({ projectId: null, private: false, awaitsAnswer: true })
  expect(await assistantReads(old, conversation)).toBe(false)

  await current.call('uploads.allow', { token: server.id, assistants: true })
  await expect.poll(() => assistantReads(old, conversation)).toBe(true)
  await old.call('projects.update', { project, rule: 'private' })
  expect(await onOld()).toMatchObject({ private: true, privateBy: 'folder' })
  await current.call('uploads.undo', { token: server.id })
  await expect.poll(async () => (await old.call('conversations.list', {})).items.length).toBe(1)
})
