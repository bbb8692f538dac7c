/** The app's executable as the `vivim` command. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { standIn } from '../electron/launch.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'
import { startMcp } from '../kit/services/agent-history.ts'

it('runs a CLI command against the desktop app’s running node, and exits with the command’s exit code', async (context) => {
  await requires(context, 'chromium')
  await using machine = await newMachine()
  await machine.serve()
  const { args, environment } = await standIn()
  const app = [...args, join(import.meta.dirname, '../../out/main/main.js'), '--cli', '--']
  const runWith = (variables: object, ...words: string[]) =>
    promisify(execFile)(process.execPath, [...app, ...words, '--data', machine.data], {
      env: { ...machine.environment, ...environment, ...variables },
    })
  const run = (...words: string[]) => runWith({}, ...words)
  expect(JSON.parse((await run('list', '--json')).stdout)).toMatchObject({ items: [] })
  const { files } = JSON.parse((await run('setup', 'claude-desktop', '--preview', '--json')).stdout)
  expect(JSON.parse(files[0].content).mcpServers.vivim.args.join(' ')).toContain('--cli -- mcp --write')
  await expect(run('no-such-command')).rejects.toMatchObject({ code: 2 })

  // The stand-in's `process.stdin` has ended, as Electron's has on Windows.
  const mcp = run('mcp')
  mcp.child.stdin?.end('{"jsonrpc":"2.0","id":1,"method":"tools/list"}\n')
  expect((await mcp).stdout).toContain('read_conversation')

  await run('setup', '--at-login')
  if (process.platform === 'linux')
    expect(await readFile(join(machine.folder, 'home/.config/autostart/vivim.desktop'), 'utf8')).toContain(machine.data)
  expect((await machine.vivim(['setup', '--at-login'])).code).toBe(2)

  const portable = { PORTABLE_EXECUTABLE_FILE: 'VIVIM.exe', PORTABLE_EXECUTABLE_APP_FILENAME: 'vivim-node' }
  await expect(runWith(portable, 'share', '--last', '--link', '--yes')).rejects.toThrow('cannot tell which folder')
  const named = { ...portable, VIVIM_WORKING_FOLDER: machine.folder }
  await expect(runWith(named, 'share', '--last', '--link', '--yes')).rejects.toThrow(basename(machine.folder))
})

it('gives the app’s command no keys while the app is closed, so its tools say to open VIVIM', async (context) => {
  await requires(context, 'chromium')
  await using machine = await newMachine()
  await machine.done(['import', '-'], { input: 'Walnuts ripen in October.' })
  const { args, environment } = await standIn()
  Object.assign(machine.environment, environment)
  const app = [process.execPath, ...args, join(import.meta.dirname, '../../out/main/main.js'), '--cli', '--']
  await using mcp = await startMcp(machine, [...app, ...machine.line(['mcp']).slice(2)])
  await expect(mcp.call('list_conversations')).rejects.toThrow('Open and unlock the VIVIM app')
})
