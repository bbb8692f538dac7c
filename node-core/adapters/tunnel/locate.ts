/** Finds a tunnel's program. An app that starts from a desktop has a short PATH, and some installers add nothing to it. */
import { accessSync, constants, statSync } from 'node:fs'
import { posix, win32 } from 'node:path'

type Environment = Readonly<Record<string, string | undefined>>

function unixCandidates(name: string, platform: NodeJS.Platform, { PATH = '', HOME = '' }: Environment): string[] {
  const system = platform === 'darwin' ? ['/opt/homebrew/bin', '/opt/local/bin'] : ['/snap/bin', '/home/linuxbrew/.linuxbrew/bin']
  const folders = [...PATH.split(':'), '/usr/local/bin', '/usr/bin', '/usr/sbin', ...system, posix.join(HOME, '.local/bin')]
  const bundles = platform === 'darwin' && name === 'tailscale' ? ['/Applications', posix.join(HOME, 'Applications')] : []
  return [
    ...folders.map((folder) => posix.join(folder, name)),
    ...bundles.map((folder) => posix.join(folder, 'Tailscale.app/Contents/MacOS/Tailscale')),
  ].filter(posix.isAbsolute)
}

function windowsCandidates(name: string, env: Environment): string[] {
  const under = (variable: string, folder: string): string => (env[variable] ? win32.join(env[variable], folder) : '')
  return [
    ...(env['PATH'] ?? '').split(';'),
    under('ProgramFiles', name),
    under('ProgramFiles(x86)', name),
    under('SystemRoot', 'System32/OpenSSH'),
    under('LOCALAPPDATA', 'Microsoft/WinGet/Links'),
    under('USERPROFILE', 'scoop/shims'),
    under('ProgramData', 'chocolatey/bin'),
  ]
    .filter(win32.isAbsolute)
    .map((folder) => win32.join(folder, `${name}.exe`))
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK)
    return statSync(path).isFile()
  } catch {
    return false
  }
}

/** Searches the PATH, then the usual install folders. Relative folders are skipped. */
export const locateProgram = (
  name: string,
  platform: NodeJS.Platform = process.platform,
  env: Environment = process.env,
  exists: (path: string) => boolean = isExecutable,
): string | undefined =>
  (platform === 'win32' ? windowsCandidates(name, env) : unixCandidates(name, platform, env)).find((path) => exists(path))
