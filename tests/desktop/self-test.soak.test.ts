/** `--self-test` of the built app, on the stand-in for Electron. The release workflow runs it in the installed packages. */
import { execFile } from 'node:child_process'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { standIn } from '../electron/launch.ts'
import { newMachine } from '../kit/nodes/machine.ts'
import { requires } from '../kit/requires.ts'

it('tests the node, opens a window, runs a page and speaks MCP, without creating the user’s library or profile', {
  timeout: 400_000,
}, async (context) => {
  await requires(context, 'chromium')
  await using machine = await newMachine()
  const { args, environment } = await standIn({ headless: true })
  const report = join(machine.folder, 'report.txt')
  // The app starts its executable again. The stand-in hides its variable from what it starts, so an argument restores it.
  const restore = `data:text/javascript,${encodeURIComponent(`Object.assign(process.env, ${JSON.stringify(environment)})`)}`
  const app = [
    '--import',
    restore,
    ...args,
    join(import.meta.dirname, '../../out/main/main.js'),
    '--self-test',
    `--report=${report}`,
  ]
  // A node that used this setting could not start.
  const env = { ...machine.environment, ...environment, VIVIM_TLS_CERT: 'missing.pem', VIVIM_TLS_KEY: 'missing.key' }
  const { stdout } = await promisify(execFile)(process.execPath, app, { env }).catch((error) =>
    expect.fail(error.stdout + error.stderr),
  )
  for (const part of ['large share', 'ONNX Runtime', 'hook', 'MCP call', 'window', 'running page', 'MCP'])
    expect(stdout).toMatch(new RegExp(`^ok +${part} `, 'm'))
  expect(await readFile(report, 'utf8')).toBe(stdout)
  const files = await readdir(machine.folder, { recursive: true })
  // The stand-in's own browser may start before the app has moved the profile, and still writes while it is killed.
  const ofBrowser = /stand-in-browser|vivim-(node|self-test-\w+)$/
  expect(files.filter((name) => /vivim/i.test(name) && !ofBrowser.test(name))).toEqual([])
})
