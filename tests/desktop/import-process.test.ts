/** The app starts the process of a large import for its node, and passes their messages on. */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { launchApp } from '../electron/launch-app.ts'
import { requires } from '../kit/requires.ts'
import { writeAgentSession } from '../kit/services/agent-history.ts'

it('imports a folder, which counts as a large import', async (test) => {
  await requires(test, 'desktop')
  await using app = await launchApp()
  const page = await app.firstWindow()
  await expect.poll(() => page.evaluate(async () => (await fetch('/api/v1/account')).status), { timeout: 60_000 }).toBe(200)
  writeAgentSession(app.home, 'claude-code', app.folder, 'Count the walnuts')
  const program = join(import.meta.dirname, '../../out/node/vivim.js')
  const vivim = (...words: string[]) =>
    promisify(execFile)(process.execPath, [program, ...words, '--data', app.data], { env: { HOME: app.home } })
  await vivim('import', join(app.home, '.claude/projects'))
  expect((await vivim('search', 'walnuts')).stdout).toContain('Count the walnuts')
  expect(await app.quit()).toBe(0)
})
