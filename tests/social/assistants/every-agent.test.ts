/** Fail, edit, pass, commit, in a private folder: for every source of sessions. */
import { mkdtemp, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { sources } from '../../../node-core/contract/content.ts'
import { isAgentSession } from '../../../node-core/contract/library/agent-sources.ts'
import { descriptors } from '../../../node-core/library/imports/formats/index.ts'
import { agentWork, work, writeAgentWork } from '../../kit/exports/agent-work.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'
import { importFile } from '../../kit/social/sessions.ts'

let home: string
let node: SocialNode
beforeAll(async () => {
  home = await realpath(await mkdtemp(join(tmpdir(), 'vivim-agents-')))
  node = await socialNode({ home })
  await importFile(node, writeAgentWork(join(home, 'work')))
  await node.node.idle()
})
afterAll(async () => {
  await node.close()
  await rm(home, { recursive: true, force: true })
})

const sourceOf = (format: string) => format.split(' ')[0]
/** What a format does not record is not claimed. */
const unrecorded = {
  'aider': { fixes: [] },
  'cursor transcript': { fixes: [], commits: [], outcome: ['price.py +1 −1'] },
}

it('has the work of every source of sessions', () => {
  const written = new Set(Object.keys(agentWork).map(sourceOf))
  expect(written).toEqual(new Set(sources.filter(isAgentSession)))
  expect(written).toEqual(new Set(descriptors.flatMap((one) => (one.work ? one.source : []))))
})

it.each(Object.keys(agentWork))('understands the work of %s in a private folder', async (format) => {
  const { items } = await node.call('conversations.list', {})
  const { id: conversation, source, projectId: project } = items.find((one) => one.project === format)
  const read = () => node.call('assistant.call', { name: 'agent', tool: 'read_conversation', input: { conversation } })

  expect(source).toBe(sourceOf(format))
  expect(await node.call('conversations.summary', { conversation })).toMatchObject({
    outcome: [work.subject],
    files: [{ name: work.file, added: 1 }],
    commits: [{ hash: '3f9a1c2', subject: work.subject }],
    fixes: [{ error: work.error, files: [work.file] }],
    failing: null,
    unfinished: false,
    ...unrecorded[format],
  })
  expect((await node.call('projects.blame', { project, path: work.file, text: work.line })).items).toMatchObject([
    { conversation },
  ])
  expect((await node.call('search.find', { q: `file:${work.file}`, conversation })).total).toBe(1)
  expect(JSON.stringify(await read())).toContain('cormorant')

  await node.call('projects.update', { project, rule: 'private' })
  await expect(read()).rejects.toMatchObject({ code: 'not-found' })
})
