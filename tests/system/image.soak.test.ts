/**
 * Builds the Containerfile with buildah, on a base made by debootstrap, and runs the Compose file's node and relay from it in a
 * network namespace. It needs root, Debian's mirror and the npm registry, but no container engine or image registry.
 */
import { execFile } from 'node:child_process'
import { chownSync, mkdirSync, readlinkSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { attempt } from '../../node-core/contract/attempt.ts'
import { createService, programPath } from '../../resources/cluster/service.ts'
import { packHeadless } from '../../resources/package/headless.mjs'
import { testFolder } from '../kit/cleanup.ts'
import { debianBase } from '../kit/nodes/docker-images.ts'
import { leaveOut, requiresPrograms } from '../kit/requires.ts'

const USER = 10_001
const deploy = join(import.meta.dirname, '../../resources/deploy')

interface ComposeService {
  command: string[] | null
  environment: Record<string, string>
  cap_drop: string[]
  tmpfs: string[]
  volumes: { target: string }[]
  secrets?: { source: string }[]
}

async function run([program = '', ...args]: readonly string[], variables: Record<string, string> = {}): Promise<string> {
  const env = { ...process.env, ...variables }
  return (await promisify(execFile)(programPath(program), args, { env, maxBuffer: 1 << 26 })).stdout.trim()
}

async function buildImage(folder: string, buildah: readonly string[]): Promise<void> {
  const base = await debianBase()
  const container = await run([...buildah, 'from', 'scratch'])
  const root = await run([...buildah, 'mount', container])
  await run(['cp', '-a', `${base}/.`, root])
  // Node and npm go where the official image has them.
  mkdirSync(`${root}/usr/local/lib/node_modules`)
  await run(['cp', process.execPath, `${root}/usr/local/bin/node`])
  await run(['cp', '-rL', join(realpathSync(programPath('npm')), '../..'), `${root}/usr/local/lib/node_modules/npm`])
  await run(['ln', '-s', '../lib/node_modules/npm/bin/npm-cli.js', `${root}/usr/local/bin/npm`])
  await run(['cp', '/etc/ssl/certs/ca-certificates.crt', `${root}/root/authorities.pem`])
  writeFileSync(
    `${root}/root/.npmrc`,
    `registry=${await run(['npm', 'config', 'get', 'registry'])}\ncafile=/root/authorities.pem\n`,
  )
  await run([...buildah, 'config', '--env', 'PATH=/usr/local/bin:/usr/bin:/bin', container])
  await run([...buildah, 'commit', '--rm', container, 'localhost/base'])

  packHeadless(join(folder, 'dist/npm'))
  const options = '--isolation chroot --format docker --pull-never --build-arg BASE=localhost/base --tag localhost/vivim'.split(
    ' ',
  )
  await run([...buildah, 'build', ...options, '--file', join(deploy, 'Containerfile'), join(folder, 'dist')])
}

it('builds an image that passes the self-test as its own user, and runs the Compose file’s node and relay', {
  timeout: 2_400_000,
}, async (context) => {
  if (process.getuid?.() !== 0) leaveOut(context, 'buildah without an engine needs root')
  requiresPrograms(context, 'buildah', 'debootstrap', 'docker-compose', 'ip', 'nsenter')
  const folder = testFolder()
  const buildah = ['buildah', '--storage-driver', 'vfs', '--root', join(folder, 'storage'), '--runroot', join(folder, 'run')]
  await buildImage(folder, buildah)
  const image = JSON.parse(await run([...buildah, 'inspect', '--type', 'image', 'localhost/vivim'])).Docker.config
  const container = await run([...buildah, 'from', '--pull-never', 'localhost/vivim'])
  // buildah sometimes mounts the image's own volume over the one that a command names.
  await run([...buildah, 'config', '--volume', '/data-', container])
  const composed = await run(['docker-compose', '--file', join(deploy, 'compose.yaml'), 'config', '--format', 'json'], {
    HOME: folder,
    VIVIM_DOMAIN: 'vivim.example.org',
  })

  await using cleanup = new AsyncDisposableStack()
  async function serviceOf(name: 'node' | 'relay') {
    const { command, environment, cap_drop, tmpfs, volumes, secrets = [] }: ComposeService = JSON.parse(composed).services[name]
    const namespace = `vivim-image-${process.pid}-${name}`
    await run(['ip', 'netns', 'add', namespace])
    /** A signal to buildah does not reach the command, so the processes are found by their namespace. */
    async function signal(name: NodeJS.Signals): Promise<void> {
      for (const pid of (await run(['ip', 'netns', 'pids', namespace])).split('\n').filter(Boolean))
        attempt(() => readlinkSync(`/proc/${pid}/exe`).endsWith('/node') && process.kill(Number(pid), name))
    }
    cleanup.defer(async () => {
      await signal('SIGKILL')
      await run(['ip', 'netns', 'delete', namespace])
    })
    await run(['ip', '-n', namespace, 'link', 'set', 'lo', 'up'])
    function mount(target: string, content?: string): string {
      const source = join(folder, name + target.replaceAll('/', '-'))
      if (content) writeFileSync(source, content, { mode: 0o400 })
      else mkdirSync(source, { mode: 0o700 })
      chownSync(source, USER, USER)
      return `--volume=${source}:${target}`
    }
    const line = [
      ...['nsenter', `--net=/run/netns/${namespace}`, ...buildah, 'run', '--isolation=chroot', `--cap-drop=${cap_drop.join()}`],
      ...Object.entries(environment).map(([variable, value]) => `--env=${variable}=${value}`),
      ...[...tmpfs, ...volumes.map(({ target }) => target)].map((target) => mount(target)),
      ...(name === 'node' ? [mount('/turn/secret', 'a TURN secret for this test')] : []),
      ...secrets.map(({ source }) => mount(`/run/secrets/${source}`, 'a passphrase for this test\n')),
      container,
      '--',
    ]
    const exec = (...words: string[]): Promise<string> => run([...line, ...words])
    const service = createService({
      program: programPath('nsenter'),
      args: [...line.slice(1), ...image.Entrypoint, ...(command ?? image.Cmd)],
      cwd: folder,
      logFile: join(folder, `${name}.log`),
      ready: () => exec(...image.Healthcheck.Test.slice(1)).then(() => true),
    })
    async function stop(): Promise<void> {
      await signal(image.StopSignal)
      await expect.poll(() => service.running, { timeout: 60_000 }).toBe(false)
    }
    return { exec, stop, start: service.start, log: service.log }
  }

  const node = await serviceOf('node')
  expect(await node.exec('stat', '--format=%u', '/proc/self/', '/data')).toBe(`${USER}\n${USER}`)
  expect(await node.exec('vivim', 'self-test')).toContain('The self-test passed')
  await node.start()
  expect(await node.exec('vivim', 'link')).toMatch(/^https:\/\/vivim\.example\.org\/#link=/)
  const account = async () => JSON.parse(await node.exec('vivim', 'status', '--json')).status.account.did
  const did = await account()
  await node.stop()
  expect(await account()).toBe(did)
  expect(node.log()).toContain('Stopping')
  expect(node.log()).not.toContain('#link=')

  const relay = await serviceOf('relay')
  await relay.start()
  expect(relay.log()).toContain('/dns/vivim.example.org/tcp/4748')
  await relay.stop()
})
