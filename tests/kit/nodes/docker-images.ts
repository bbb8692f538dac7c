/**
 * Builds the Containerfile of this checkout or of a release, unless the engine has that image already. No image is pulled: the
 * base is made from Debian's mirror, this process's Node and a cache of the npm registry.
 */
import { execFile } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, globSync, mkdirSync, readFileSync, realpathSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join, normalize } from 'node:path'
import { promisify } from 'node:util'
import { programPath } from '../../../resources/cluster/service.ts'
import { filesIn } from '../../../resources/package/stage.mjs'
import { type Docker, keptFolder } from './docker.ts'
import { builtProgram } from './released-node.ts'

const checkout = join(import.meta.dirname, '../../..')
const CONTAINERFILE = 'resources/deploy/Containerfile'
const MODULES = 'usr/local/lib/node_modules'

const run = (program: string, args: string[], cwd = checkout) => promisify(execFile)(program, args, { cwd, maxBuffer: 1 << 26 })
const tagOf = (parts: (string | Buffer)[]): string =>
  parts
    .reduce((sum, part) => sum.update(part), createHash('sha256'))
    .digest('hex')
    .slice(0, 16)
const has = async (docker: Docker, image: string): Promise<boolean> => (await docker('images', '--quiet', image)) !== ''

/** The files of a minimal Debian that can run Node. They are kept between runs, because they take minutes to make. */
export async function debianBase(): Promise<string> {
  const base = join(keptFolder('vivim-image-base'), 'bookworm-node26')
  if (!existsSync(base)) {
    rmSync(`${base}.part`, { recursive: true, force: true })
    await run(programPath('debootstrap'), ['--variant=minbase', '--include=libatomic1', 'bookworm', `${base}.part`])
    renameSync(`${base}.part`, base)
  }
  return base
}

/** Like the official image of Node. The build has no network, so the image also holds the package's dependencies. */
async function baseImage(docker: Docker, folder: string, tarball: string): Promise<string> {
  const { dependencies, optionalDependencies } = JSON.parse(readFileSync(join(folder, 'dist/npm/package.json'), 'utf8'))
  const image = `vivim-base:${tagOf([JSON.stringify([process.version, dependencies, optionalDependencies])])}`
  if (await has(docker, image)) return image
  const root = join(folder, 'base')
  await run('cp', ['-a', await debianBase(), root])
  mkdirSync(join(root, MODULES))
  await run('cp', [process.execPath, join(root, 'usr/local/bin/node')])
  await run('cp', ['-rL', join(realpathSync(programPath('npm')), '../..'), join(root, MODULES, 'npm')])
  symlinkSync('../lib/node_modules/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'))
  const places = ['--prefix', join(folder, 'installed'), '--cache', join(root, MODULES, '.cache')]
  await run('npm', ['install', '--global', '--ignore-scripts', '--no-audit', ...places, tarball])
  await run('tar', ['-cf', `${root}.tar`, '--exclude=./var/cache/apt', '-C', root, '.'])
  const variables = `ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin npm_config_offline=true npm_config_cache=/${MODULES}/.cache`
  await docker('import', '--change', variables, `${root}.tar`, image)
  return image
}

async function build(docker: Docker, source: string, folder: string, image: string): Promise<void> {
  const pack = "(await import('./resources/package/headless.mjs')).packHeadless(process.argv[1])"
  await run(process.execPath, ['--input-type=module', '--eval', pack, join(folder, 'dist/npm')], source)
  const [tarball = ''] = globSync(join(folder, 'dist/vivim-*.tgz'))
  const base = await baseImage(docker, folder, tarball)
  await docker(
    'build',
    '--build-arg',
    `BASE=${base}`,
    '--file',
    join(source, CONTAINERFILE),
    '--tag',
    image,
    join(folder, 'dist'),
  )
  rmSync(folder, { recursive: true })
}

/** `folder` is for temporary files. The image of the checkout's previous build is deleted. */
export async function currentImage(docker: Docker, folder: string): Promise<string> {
  const built = filesIn(join(checkout, 'out')).filter((path) => /^(node|renderer)\/.*(?<!\.map)$/.test(path))
  const files = [CONTAINERFILE, 'package.json', ...built.map((path) => `out/${path}`).sort()]
  const image = `vivim-current:${tagOf(files.map((path) => readFileSync(join(checkout, path))))}`
  if (await has(docker, image)) return image
  for (const earlier of (await docker('images', '--quiet', 'vivim-current')).split('\n').filter(Boolean))
    await docker('rmi', '--force', earlier)
  await build(docker, checkout, folder, image)
  return image
}

/** Stands in for an official image, with a program of this machine and its libraries. `changes` are lines of a Containerfile. */
export async function programImage(
  docker: Docker,
  folder: string,
  image: string,
  name: string,
  changes: string[],
): Promise<void> {
  const [program, tarball] = [programPath(name), join(folder, `${name}.tar`)]
  // The shell's libraries include the loader, which ldd leaves out for a program that needs nothing else.
  const libraries = (await run('ldd', [program, '/bin/sh'])).stdout.match(/\/\S+(?= \()/g) ?? []
  const files = new Set([program, ...libraries].map((path) => normalize(path)))
  await run('tar', ['--dereference', '--hard-dereference', '-cf', tarball, ...files])
  const lines = [`ENTRYPOINT ["${program}"]`, ...changes].flatMap((change) => ['--change', change])
  if (await has(docker, image)) await docker('rmi', '--force', image)
  await docker('import', ...lines, tarball, image)
}

/** Call `requires(context, 'release')` first. */
export async function releasedImage(docker: Docker, folder: string, commit: string): Promise<string> {
  const image = `vivim-release:${commit}`
  if (await has(docker, image)) return image
  const source = join(folder, 'source')
  mkdirSync(source, { recursive: true })
  await run('git', ['archive', '--output', `${source}.tar`, commit])
  await run('tar', ['-xf', `${source}.tar`], source)
  symlinkSync(join(checkout, 'node_modules'), join(source, 'node_modules'))
  await run('cp', ['-a', join(await builtProgram(commit, { withPage: true }), '../..'), join(source, 'out')])
  await build(docker, source, folder, image)
  return image
}
