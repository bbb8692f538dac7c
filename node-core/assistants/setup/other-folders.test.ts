import { join } from 'node:path'
import { expect, it } from 'vitest'
import { agentHome } from '../../../tests/kit/services/agent-home.ts'
import { agentFolders } from '../../config/agent-folders.ts'
import { recallEdits } from './hooks.ts'
import { recogniseFolder } from './other-folders.ts'
import { applySetup, describeOthers } from './setup.ts'

it('lets the app find a CODEX_HOME that only the shell’s setup saw', async () => {
  const { home, host } = agentHome()
  const [app, folder] = [{ ...host, dataDirectory: join(home, 'data') }, join(home, 'work')]
  const shell = { ...app, agentFolders: agentFolders({ HOME: home, CODEX_HOME: folder }, 'linux') }
  await applySetup(shell, 'codex', true)
  expect([await describeOthers(app), await describeOthers(shell)]).toMatchObject([
    [{ target: 'codex', folder, installed: true }],
    [],
  ])
})

it.each([
  ['a/config.toml', 'codex'],
  ['a/.claude.json', 'claude-code'],
  ['b/.gemini/settings.json', 'gemini-cli'],
])('recognises the folder of %s', (name, target) => {
  const { host, put } = agentHome()
  expect(recogniseFolder(host, join(put(name, ''), '..')).target).toBe(target)
})

it.each(['~/notes', '~/missing/.codex', '.codex', '~/.codex'])('refuses the folder %s', (path) => {
  const { host, put } = agentHome()
  for (const name of ['notes/a', '.codex/config.toml']) put(name, '')
  expect(() => recogniseFolder(host, path)).toThrow()
})

it('gives an agent in WSL a hook that starts the Windows program, and knows that hook again', async () => {
  const { host } = agentHome()
  const inWsl = {
    ...host,
    platform: 'win32' as const,
    cliCommand: ['C:\\My Apps\\VIVIM.exe', '--cli', '--'],
    agentFolders: { ...host.agentFolders, gemini: '\\\\wsl.localhost\\Ubuntu\\home\\pat\\.gemini' },
  }
  const [edit] = await recallEdits(inWsl, 'gemini-cli', ['--data', 'C:\\d'])
  const text = edit?.apply(undefined, true) ?? ''
  expect(JSON.parse(text).hooks.SessionStart[0].hooks[0].command).toBe(
    `env WSLENV=GEMINI_CLI_HOME/p GEMINI_CLI_HOME=/home/pat '/mnt/c/My Apps/VIVIM.exe' --cli -- recall --hook gemini-cli --data 'C:'\\\\'d'`,
  )
  expect(edit?.has(text)).toBe(true)
})
