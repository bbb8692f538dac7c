import { expect, it } from 'vitest'
import { locateProgram } from './locate.ts'

const finder = { PATH: '/usr/bin:/bin:/usr/sbin:/sbin', HOME: '/Users/ada' }
const windows = { 'PATH': 'C:\\Windows', 'ProgramFiles': 'C:\\Program Files', 'ProgramFiles(x86)': 'C:\\Program Files (x86)' }

it.each([
  ['tailscale', 'darwin', finder, '/Applications/Tailscale.app/Contents/MacOS/Tailscale'],
  ['cloudflared', 'darwin', finder, '/opt/homebrew/bin/cloudflared'],
  ['tor', 'darwin', finder, '/opt/local/bin/tor'],
  ['tailscale', 'linux', finder, '/snap/bin/tailscale'],
  ['tailscale', 'win32', windows, 'C:\\Program Files\\tailscale\\tailscale.exe'],
  ['cloudflared', 'win32', windows, 'C:\\Program Files (x86)\\cloudflared\\cloudflared.exe'],
] as const)(
  'finds the program %s on %s in its default install folder when it is not on the PATH',
  (name, platform, env, installed) => {
    expect(locateProgram(name, platform, env, (path) => path === installed)).toBe(installed)
  },
)

it('finds a program on the PATH before looking in its default install folder, and skips relative PATH entries', () => {
  expect(locateProgram('tor', 'linux', { PATH: ':.:bin:/opt/mine' }, () => true)).toBe('/opt/mine/tor')
  expect(locateProgram('tor', 'linux', finder, () => false)).toBeUndefined()
})
