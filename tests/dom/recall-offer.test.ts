/** Setting up the agents on the node's computer, in the first run and in Settings. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, it } from 'vitest'
import { forTest, testFolder } from '../kit/cleanup.ts'
import { fill, openApp, press, screen, shows, user, waitFor } from '../kit/dom/app.ts'
import { type SocialNode, socialNode } from '../kit/nodes/social-node.ts'
import { writeAgentSession } from '../kit/services/agent-history.ts'

let node: SocialNode
let home: string
beforeEach(async () => {
  home = testFolder()
  writeAgentSession(home, 'claude-code', '/orchard', 'Count the walnuts')
  writeAgentSession(home, 'codex', '/orchard', 'Sell the walnuts')
  node = forTest(await socialNode({ home }))
})

it('sets up every agent and imports its sessions with one press in the first run', async () => {
  await openApp(node, '/welcome')
  await fill(screen.findByRole('textbox'), 'Ada')
  await press('Continue')
  await shows('Import 2 sessions of Claude Code and Codex')
  await shows('sends what it reads to its provider')
  await press('Set up and import')
  await shows('Type /hooks in Codex')
  expect(readFileSync(join(home, '.claude/settings.json'), 'utf8')).toContain('recall --hook claude-code')
  await waitFor(async () => expect((await node.call('conversations.list', {})).items).toHaveLength(2), { timeout: 30_000 })
})

const readsByAgent = async () =>
  Object.fromEntries((await node.call('agents.list', {})).items.flatMap(({ target, reads }) => (reads ? [[target, reads]] : [])))

it('opens only coding sessions to the agents of a user who keeps the defaults', async () => {
  await openApp(node, '/welcome?step=agents')
  await press('Set up and import')
  await shows('VIVIM was added to')
  expect(await readsByAgent()).toEqual({ 'claude-code': 'sessions', 'codex': 'sessions' })
})

it('imports the sessions without letting any agent read them', async () => {
  await openApp(node, '/welcome?step=agents')
  await user.click(await screen.findByRole('checkbox', { name: /^Let .* read/ }))
  await press('Import')
  await shows('VIVIM is importing your sessions')
  expect(await readsByAgent()).toEqual({})
  expect((await node.call('watching.list', {})).items).not.toEqual([])
})

it('lets the agents read everything without importing anything', async () => {
  await openApp(node, '/welcome?step=agents')
  await user.click(await screen.findByRole('checkbox', { name: /^Import 2 sessions/ }))
  await user.click(screen.getByRole('radio', { name: /^Everything that is not private/ }))
  await press('Set up')
  await shows('VIVIM was added to')
  expect(await readsByAgent()).toEqual({ 'claude-code': 'all', 'codex': 'all' })
  expect((await node.call('watching.list', {})).items).toEqual([])
})

it('keeps an agent’s access when another is set up, until the user changes it', async () => {
  await node.call('agents.set-up', { target: 'codex', on: true, reads: 'all' })
  await openApp(node, '/settings/api')
  await press('Set up and import')
  await shows('VIVIM was added to Claude Code.')
  expect(await readsByAgent()).toEqual({ 'claude-code': 'sessions', 'codex': 'all' })
  await press(/^Change ?Codex/)
  await user.click(await screen.findByRole('radio', { name: /^Coding sessions/ }))
  await press('Save')
  await waitFor(async () => expect(await readsByAgent()).toEqual({ 'claude-code': 'sessions', 'codex': 'sessions' }))
})

it('offers the set-up to someone who continues before the agents are found', async () => {
  const search = Promise.withResolvers<void>()
  const opening = openApp(node, '/welcome', {
    intercept: (route, send) => (route.includes('plan') ? search.promise.then(send) : send()),
  })
  await press('Continue')
  search.resolve()
  await opening
  await shows('Import 2 sessions')
})

it('names a program whose settings are malformed in Settings, and adds the brief to another later', async () => {
  writeFileSync(join(home, '.claude.json'), '{')
  await openApp(node, '/settings/api')
  await shows(/Left out: .*\.claude\.json is not valid JSON/)
  await user.click(screen.getByRole('checkbox', { name: /Start each session with a brief/ }))
  await press('Set up and import')
  await shows('VIVIM was added to Codex.')
  expect(existsSync(join(home, '.codex/hooks.json'))).toBe(false)
  await press(/^Change ?Codex/)
  await user.click(await screen.findByRole('checkbox', { name: /Start each session with a brief/ }))
  await press('Save')
  await shows('Type /hooks in Codex')
  expect(existsSync(join(home, '.codex/hooks.json'))).toBe(true)
})
