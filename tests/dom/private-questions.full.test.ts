/** The home's question about work that is probably private. */
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { hides, openApp, press, shows } from '../kit/dom/app.ts'
import { importSessions, makeRepository } from '../kit/nodes/projects.ts'
import { socialNode } from '../kit/nodes/social-node.ts'

it('keeps a removed worktree’s session private once the user has said so on the home', async () => {
  const home = testFolder()
  const node = forTest(await socialNode({ home }))
  const { main } = await importSessions(node, home, { main: makeRepository(join(home, 'code/secret')) })
  const { projectId } = await node.call('conversations.get', { conversation: main })
  await node.call('projects.update', { project: projectId, rule: 'private' })
  const { worktree } = await importSessions(node, home, { worktree: join(home, 'code/secret-fix') })

  await openApp(node, '/')
  await shows('Does this belong to the private project “secret”?')
  await press('Keep private')
  await hides('Does this belong')
  expect(await node.call('conversations.get', { conversation: worktree })).toMatchObject({ private: true })
})
