/** Finds what a copy of the standalone command needs, in a checkout or wherever a package manager has put it. */
import { existsSync, globSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join, relative } from 'node:path'

/** The packages that are not in the bundle. */
const NATIVE_PACKAGES = ['better-sqlite3', '@napi-rs/keyring*', '@chainsafe/libp2p-quic-*', '@node-datachannel/*']

export interface ProgramFile {
  /** Relative to the copy. */
  name: string
  source: string
  /** Package managers replace files, and a bundle's name changes with its content. So a hard link is as good as a copy. */
  isImmutable: boolean
}

const filesIn = (folder: string): string[] =>
  (existsSync(folder) ? readdirSync(folder, { recursive: true, withFileTypes: true }) : [])
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)))

/** The nearest folder of each package that matches. */
function findPackages(from: string, patterns: readonly string[]): Map<string, string> {
  const found = new Map<string, string>()
  for (const modules of createRequire(join(from, 'package.json')).resolve.paths('package') ?? [])
    for (const name of existsSync(modules) ? globSync([...patterns], { cwd: modules }) : [])
      if (!found.has(name)) found.set(name, realpathSync(join(modules, name)))
  return found
}

function isNeeded(path: string): boolean {
  if (path.startsWith('prebuilds')) return basename(path).startsWith(process.platform) && path.includes(process.arch)
  return /\.(?:[cm]?js|json|node)$|^LICEN[CS]E/i.test(path)
}

export function programFiles(root: string): ProgramFile[] {
  const built = ['out/node', 'out/renderer'].flatMap((folder) => filesIn(join(root, folder)).map((path) => join(folder, path)))
  const own = ['package.json', 'LICENSE', 'THIRD-PARTY-LICENSES.txt', ...built.filter((name) => !name.endsWith('.map'))]
    .map((name) => ({ name, source: join(root, name), isImmutable: /-[\w-]{8}\.(?:js|css|woff2)$/.test(name) }))
    .filter(({ source }) => existsSync(source))
  const direct = findPackages(root, NATIVE_PACKAGES)
  // pnpm keeps a package's own dependencies beside its real folder.
  const packages = new Map([...findPackages(direct.get(join('@napi-rs', 'keyring')) ?? root, NATIVE_PACKAGES), ...direct])
  const native = [...packages].flatMap(([name, folder]) =>
    filesIn(folder)
      .filter(isNeeded)
      .map((path) => ({ name: join('node_modules', name, path), source: join(folder, path), isImmutable: true })),
  )
  return [...own, ...native]
}

/** The Node that came with the package. Unlike Homebrew's or a distribution's, it needs no library that an upgrade removes. */
export function packagedNode(root: string): string | undefined {
  const { optionalDependencies = {} } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const system = `-${process.platform.replace('win32', 'win')}-${process.arch}`
  const names = Object.keys(optionalDependencies).filter((name) => name.startsWith('node-') && name.endsWith(system))
  const [folder] = findPackages(root, names).values()
  return folder && join(folder, 'bin', process.platform === 'win32' ? 'node.exe' : 'node')
}
