import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { agentHome } from '../../../tests/kit/services/agent-home.ts'
import { newestVersion } from '../../adapters/storage-sqlite/migrate.ts'
import { migrations } from '../../app/migrations.ts'
import { beforeOpening } from '../../bin/client/before-opening.ts'
import type { AgentHost } from '../host.ts'
import { installCopy, installedCopy, launcherOf, removeCopy, SCHEMA } from './installed-copy.ts'
import { type Run, userService } from './service.ts'

function machine() {
  const { home, host, put } = agentHome('o’neil’s "home" $x')
  /** A package whose Node is a script that prints the program. */
  function release(version: string, node = 'test "$1" = -e || cat "$1"'): AgentHost {
    put(`${version}/package.json`, '{}')
    put(`${version}/out/node/vivim.js.map`, '')
    const script = `#!/bin/sh\ntest "$1" = --version && exec echo v26.0.0\n${node}\n`
    const cliCommand = [put(`${version}/node`, script, 0o755), put(`${version}/out/node/vivim.js`, version)]
    return { ...host, version, cliCommand, dataDirectory: join(home, 'data') }
  }
  const launcher = join(host.agentFolders.installation, 'vivim')
  const running = (): string => execFileSync(launcher, { encoding: 'utf8' })
  const copies = (): string[] => readdirSync(host.agentFolders.installation).filter((name) => /^\d/.test(name))
  const setSchema = (schema: number) =>
    writeFileSync(launcher, readFileSync(launcher, 'utf8').replace(/schema \d+/, `schema ${schema}`))
  return { home, put, release, running, copies, setSchema }
}

it('knows the newest schema', () => expect(SCHEMA).toBe(newestVersion(migrations)))

describe.skipIf(process.platform === 'win32')('the installed copy', () => {
  it('runs after its source is overwritten and deleted', async () => {
    const { home, put, release, running } = machine()
    const host = release('1.0.0')
    expect([await installCopy(host), await installCopy(host)]).toEqual([true, false])
    put('1.0.0/out/node/vivim.js', 'half a build')
    rmSync(join(home, '1.0.0'), { recursive: true })
    expect(running()).toBe('1.0.0')
    expect([await removeCopy(host), existsSync(host.agentFolders.installation)]).toEqual([[], false])
  })

  it('leaves the user’s files in its folder when it is replaced or removed', async () => {
    const { put, release } = machine()
    const host = release('2.0.0')
    const own = ['0.5.0-backup', '2026', 'library']
    for (const name of own) utimesSync(join(put(`.local/lib/vivim/${name}/store.db`, 'mine'), '..'), 0, 0)
    for (const one of [release('1.0.0'), host]) await installCopy(one)
    expect(await removeCopy(host)).toEqual([])
    expect(readdirSync(host.agentFolders.installation)).toEqual(own)
  })

  it('neither replaces nor removes a file of the user’s that has the launcher’s name', async () => {
    const { put, release, running } = machine()
    const host = release('1.0.0')
    put('.local/lib/vivim/vivim', '#!/bin/sh\nprintf mine\n', 0o755)
    await expect(installCopy(host)).rejects.toMatchObject({ code: 'conflict' })
    await removeCopy(host)
    expect(running()).toBe('mine')
  })

  it('is replaced by an older release only after a roll-back', async () => {
    const { release, running } = machine()
    for (const version of ['1.9.0', '1.10.0', '1.10.0-beta.1', '1.9.0']) await installCopy(release(version))
    expect(running()).toBe('1.10.0')
    await installCopy(release('1.9.0'), true)
    expect(running()).toBe('1.9.0')
  })

  it('stays if the new one does not run', async () => {
    const { release, running, copies } = machine()
    await installCopy(release('1.0.0'))
    await expect(installCopy(release('2.0.0', 'echo "libicu not found" >&2; exit 1'))).rejects.toMatchObject({
      detail: expect.stringContaining('libicu not found'),
    })
    expect([running(), copies().length]).toEqual(['1.0.0', 1])
  })

  it('is made again if one of its files is gone', async () => {
    const { release, running } = machine()
    const host = release('1.0.0')
    await installCopy(host)
    rmSync(join((await installedCopy(host))?.folder ?? '', 'node'))
    await installCopy(host)
    expect(running()).toBe('1.0.0')
  })

  it('keeps one predecessor', async () => {
    const { release, copies } = machine()
    for (const host of ['1.0.0', '2.0.0', '3.0.0'].map((version) => release(version))) {
      await installCopy(host)
      utimesSync((await installedCopy(host))?.folder ?? '', 0, 0)
    }
    expect(copies().map((name) => name[0])).toEqual(['2', '3'])
  })

  it('is started on Windows by a Node and a module whose paths never change', async () => {
    const { release } = machine()
    const hosts = ['1.0.0', '2.0.0'].map((version) => ({ ...release(version), platform: 'win32' as const }))
    for (const host of hosts) {
      await installCopy(host)
      const [node = '', module = ''] = launcherOf(hosts[0] ?? host)
      expect(execFileSync(node, [module], { encoding: 'utf8' })).toContain(`import './${host.version}-`)
    }
    for (const host of hosts.slice(1))
      expect([await removeCopy(host), existsSync(host.agentFolders.installation)]).toEqual([[], false])
  })

  it('is replaced before a newer schema only for the store that was set up', async () => {
    const { home, release, running, setSchema } = machine()
    await installCopy(release('1.0.0'))
    const next = release('2.0.0')
    await beforeOpening(next, false)
    setSchema(SCHEMA - 1)
    await beforeOpening({ ...next, dataDirectory: join(home, 'other') }, false)
    expect(running()).toBe('1.0.0')
    await beforeOpening(next, false)
    expect(running()).toBe('2.0.0')
  })

  it('gets the app’s files and keeps its Node before the app upgrades the store', async () => {
    const { home, release, running, setSchema } = machine()
    await installCopy(release('1.0.0'))
    setSchema(SCHEMA - 1)
    const app = { ...release('2.0.0', 'exit 1'), cliCommand: ['VIVIM', '--cli', '--'] }
    await expect(beforeOpening(app, false, join(home, 'missing'))).rejects.toMatchObject({ code: 'command-outdated' })
    expect(running()).toBe('1.0.0')
    await beforeOpening(app, false, join(home, '2.0.0'))
    expect(running()).toBe('2.0.0')
  })

  describe('with Node 24', () => {
    async function outdated() {
      const made = machine()
      const first = made.release('1.0.0')
      await installCopy(first)
      made.setSchema(SCHEMA - 1)
      const node = async () => join((await installedCopy(first))?.folder ?? '', 'node')
      writeFileSync(await node(), readFileSync(await node(), 'utf8').replace('v26.0.0', 'v24.24.0'))
      const next = made.release('2.0.0')
      const app = { ...next, cliCommand: ['VIVIM', '--cli', '--'] }
      const state = async () => [made.running(), execFileSync(await node(), ['--version'], { encoding: 'utf8' }).trim()]
      return { ...made, next, app, root: join(made.home, '2.0.0'), state }
    }

    it('stays as it is when a packaged app refuses to upgrade the store', async () => {
      const { app, root, state, copies } = await outdated()
      await expect(beforeOpening(app, false, root)).rejects.toMatchObject({
        code: 'command-outdated',
        detail: expect.stringContaining('needs Node 26, and has v24.24.0'),
      })
      expect([await state(), copies().length]).toEqual([['1.0.0', 'v24.24.0'], 1])
    })

    it('gets the Node of a newer command', async () => {
      const { next, state } = await outdated()
      await beforeOpening(next, false)
      expect(await state()).toEqual(['2.0.0', 'v26.0.0'])
    })

    it('gets the packaged Node of an app that runs from a checkout', async () => {
      const { put, app, root, state } = await outdated()
      const name = `node-${process.platform}-${process.arch}`
      put('2.0.0/package.json', JSON.stringify({ optionalDependencies: { [name]: '26.0.0' } }))
      put(`2.0.0/node_modules/${name}/bin/node`, readFileSync(join(root, 'node'), 'utf8'), 0o755)
      await beforeOpening(app, false, root)
      expect(await state()).toEqual(['2.0.0', 'v26.0.0'])
    })
  })

  it('keeps one path for Node on macOS', async () => {
    const { release, running } = machine()
    for (const version of ['1.0.0', '2.0.0']) {
      const host = { ...release(version, 'printf %s "$0"'), platform: 'darwin' as const }
      await installCopy(host)
      expect(running()).toBe(join(host.agentFolders.installation, 'node'))
    }
  })

  it('gets a new launcher if the old one names a home that has moved', async () => {
    const { release, running } = machine()
    const host = release('1.0.0')
    await installCopy(host)
    const [launcher = ''] = launcherOf(host)
    writeFileSync(launcher, readFileSync(launcher, 'utf8').replaceAll('.local', 'gone'))
    await installCopy(host)
    expect(running()).toBe('1.0.0')
  })

  it('does not open a rolled-back store by itself until the user has upgraded it again', async () => {
    const { put, release } = machine()
    const host = release('1.0.0')
    put('data/rolled-back', `${SCHEMA}\n`)
    await expect(beforeOpening(host, true)).rejects.toMatchObject({ detail: expect.stringContaining('rolled back') })
    await beforeOpening(host, false)
    await expect(beforeOpening(host, true)).resolves.toBeUndefined()
  })
})

describe('the service', () => {
  function serviceOn(platform: NodeJS.Platform, refused = '') {
    const { host, put, files } = agentHome()
    const calls: string[] = []
    const run: Run = async (_, ...args) => {
      calls.push(args.find((word) => !word.startsWith('-')) ?? '')
      if (args.includes(refused)) throw new Error('refused')
    }
    return { service: userService({ ...host, platform, dataDirectory: '/R&D 100%' }, run), calls, put, files }
  }

  it.each([
    ['linux', '"serve" "--service" "--data" "/R&D 100%%"', ['enable', 'reset-failed', 'restart', 'disable']],
    [
      'darwin',
      '<string>--service</string><string>--data</string><string>/R&amp;D 100%</string>',
      ['bootout', 'bootstrap', 'bootout'],
    ],
  ] as const)('of %s is written, started and removed', async (platform, line, expected) => {
    const { service, calls, files } = serviceOn(platform)
    await service.install(undefined)
    expect(readFileSync(service.path, 'utf8')).toContain(line)
    await service.remove()
    expect([calls, files()]).toEqual([expected, {}])
  })

  it('of an earlier release is no longer throttled after a restart on macOS', async () => {
    const { service, calls } = serviceOn('darwin')
    await service.install(undefined)
    const text = readFileSync(service.path, 'utf8')
    writeFileSync(service.path, text.replace(/.*ProcessType.*\n/, ''))
    await service.restart()
    expect([readFileSync(service.path, 'utf8'), calls.slice(2)]).toEqual([text, ['bootout', 'bootstrap']])
  })

  it('leaves no unit that systemd has refused', async () => {
    const { service, files } = serviceOn('linux', 'enable')
    await expect(service.install(undefined)).rejects.toMatchObject({ detail: 'The service did not start: refused' })
    expect(files()).toEqual({})
  })

  it('leaves a unit of the user’s own alone', async () => {
    const { service, calls, put, files } = serviceOn('linux')
    put('.config/systemd/user/vivim.service', '[Service]\n')
    await expect(service.install(undefined)).rejects.toMatchObject({ detail: expect.stringContaining('your own') })
    await service.remove()
    expect([calls, Object.values(files())]).toEqual([[], ['[Service]\n']])
  })
})
