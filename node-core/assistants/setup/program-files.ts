/** Finds what a copy of the standalone command needs, in a checkout or wherever a package manager has put it. */
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, dirname, join } from 'node:path'

/** The packages that are not in the bundle. */
const NATIVE_PACKAGES = ['better-sqlite3', '@napi-rs/keyring*', '@chainsafe/libp2p-quic-*', '@node-datachannel/*']

export interface ProgramFile {
  /** Relative to the copy. */
  name: string
  source: string
  /** Package managers replace files, and a bundle's name changes with its content. So a hard link is as good as a copy. */
  isImmutable: boolean
}

/** The app's files are in an archive, for which Electron imitates the plain file calls. So this uses no glob or recursive read. */
const entriesOf = (folder: string) => (existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [])

const filesIn = (folder: string, within = ''): string[] =>
  entriesOf(join(folder, within)).flatMap((entry) =>
    entry.isDirectory() ? filesIn(folder, join(within, entry.name)) : entry.isFile() ? join(within, entry.name) : [],
  )

/** The nearest folder of each package that matches. */
function findPackages(from: string, patterns: readonly string[]): Map<string, string> {
  const found = new Map<string, string>()
  for (const modules of createRequire(join(from, 'package.json')).resolve.paths('package') ?? [])
    for (const pattern of patterns)
      for (const name of entriesOf(join(modules, dirname(pattern))).map((entry) => join(dirname(pattern), entry.name)))
        if (!found.has(name) && (name === pattern || (pattern.endsWith('*') && name.startsWith(join(pattern.slice(0, -1))))))
          found.set(name, realpathSync(join(modules, name)))
  return found
}

function isNeeded(path: string): boolean {
  if (path.startsWith('prebuilds')) return basename(path).startsWith(process.platform) && path.includes(process.arch)
  return /\.(?:[cm]?js|json|node)$|^LICEN[CS]E/i.test(path)
}

/** Their folders, by their paths within `node_modules`. */
export function nativePackages(root: string): Map<string, string> {
  const direct = findPackages(root, NATIVE_PACKAGES)
  // pnpm keeps a package's own dependencies beside its real folder.
  return new Map([...findPackages(direct.get(join('@napi-rs', 'keyring')) ?? root, NATIVE_PACKAGES), ...direct])
}

export const isNodePackage = (name: string): boolean =>
  name.startsWith('node-') && name.endsWith(`-${process.platform.replace('win32', 'win')}-${process.arch}`)

export function programFiles(root: string): ProgramFile[] {
  const built = ['out/node', 'out/renderer'].flatMap((folder) => filesIn(join(root, folder)).map((path) => join(folder, path)))
  const own = ['package.json', 'LICENSE', 'THIRD-PARTY-LICENSES.txt', ...built.filter((name) => !name.endsWith('.map'))]
    .map((name) => ({ name, source: join(root, name), isImmutable: /-[\w-]{8}\.(?:js|css|woff2)$/.test(name) }))
    .filter(({ source }) => existsSync(source))
  const native = [...nativePackages(root)].flatMap(([name, folder]) =>
    filesIn(folder)
      .filter(isNeeded)
      .map((path) => ({ name: join('node_modules', name, path), source: join(folder, path), isImmutable: true })),
  )
  return [...own, ...native]
}

/** The Node that came with the package. Unlike Homebrew's or a distribution's, it needs no library that an upgrade removes. */
export function packagedNode(root: string): string | undefined {
  const { optionalDependencies = {} } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  const names = Object.keys(optionalDependencies).filter(isNodePackage)
  const [folder] = findPackages(root, names).values()
  return folder && join(folder, 'bin', process.platform === 'win32' ? 'node.exe' : 'node')
}
