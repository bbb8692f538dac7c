/** A release as a peer: built once from git history, with the installed dependencies, and run as a real process. */
import { execFile, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { copyFile, mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Machine, type MachineOptions, newMachine } from './machine.ts'

/** The current release. */
export const RELEASE_COMMIT = '09953f56'
/**
 * The commits of the releases that have mailboxes, by version. `tests/compat/0.1.0` is from 64740b7, and the folders of the two
 * later builds of 0.1.0 have their commit in their name.
 */
export const releases = {
  '0.2.0': '625dfd63',
  '0.3.0': 'bbe44e53',
  '0.4.0': 'afafb8b3',
  '0.5.0': '193c9774',
  '0.6.0': '75e879c4',
  '0.7.0': '187cfaa0',
  '0.8.0': 'f0e1e9ec',
  '0.9.0': 'dca24f76',
  '0.10.0': RELEASE_COMMIT,
} as const
const root = join(import.meta.dirname, '../../..')
/** Inside `node_modules`, so that the bundle finds the installed native modules. */
const folderOf = (commit: string): string => join(root, 'node_modules/.cache/vivim', `release-${commit}`)
const programOf = (commit: string): string => join(folderOf(commit), 'out/node/vivim.js')
const run = promisify(execFile)

/** Why the release cannot be built here, or undefined if it can. */
export function releaseMissing(): string | undefined {
  if (
    existsSync(programOf(RELEASE_COMMIT)) ||
    spawnSync('git', ['cat-file', '-e', `${RELEASE_COMMIT}^{commit}`], { cwd: root }).status === 0
  )
    return
  return `this clone lacks the release commit ${RELEASE_COMMIT} (try git fetch --unshallow)`
}

async function build(commit: string, name: string): Promise<void> {
  const [cached, program] = [folderOf(name), programOf(name)]
  if (existsSync(program)) return
  await mkdir(join(cached, '..'), { recursive: true })
  // Vite treats sources under `node_modules` as dependencies, so they are unpacked elsewhere.
  const source = await mkdtemp(join(tmpdir(), 'vivim-release-'))
  const fresh = await mkdtemp(`${cached}-`)
  try {
    await run('git', ['archive', '--output', join(source, 'source.tar'), commit], { cwd: root })
    await run('tar', ['-xf', 'source.tar'], { cwd: source })
    await symlink(join(root, 'node_modules'), join(source, 'node_modules'), 'junction')
    // A peer needs neither the desktop shell nor the UI, which take most of the build time.
    const script = join(source, 'resources/scripts/bundle.mjs')
    if (name === commit)
      await writeFile(
        script,
        (await readFile(script, 'utf8')).replace(/^await (buildApp|bundleWorker|bundleExtension)\(.*$/gm, ''),
      )
    await run(process.execPath, [script, join(fresh, 'out')], { cwd: source })
    await copyFile(join(source, 'package.json'), join(fresh, 'package.json'))
    await rename(fresh, cached).catch((error: unknown) => {
      // Another test process may have finished the same build first.
      if (!existsSync(program)) throw error
    })
  } finally {
    await Promise.all([source, fresh].map((folder) => rm(folder, { recursive: true, force: true })))
  }
}

const building = new Map<string, Promise<void>>()

/** The path of a commit's `vivim` command, which is built on first use. It serves the UI only `withPage`. */
export async function builtProgram(commit: string, { withPage = false } = {}): Promise<string> {
  const name = withPage ? `${commit}-page` : commit
  if (!building.has(name)) building.set(name, build(commit, name))
  await building.get(name)
  return programOf(name)
}

/** A machine whose `vivim` command is the release. It has no UI. Call `requires(context, 'release')` first. */
export async function releasedMachine(options: MachineOptions = {}, commit = RELEASE_COMMIT): Promise<Machine> {
  return newMachine({ ...options, program: await builtProgram(commit) })
}
