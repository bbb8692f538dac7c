/** The app's executable as the `vivim` command. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { standIn } from '../electron/launch.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

it('runs a CLI command against the desktop app’s running node, and exits with the command’s exit code', async (context) => {
  await requires(context, 'chromium')
  await using machine = await newMachine()
  await machine.serve()
  const { args, environment } = await standIn()
  const app = [...args, join(import.meta.dirname, '../../out/main/main.js'), '--cli', '--']
  const run = (...words: string[]) =>
    promisify(execFile)(process.execPath, [...app, ...words, '--data', machine.data], {
      env: { ...machine.environment, ...environment },
    })
  expect(JSON.parse((await run('list', '--json')).stdout)).toMatchObject({ items: [] })
  const { files } = JSON.parse((await run('setup', 'claude-desktop', '--preview', '--json')).stdout)
  expect(JSON.parse(files[0].content).mcpServers.vivim.args.join(' ')).toContain('--cli -- mcp --write')
  await expect(run('no-such-command')).rejects.toMatchObject({ code: 2 })
})
