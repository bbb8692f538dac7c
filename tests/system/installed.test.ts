/** `vivim setup` from a checkout that is then deleted. */
import { spawnSync } from 'node:child_process'
import { chmodSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import { type Machine, newMachine } from '../kit/nodes/machine.ts'
import { longPoll } from '../kit/nodes/paired-nodes.ts'
import { releasedMachine, releases } from '../kit/nodes/released-node.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { leaveOut, requires } from '../kit/requires.ts'
import { startMcp, writeAgentSession } from '../kit/services/agent-history.ts'

const root = join(import.meta.dirname, '../..')
const inHome = ({ environment }: Machine, path = ''): string => join(environment['HOME'] ?? '', path)
const entryOf = (machine: Machine): string[] => {
  const { command, args } = JSON.parse(readFileSync(inHome(machine, '.claude.json'), 'utf8')).mcpServers.vivim
  return [command, ...args]
}
function briefOf(machine: Machine): string {
  const [{ command }] = JSON.parse(readFileSync(inHome(machine, '.claude/settings.json'), 'utf8')).hooks.SessionStart[0].hooks
  const input = JSON.stringify({ cwd: machine.folder })
  return spawnSync(command, { shell: true, env: { ...machine.environment, PATH: '' }, input, encoding: 'utf8' }).stdout
}

it('gives agents the brief and the tools after the checkout is deleted, until an undo leaves only the library', {
  timeout: 180_000,
}, async (context) => {
  await requires(context, 'posix')
  const checkout = testFolder()
  for (const name of ['out/node', 'out/renderer', 'package.json'])
    cpSync(join(root, name), join(checkout, name), { recursive: true, filter: (path) => !path.endsWith('.map') })
  symlinkSync(join(root, 'node_modules'), join(checkout, 'node_modules'))
  await using machine = await newMachine({ bare: true, program: join(checkout, 'out/node/vivim.js') })
  const home = join(machine.folder, "Zoë's home")
  Object.assign(machine.environment, { HOME: home, SHELL: '/bin/zsh' })
  writeAgentSession(home, 'claude-code', machine.folder, 'Count the walnuts')

  const { stderr } = await machine.done(['setup', '--yes'], { passphraseFile: null })
  expect(stderr).toMatch(/can read everything that is not private.*is not on your PATH.*\.zshrc/s)
  expect(existsSync(inHome(machine, '.config/systemd'))).toBe(false)
  rmSync(checkout, { recursive: true })

  const vivim = (...args: string[]) =>
    spawnSync(inHome(machine, '.local/bin/vivim'), args, { env: machine.environment, encoding: 'utf8' })
  {
    await using mcp = await startMcp(machine, entryOf(machine))
    expect(await mcp.call('search', { query: 'walnuts' })).toContain('Count the walnuts')
    await expect.poll(() => briefOf(machine), longPoll).toContain('Count the walnuts')
  }
  expect(vivim('setup', 'claude-code', '--reads', 'sessions', '--yes').stderr).toContain('can read your coding sessions')
  expect(vivim('setup', '--at-login')).toMatchObject({ status: 2, stderr: expect.stringContaining('No service can run here') })

  expect(vivim('setup', '--undo')).toMatchObject({ status: 0 })
  const left = ['.claude.json', '.local/bin/vivim', '.local/lib/vivim'].filter((name) => existsSync(inHome(machine, name)))
  expect([left, existsSync(join(machine.data, 'store.db')), existsSync(join(machine.data, 'running'))]).toEqual([[], true, false])
})

it('replaces an outdated copy and its Node when `npm start` is about to open the app', { timeout: 120_000 }, async (context) => {
  await requires(context, 'posix')
  await using machine = await newMachine({ bare: true })
  const [launcher, copy] = [inHome(machine, '.local/lib/vivim/vivim'), '0.9.0-copy-abcdef']
  mkdirSync(join(launcher, '..', copy), { recursive: true })
  writeFileSync(launcher, `#!/bin/sh\n# VIVIM 0.9.0, schema 28, build 0, in ${copy}\necho 0.9.0\n`, { mode: 0o700 })
  writeFileSync(join(launcher, '../stores'), `${machine.data}\n`)
  const options = { env: machine.environment, encoding: 'utf8' } as const
  const script = 'await (await import(process.argv[1])).refreshCommand(process.argv[2])'
  const offer = join(root, 'resources/scripts/app-offer.mjs')
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

  const { stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script, offer, machine.data], options)
  expect(stderr).toContain(`VIVIM ${version} is installed.`)
  expect(spawnSync(launcher, ['--version'], options).stdout).toContain(version)
})

it('does not call an undo complete if a read-only file keeps its entry', { timeout: 120_000 }, async (context) => {
  await requires(context, 'posix')
  await using machine = await newMachine({ bare: true })
  await machine.done(['setup', 'claude-code', '--yes'])
  chmodSync(inHome(machine, '.claude/settings.json'), 0o444)
  const { code, stdout, stderr } = await machine.vivim(['setup', '--undo'])
  expect([code, stdout + stderr]).toEqual([3, expect.stringMatching(/is read-only.*Not everything was removed/s)])
})

it('changes no settings and leaves no part of the copy if the disk fills up', { timeout: 120_000 }, async (context) => {
  await using machine = await newMachine()
  const disk = inHome(machine, '.local/lib')
  mkdirSync(disk, { recursive: true })
  if (spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=8m', 'vivim-test', disk]).status !== 0)
    leaveOut(context, 'mounting needs root')
  using _mounted = { [Symbol.dispose]: () => void spawnSync('umount', ['--lazy', disk]) }
  const { code, stderr } = await machine.vivim(['setup', 'claude-code', '--yes'])
  expect([code, stderr]).toEqual([1, expect.stringContaining('It needs about 200 MB. Nothing was changed.')])
  expect([readdirSync(join(disk, 'vivim')), existsSync(inHome(machine, '.claude.json'))]).toEqual([[], false])
})

it('serves the entries of 0.5.0, and keeps agents from upgrading a store that was rolled back', {
  timeout: 300_000,
}, async (context) => {
  await requires(context, 'posix')
  await requires(context, 'release')
  await using released = await releasedMachine({}, releases['0.5.0'])
  await using machine = await newMachine()
  Object.assign(machine.environment, released.environment)
  const store = { data: released.data }
  writeAgentSession(inHome(released), 'claude-code', released.folder, 'Count the walnuts')
  writeAgentSession(inHome(released), 'codex', released.folder, 'Sell the walnuts')
  await released.done(['setup', '--yes'])
  // As after a `git pull`, the same paths now hold this release.
  for (const name of ['.claude.json', '.claude/settings.json']) {
    const path = inHome(released, name)
    writeFileSync(path, readFileSync(path, 'utf8').replace(released.line([])[1] ?? '', machine.line([])[1] ?? ''))
  }
  {
    await using mcp = await startMcp(released, entryOf(released))
    expect(await mcp.call('search', { query: 'walnuts' })).toContain('Sell the walnuts')
    await expect.poll(() => briefOf(released), longPoll).toContain('Sell the walnuts')
  }
  expect((await machine.done(['setup', '--yes'], store)).stderr).toContain('Codex must trust it again')
  expect(entryOf(released)[0]).toBe(inHome(released, '.local/lib/vivim/vivim'))

  await machine.done(['backups', 'roll-back', '--yes'], store)
  {
    await using mcp = await startMcp(released, entryOf(released))
    await expect(mcp.call('search', { query: 'walnuts' })).rejects.toThrow('rolled back')
  }
  expect(briefOf(released)).toContain('rolled back')
  await requires(context, 'terminal')
  expect((await atTerminal(machine.line(['list'], store), machine.environment, [['Upgrade it again?', '']])).code).toBe(1)
  expect((await released.done(['list'])).stdout).toContain('walnuts')
})

it('opens only coding sessions to an agent if the user keeps the preselected answer', { timeout: 120_000 }, async (context) => {
  await requires(context, 'terminal')
  await using machine = await newMachine()
  mkdirSync(inHome(machine, '.claude'))
  const { code, screen } = await atTerminal(machine.line(['setup']), machine.environment, [
    ['Choose 1 or 2.', ''],
    ['Make these changes?', 'y'],
    ['Backup folder', 'n'],
    ['Recovery sheet:', 'n'],
  ])
  expect([code, screen]).toEqual([0, expect.stringMatching(/No service can run here.*can read your coding sessions/s)])
  expect(entryOf(machine).slice(-2)).toEqual(['--reads', 'sessions'])
})

it('installs VIVIM without any agent only for a person who confirms it', { timeout: 120_000 }, async (context) => {
  await requires(context, 'terminal')
  await using machine = await newMachine()
  const command = inHome(machine, '.local/bin/vivim')
  expect(await machine.vivim(['setup', '--yes'])).toMatchObject({
    code: 1,
    stderr: expect.stringContaining('has been used here'),
  })
  expect(existsSync(command)).toBe(false)
  const { code, screen } = await atTerminal(machine.line(['setup']), machine.environment, [
    ['Make these changes?', 'y'],
    ['Backup folder', 'n'],
    ['Recovery sheet:', 'n'],
  ])
  expect([code, screen]).toEqual([0, expect.stringContaining('No coding agent was found')])
  expect(existsSync(command)).toBe(true)
})

it('finishes setup when a watched folder no longer exists, and lists that folder as a problem', {
  timeout: 180_000,
}, async () => {
  await using machine = await newMachine()
  const gone = join(machine.folder, 'old sessions')
  mkdirSync(gone)
  writeAgentSession(inHome(machine), 'claude-code', machine.folder, 'Count the walnuts')
  await machine.done(['watch', 'add', gone])
  rmSync(gone, { recursive: true })

  const { problems, notes, search } = (await machine.done(['setup', '--yes', '--json'])).json()
  expect([problems, search.conversations.length]).toEqual([[], 1])
  expect(notes).toContainEqual(expect.stringContaining(`${gone} is not there`))
  expect((await machine.done(['status', '--json'])).json().problems).toContainEqual(
    expect.objectContaining({ kind: 'folder-unreadable', subject: gone, cause: 'folder-missing' }),
  )
})
