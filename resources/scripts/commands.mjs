// @ts-check
// The npm scripts. `run.mjs` starts this file on the pinned Node, once the dependencies are installed.
import { randomInt } from 'node:crypto'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { releaseGroups } from '../../tests/kit/release-groups.ts'
import { ensureBuilt } from './build.mjs'
import { check } from './check.mjs'
import { fetchElectron } from './electron-binary.mjs'
import { cache, callerFolder, fail, root, runNode, say } from './runtime.mjs'
import { start } from './start.mjs'
import { test } from './test.mjs'
import { verify } from './verify.mjs'
import { appControlProblem } from './windows-checks.mjs'

/** @type {Record<string, (args: string[]) => Promise<number>>} */
const commands = {
  async start(args) {
    await ensureBuilt()
    return await start(args)
  },
  'uninstall-app': async () => (await import('./app-install.mjs')).uninstallApp(),
  async demo(args) {
    // With any argument, the demo only prints its help.
    if (args.length === 0) await ensureBuilt()
    return await runNode([join(root, 'resources/demo/demo.ts'), ...args])
  },
  async cluster() {
    await ensureBuilt()
    return await runNode([join(root, 'resources/cluster/main.ts')])
  },
  async test(args) {
    await ensureBuilt()
    return await test(args, { suite: 'quick' })
  },
  async 'test:full'(args) {
    await ensureBuilt()
    return await test(args, { suite: 'full' })
  },
  async 'test:release'(args) {
    const firstOption = args.findIndex((arg) => arg.startsWith('-'))
    const groups = firstOption < 0 ? args : args.slice(0, firstOption)
    if (groups.some((name) => !Object.hasOwn(releaseGroups, name))) {
      say(`Usage: npm run test:release [-- GROUP…], where GROUP is one of: ${Object.keys(releaseGroups).join(', ')}`)
      return 2
    }
    await ensureBuilt()
    return await test(args.slice(groups.length), { suite: 'release', environment: { VIVIM_GROUPS: groups.join() } })
  },
  async 'test:soak'(args) {
    await ensureBuilt()
    const seed = process.env['VIVIM_TEST_SEED'] ?? String(randomInt(1_000_000))
    say(`Repeat this run with VIVIM_TEST_SEED=${seed}`)
    return await test(args, { environment: { VIVIM_SOAK: '1', VIVIM_TEST_SEED: seed } })
  },
  /** Lists the lines of `social`, `network`, `account` and `log` that the quick and full suites never run. */
  async 'test:coverage'(args) {
    await ensureBuilt()
    return await test(['--coverage', ...args], { suite: 'quick,full' })
  },
  'test:mutation': async (args) => (await import('./mutation.mjs')).testMutants(args),
  async 'test:desktop'(args) {
    await ensureBuilt()
    // One app at a time: windows of two would take the focus from each other.
    return (await fetchElectron()) ? await test(['--maxWorkers=1', ...args], { projects: ['desktop'] }) : 1
  },
  check,
  verify,
  /** npm runs this when it installs the project from a Git URL. */
  async prepare() {
    await ensureBuilt()
    return 0
  },
  async build() {
    await ensureBuilt({ force: true })
    return 0
  },
  async dist() {
    await ensureBuilt()
    return await runNode([join(root, 'resources/package/run.mjs'), 'dist'])
  },
  async 'dist:npm'() {
    await ensureBuilt()
    return await runNode([join(root, 'resources/package/run.mjs'), 'npm'])
  },
  async 'dist:check'() {
    await ensureBuilt()
    return await runNode([join(root, 'resources/package/run.mjs'), 'check'])
  },
  async vivim(args) {
    await ensureBuilt()
    return await runNode([join(root, 'out/node/vivim.js'), ...args], { cwd: callerFolder })
  },
  async docs() {
    const { writeLists } = await import('../site/generated-lists.ts')
    await writeLists(root)
    return 0
  },
  site: (args) => runNode([join(root, 'resources/site/build.mjs'), ...args], { cwd: callerFolder }),
  dev,
  bench,
  screens,
  format: () => runNode([join(root, 'node_modules/@biomejs/biome/bin/biome'), 'check', '--write', '.']),
}

/** The node from source, started again at every change, beside Vite's server for the page. */
async function dev(/** @type {string[]} */ args) {
  const page = runNode([join(root, 'resources/scripts/dev.mjs')])
  const own = ['serve', '--generate-passphrase', '--data', join(cache, 'dev-data')]
  const node = runNode(['--watch', '--watch-preserve-output', join(root, 'node-core/bin/vivim.ts'), ...own, ...args])
  return Math.max(...(await Promise.all([page, node])))
}

/** A benchmark of tests/bench by its name; it prints JSON. */
async function bench(/** @type {string[]} */ given) {
  const [name, ...args] = given[0]?.startsWith('--against') ? ['against', ...given] : given
  const folder = join(root, 'tests/bench')
  const names = existsSync(folder) ? readdirSync(folder).filter((file) => /^[a-z-]+\.ts$/.test(file)) : []
  if (!name || !names.includes(`${name}.ts`)) {
    say(`Usage: npm run bench -- NAME [--size N], where NAME is one of: ${names.map((file) => file.slice(0, -3)).join(', ')}`)
    return 2
  }
  await ensureBuilt()
  return await runNode(['--expose-gc', join(folder, `${name}.ts`), ...args])
}

/** Pictures of every screen, for people to look at. */
async function screens(/** @type {string[]} */ args) {
  await ensureBuilt()
  return await runNode([join(root, 'tests/screens/screens.ts'), ...args], { cwd: callerFolder })
}

const [name = '', ...args] = process.argv.slice(2)
const command = Object.hasOwn(commands, name) ? commands[name] : undefined
if (!command) fail(`Usage: node run.mjs ${Object.keys(commands).join(' | ')}`)
const appControl = /^(start|test|build|demo)/.test(name) ? appControlProblem() : undefined
if (appControl) say(appControl)
process.exitCode = await command(args)
