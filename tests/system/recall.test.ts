/** `vivim setup`, `recall`, `mcp` and `doctor` on the built product, while VIVIM is closed. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { readHolder } from '../../node-core/adapters/storage-sqlite/holder.ts'
import { lockDirectory } from '../../node-core/adapters/storage-sqlite/lock.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { requires } from '../kit/requires.ts'
import { startMcp, writeAgentSession } from '../kit/services/agent-history.ts'

const homeOf = ({ folder }: Machine): string => join(folder, 'home')

/** Runs the hook that setup wrote for Claude Code, in a shell. */
function runHook(machine: Machine, input: object) {
  const { command } = JSON.parse(readFileSync(join(homeOf(machine), '.claude/settings.json'), 'utf8')).hooks.SessionStart[0]
    .hooks[0]
  const { status, stdout, stderr } = spawnSync(command, { shell: true, env: machine.environment, input: JSON.stringify(input) })
  return { status, output: `${stdout}${stderr}` }
}

it('sets up every agent of a new user with one command, whose hook then obeys the limits of the MCP entry', {
  timeout: 180_000,
}, async (context) => {
  await requires(context, 'posix')
  await using machine = await newMachine({ bare: true })
  const [home, cwd] = [homeOf(machine), join(machine.folder, 'orchard')]
  const plain = { passphraseFile: null }
  writeAgentSession(home, 'claude-code', cwd, 'Count the walnuts')
  writeAgentSession(home, 'codex', cwd, 'Sell the walnuts')
  mkdirSync(join(home, '.cursor'))
  writeFileSync(join(home, '.cursor/mcp.json'), '{"mcpServers": ')

  const asked = await machine.vivim(['setup'], plain)
  expect(asked.stdout).toMatch(/Create an encrypted library.*Codex: 1 session.*Cursor: left out.*its provider/s)
  expect([asked.code, existsSync(machine.data), existsSync(join(home, '.claude.json'))]).toEqual([2, false, false])

  const done = await machine.vivim(['setup', '--yes'], plain)
  expect(done.stdout).toMatch(/“vivim search walnuts” finds.*Count the walnuts/s)
  expect(done.stdout.match(/^!!.*/gm)).toEqual([expect.stringContaining('mcp.json is not valid JSON')])
  expect([done.code, done.stderr.includes('/hooks')]).toEqual([3, true])

  // On a busy machine, a node that must start first can miss the hook's deadline.
  await using mcp = await startMcp(machine, machine.line(['mcp'], plain))
  await mcp.call('list_conversations')
  const { additionalContext } = JSON.parse(runHook(machine, { cwd }).output).hookSpecificOutput
  expect(additionalContext).toContain('codex "Sell the walnuts"')
  const silent = { status: 0, output: '' }
  expect(runHook(machine, { cwd, cursor_version: '2' })).toEqual(silent)
  const settings = join(home, '.claude.json')
  writeFileSync(settings, readFileSync(settings, 'utf8').replace('"--write",', '"--tag", "work",'))
  expect(runHook(machine, { cwd })).toEqual(silent)

  await machine.done(['setup', '--undo'], plain)
  expect(['.claude.json', '.claude/settings.json', '.codex/hooks.json'].filter((name) => existsSync(join(home, name)))).toEqual(
    [],
  )
})

it('gives Cursor the brief for the input that it sends on Windows', { timeout: 180_000 }, async (context) => {
  await requires(context, 'posix')
  await using machine = await newMachine({ bare: true })
  const home = homeOf(machine)
  writeAgentSession(home, 'codex', 'C:\\Users\\Pat\\orchard', 'Sell the walnuts')
  mkdirSync(join(home, '.cursor'))
  await machine.done(['setup', '--yes'], { passphraseFile: null })
  const [{ command }] = JSON.parse(readFileSync(join(home, '.cursor/hooks.json'), 'utf8')).hooks.sessionStart
  const input = `\ufeff\ufeff${JSON.stringify({ cursor_version: '2', workspace_roots: ['/c:/Users/Pat/orchard'] })}\r\n`
  const brief = () => spawnSync(command, { shell: true, env: machine.environment, input, encoding: 'utf8' }).stdout
  await expect.poll(brief, longPoll).toMatch(/^{"additional_context":.*Sell the walnuts/)
})

it('has a hook that exits with 0 when it cannot have the library, which doctor explains', {
  timeout: 180_000,
}, async (context) => {
  await requires(context, 'posix')
  await using machine = await newMachine()
  const input = { cwd: machine.folder }
  const silent = { status: 0, output: '' }
  await machine.done(['setup', 'claude-code', '--yes'], { passphraseFile: null })
  expect(runHook(machine, input)).toEqual(silent)
  expect(existsSync(join(machine.data, 'store.db'))).toBe(false)

  await machine.done(['setup', 'codex', '--yes'])
  await machine.done(['import', '-'], { input: 'Walnuts ripen in October.' })
  expect(runHook(machine, input)).toEqual({
    status: 0,
    output: expect.stringMatching(/^.*no brief.*passphrase is required.*\n$/),
  })
  const { stdout } = await machine.done(['doctor'])
  expect(stdout).toMatch(/!! {2}The last brief failed.*passphrase is required/)
  expect(await readHolder(machine.data)).toBeUndefined()
  expect(stdout).toMatch(/ok {2}Codex reaches the library.*!! {2}Claude Code does not reach.*Nobody can type the passphrase/s)

  await machine.done(['setup', 'claude-code', '--yes'])
  const lock = await lockDirectory(machine.data)
  expect(runHook(machine, input)).toEqual({
    status: 0,
    output: expect.stringMatching(/^[^\n]*not ready.*list_conversations.*\n$/),
  })
  await lock.release(true)
})

it('lists its tools without opening the store, with the team’s tools only if networking is on', async () => {
  await using machine = await newMachine()
  await machine.done(['import', '-'], { input: 'Walnuts ripen in October.' })
  const input = '{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n'
  expect((await machine.done(['mcp'], { input })).stdout).not.toContain('search_shared')
  await machine.done(['config', 'set', 'network', 'lan'])
  // The store has no switch that is on, so a server that had read it would leave the tool out.
  expect((await machine.done(['mcp'], { input })).stdout).toContain('search_shared')
})

it('warns of a limit to a tag that no conversation has', { timeout: 180_000 }, async () => {
  await using machine = await newMachine()
  await machine.done(['capture', 'Walnuts ripen in October.', '--tag', 'work'])
  const limits = ['--tag', 'Work', '--tag', 'wrok']
  const warned = ({ stderr }) => stderr.match(/(?<=no conversation has the tag “)\w+/g)
  expect(warned(await machine.done(['recall', ...limits]))).toEqual(['wrok'])

  await using _node = await machine.serve()
  const call = (id) => `${JSON.stringify({ jsonrpc: '2.0', id, method: 'tools/call', params: { name: 'list_conversations' } })}\n`
  const served = await machine.done(['mcp', ...limits], { input: call(1) + call(2) })
  expect(warned(served)).toEqual(['wrok'])
  expect(served.stdout).toContain('Walnuts')
})

it('sends nothing to a friend while only an agent has the store open', { timeout: 180_000 }, async () => {
  await using ada = await userOn(await newMachine(), 'ada', undefined, { allowLoopbackPeers: true })
  await using bo = await userOn(await newMachine(), 'bo')
  await bo.call('people.follow', { who: await ada.invite() })
  await expect.poll(async () => (await ada.call('people.list', { relation: 'followers' })).items, longPoll).toHaveLength(1)
  const { id } = await ada.call('library.capture', { text: 'Apples are ripe.' })
  await Promise.all([ada.stop(), bo.stop()])
  let connections = 0
  await using friend = createServer((socket) => {
    connections++
    socket.destroy()
  })
  await once(friend.listen(Number(new URL(bo.origin).port), '127.0.0.1'), 'listening')
  const { machine } = ada
  await machine.done(['share', id, '--public', '--yes'])
  writeAgentSession(homeOf(machine), 'claude-code', machine.folder, 'Count the walnuts')
  await machine.done(['watch', 'add', 'claude-code'])

  await using mcp = await startMcp(machine)
  await expect.poll(() => mcp.call('list_conversations'), longPoll).toContain('walnuts')
  expect(connections).toBe(0)
  await ada.start()
  await expect.poll(() => connections, longPoll).toBeGreaterThan(0)
})
