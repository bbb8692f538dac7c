/** Runs the commands that VIVIM writes or prints in real shells, with awkward paths. PowerShell gets those for Windows. */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { continuationOf } from '../../node-core/assistants/continuing/history.ts'
import { writeSession } from '../../node-core/assistants/continuing/new-session.ts'
import { applySetup } from '../../node-core/assistants/setup/setup.ts'
import { pathAdvice } from '../../node-core/bin/cli/setup/installation.ts'
import type { ConversationId } from '../../node-core/contract/ids.ts'
import { resumeCommand } from '../../node-core/library/sessions/resume.ts'
import { findProgram } from '../kit/programs.ts'
import { leaveOut, requiresPrograms } from '../kit/requires.ts'
import { agentHome } from '../kit/services/agent-home.ts'

/** Prints its folder and its arguments, a line each. */
const ECHO = '#!/bin/sh\npwd\nprintf "%s\\n" "$@"\n'
const AWKWARD = "Zoë's 日本 [1] & (co); #~"

describe.each(['sh', 'bash', 'zsh', 'fish', 'pwsh'])('%s', (shell) => {
  const platform: NodeJS.Platform = shell === 'pwsh' ? 'win32' : 'linux'
  // Windows allows no quote in a path, and PowerShell on Linux reads a backslash as a separator.
  const worst = `${AWKWARD} $HOME \`id\` “x” 100% !${shell === 'pwsh' ? '' : ' "y" \\\\ \\'}`

  function place(name: string) {
    const { home, host, put, read } = agentHome(name)
    const bin = agentHome()
    for (const program of ['codex', 'claude', 'opencode']) bin.put(program, ECHO, 0o755)
    const env = {
      HOME: bin.home,
      PATH: `${bin.home}:/usr/bin:/bin`,
      LANG: 'C.UTF-8',
      POWERSHELL_TELEMETRY_OPTOUT: '1',
      POWERSHELL_UPDATECHECK: 'Off',
      DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1',
      DOTNET_ROOT: join(dirname(findProgram(shell) ?? ''), '../lib/dotnet'),
    }
    const run = (command: string, input = ''): string[] =>
      spawnSync(findProgram(shell) ?? '', ['-c', command], { env, input, encoding: 'utf8' })
        .stdout.split('\n')
        .slice(0, -1)
    const cliCommand = [put('app', `${ECHO}cat\n`, 0o755), '--cli', '--']
    return { home, host: { ...host, platform, cliCommand, dataDirectory: join(home, 'data') }, put, read, run }
  }

  it('passes a hook its arguments and its input', async (context) => {
    requiresPrograms(context, shell)
    const { host, read, run } = place(worst)
    await applySetup(host, 'codex', true)
    const { command } = JSON.parse(read('.codex/hooks.json')).hooks.SessionStart[0].hooks[0]
    expect(run(command, '{}\n').slice(1)).toEqual([
      '--cli',
      '--',
      'recall',
      '--hook',
      'codex',
      '--data',
      host.dataDirectory,
      '{}',
    ])
    expect(await applySetup(host, 'codex', true)).not.toHaveProperty('hookChanged')
    expect(read('.codex/hooks.json').split('recall')).toHaveLength(2)
  })

  it('continues a conversation in its folder, and starts nothing if that is gone', async (context) => {
    requiresPrograms(context, shell)
    const { home, host, run } = place(worst)
    const history = continuationOf(
      'a'.repeat(26) as ConversationId,
      '',
      [{ role: 'user', parts: [{ type: 'text', text: 'Hi' }] }],
      2000,
    )
    const write = (folder: string, seed: number) =>
      writeSession('opencode', history, { host, folder, now: 1e12, random: (length) => new Uint8Array(length).fill(seed) })
    const { id, path, command } = await write(home, 1)
    expect(run(command)).toEqual([home, 'session', 'import', path, home, '--session', id])
    expect(run((await write(join(home, 'gone'), 2)).command)).toEqual([])
  })

  it('resumes a session in its folder', (context) => {
    requiresPrograms(context, shell)
    const { home, run } = place('')
    mkdirSync(join(home, AWKWARD))
    const [drive, folder] =
      shell === 'pwsh' ? [`$null = New-PSDrive C FileSystem ${home}; `, `C:\\${AWKWARD}`] : ['', join(home, AWKWARD)]
    expect(run(drive + resumeCommand('codex', 'abc', folder, platform))).toEqual([join(home, AWKWARD), 'resume', 'abc'])
  })

  it('finds the vivim command after following the advice about the PATH', async (context) => {
    if (shell === 'pwsh') leaveOut(context, 'the advice for Windows names a dialog, not a command')
    requiresPrograms(context, shell)
    const { host, run } = place(worst)
    const path = (await applySetup(host, 'command', true)).files[0]?.path ?? ''
    const advice = pathAdvice(path, { SHELL: `/bin/${shell}`, PATH: '/usr/bin' }, 'linux')
    expect(run(`${advice?.split('\n')[1]}\nvivim 'a b'`).slice(-3)).toEqual(['--cli', '--', 'a b'])
    expect(pathAdvice(path, { PATH: dirname(path) }, 'linux')).toBeUndefined()
  })
})

it('gives Claude Code on Windows a hook that needs no shell', async () => {
  const { host, put, read } = agentHome(AWKWARD)
  await applySetup({ ...host, platform: 'win32', cliCommand: [put('vivim', ECHO, 0o755)] }, 'claude-code', true)
  const { command, args } = JSON.parse(read('.claude/settings.json')).hooks.SessionStart[0].hooks[0]
  expect(execFileSync(command, args, { encoding: 'utf8' })).toContain('recall\n--hook\nclaude-code\n')
})
