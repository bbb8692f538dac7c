import { expect, it } from 'vitest'
import { agentHome } from '../../../tests/kit/services/agent-home.ts'
import { launchOutsideJob } from './launch.ts'

/** Like WMI, it starts the command line with only the given variables and no pipes. */
const STAND_IN = `#!${process.execPath}
const { line, variables } = JSON.parse(process.env.VIVIM_LAUNCH)
const env = Object.fromEntries(variables.map((one) => one.split('=')))
console.log(String(require('child_process').spawn(line, { shell: true, env, stdio: 'ignore' }).pid))`

it.skipIf(process.platform === 'win32').for([
  ['the answer of a node that WMI started', STAND_IN, 'a b\\'],
  ['nothing if WMI is refused', '#!/bin/sh\nexit 1', ''],
] as const)('returns %s', async ([, powershell, expected]) => {
  const { home, put } = agentHome()
  put('System32/WindowsPowerShell/v1.0/powershell.exe', powershell, 0o755)
  const args = ['-e', 'fs.writeFileSync(process.env.VIVIM_ANSWER_FILE, process.argv[1])', 'a b\\']
  expect(await launchOutsideJob({ args, cwd: home, env: {}, signal: new AbortController().signal, onStart() {} }, home)).toBe(
    expected,
  )
})
