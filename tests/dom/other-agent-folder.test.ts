/** Adding an agent that lives in a folder of the user's choice. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { fill, openApp, press, screen, shows, user, waitFor, within } from '../kit/dom/app.ts'
import { socialNode } from '../kit/nodes/social-node.ts'
import { writeAgentSession } from '../kit/services/agent-history.ts'

it('imports the sessions of an added folder, and sets up the agent there', async () => {
  const other = testFolder()
  const folder = join(other, '.codex')
  writeAgentSession(other, 'codex', '/orchard', 'Sell the walnuts')
  const node = forTest(await socialNode({ home: testFolder() }))
  await openApp(node, '/settings/api')
  await user.click(await screen.findByText('A program in WSL or another folder'))
  await fill(screen.findByRole('textbox', { name: /^Folder of Codex/ }), other)
  await press('Add the folder and import its sessions')
  await shows('Give the full path')
  await user.type(screen.getByRole('textbox', { name: /^Folder of Codex/ }), '/.codex')
  await press('Add the folder and import its sessions')

  await user.click(await screen.findByRole('button', { name: /^Add ?Codex .+/ }))
  await user.click(within(await screen.findByRole('alertdialog')).getByRole('button', { name: 'Add' }))
  await screen.findByRole('button', { name: /^Remove ?Codex .+/ })
  expect(readFileSync(join(folder, 'config.toml'), 'utf8')).toContain('"--reads", "sessions"')
  await waitFor(async () => expect((await node.call('conversations.list', {})).items).toHaveLength(1), { timeout: 30_000 })
})
