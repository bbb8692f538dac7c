import { mkdirSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { testFolder } from '../../tests/kit/cleanup.ts'
import { snapOf } from '../contract/snap-folder.ts'
import { readConfig } from './config.ts'

it.each([
  ['/home/ada/snap/code/182/.local/share', 'code'],
  ['/home/ada/snap/code-insiders/x1', 'code-insiders'],
  ['/home/ada/.snap/data/waveterm/current/.config', 'waveterm'],
  ['/home/snap/.local/share', undefined],
  ['/home/ada/snap/photos/data', undefined],
])('names the snap of %s as %s', (path, name) => {
  expect(snapOf(path)).toBe(name)
})

describe.skipIf(process.platform === 'win32')('in a snap’s terminal', () => {
  function terminal() {
    const snap = join(testFolder(), 'snap/code/182')
    return { XDG_DATA_HOME: join(snap, '.local/share'), XDG_CONFIG_HOME: join(snap, '.config') }
  }

  it('puts a new library, its passphrase and its service into the usual folders', () => {
    expect(readConfig({}, terminal(), 'linux')).toMatchObject({
      dataDirectory: join(homedir(), '.local/share/vivim'),
      configDirectory: join(homedir(), '.config/vivim'),
      agentFolders: { config: join(homedir(), '.config') },
    })
  })

  it('still opens a library that is in the snap’s folder', () => {
    const env = terminal()
    const [dataDirectory, configDirectory] = Object.values(env).map((folder) => join(folder, 'vivim'))
    for (const folder of [dataDirectory, configDirectory]) mkdirSync(folder, { recursive: true })
    expect(readConfig({}, env, 'linux')).toMatchObject({ dataDirectory, configDirectory })
  })
})
