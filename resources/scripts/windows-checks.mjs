// @ts-check
// What stands in VIVIM's way on some Windows computers. On other systems these functions do nothing.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'

const windowsFolder = process.env['SystemRoot'] ?? 'C:/Windows'

/** @type {(program: string, args: string[]) => string} */
const outputOf = (program, args) =>
  process.platform === 'win32'
    ? (spawnSync(join(windowsFolder, 'System32', program), args, { encoding: 'utf8', windowsHide: true }).stdout ?? '')
    : ''

/** A warning if the Visual C++ runtime is missing, as on a fresh Windows. VIVIM then runs without the keychain. */
export function runtimeProblem(platform = process.platform, system = windowsFolder) {
  if (platform !== 'win32' || existsSync(join(system, 'System32/vcruntime140.dll'))) return undefined
  return [
    'The Microsoft Visual C++ Redistributable (x64) is not installed, so VIVIM cannot keep its key in Windows’ keychain.',
    'To install it, run: winget install Microsoft.VCRedist.2015+.x64',
  ].join('\n')
}

/** A warning if Smart App Control is on (state 1). In state 2 it only evaluates programs, and blocks none. */
export function appControlProblem(query = outputOf) {
  const policy = 'HKLM\\SYSTEM\\CurrentControlSet\\Control\\CI\\Policy'
  if (!/REG_DWORD\s+0x1\b/.test(query('reg.exe', ['query', policy, '/v', 'VerifiedAndReputablePolicyState']))) return undefined
  return [
    'Smart App Control is on. It may block the unsigned modules of VIVIM and of its build tools, and the app that “npm start” packs.',
    'If an error names a missing native binding, or says that the packed app does not run, that is the likely cause.',
    'It allows no exceptions. Run VIVIM in WSL, or see “App & browser control” in Windows Security.',
  ].join('\n')
}

/**
 * Lets all restricted app packages read the folder, as they can read Program Files. Without that, Chromium's sandboxed processes
 * crash in a folder that inherits an entry for another app's container (electron/electron#51761).
 * @param {string} folder of an Electron app
 */
export const allowSandboxToRead = (folder) => void outputOf('icacls.exe', [folder, '/grant', '*S-1-15-2-2:(OI)(CI)(RX)'])
