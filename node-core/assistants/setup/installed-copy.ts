/**
 * The lasting copy of the standalone command and its Node. Agents, hooks and the service name only its launcher.
 * Invariant: the launcher names one whole copy that has been seen to run, and one rename switches it to the next.
 */
import { execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, statSync } from 'node:fs'
import { appendFile, chmod, constants, copyFile, link, mkdir, mkdtemp, open, rm, rmdir } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { diskError, makeFolder, syncFolder, writeFlushed } from '../../adapters/durable-file.ts'
import { namesIn, readIfThere } from '../../adapters/optional-file.ts'
import { rename } from '../../adapters/rename.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { compareVersions } from '../../contract/versions.ts'
import { shellWord } from '../../util/shell.ts'
import type { AgentHost } from '../host.ts'
import { type ProgramFile, packagedNode, programFiles } from './program-files.ts'

/** The newest schema of the store that this program knows. */
export const SCHEMA = 30

/** The oldest Node that runs this program. */
const NODE_MAJOR = 26

/** A younger folder may be one that another setup is still filling. */
const KEPT_MS = 10 * 60_000

/** The user may keep a checkout or a library in the same folder. Only what has such a name is deleted with its contents. */
const COPY_NAME = /^\d+\.\d+\.\d\S*-copy-[a-zA-Z\d]{6}(?:-replaced\.exe)?$/
const FACTS = /VIVIM (\d+\.\d+\.\d\S*), schema (\d+), build (\w+), in (\S+)/

export interface Copy {
  folder: string
  version: string
  schema: number
  /** Tells builds of one version apart. */
  build: string
}

type Place = Pick<AgentHost, 'agentFolders' | 'dataDirectory' | 'platform'>

const launcherFile = ({ agentFolders, platform }: Place): string =>
  join(agentFolders.installation, platform === 'win32' ? 'vivim.mjs' : 'vivim')
const storesFile = ({ agentFolders }: Place): string => join(agentFolders.installation, 'stores')
/** Exists if the user lets VIVIM check for releases. It is no setting, because earlier releases refuse unknown ones. */
export const releaseCheckFile = ({ agentFolders }: AgentHost): string => join(agentFolders.installation, 'newest-release')

/** Node keeps one path on Windows, where agents name it, and on macOS, where the consent to read Documents belongs to the path. */
const nodeFile = ({ agentFolders, platform }: AgentHost, folder: string): string =>
  platform === 'win32'
    ? join(agentFolders.installation, 'node.exe')
    : join(platform === 'darwin' ? agentFolders.installation : folder, 'node')

/** A later setup removes it if it is left behind. */
export const newCopyFolder = ({ agentFolders, version }: AgentHost): Promise<string> =>
  mkdtemp(join(agentFolders.installation, `${version}-copy-`))

/** The package that this process runs from. Undefined for the desktop app and for the source, which install no copy. */
export function programRoot({ cliCommand: [, entry = '', ...more] }: AgentHost): string | undefined {
  return basename(entry) === 'vivim.js' && more.length === 0 ? join(entry, '../../..') : undefined
}

/** The words that start VIVIM for as long as it is set up. On Windows, agents cannot start a script without a shell. */
export function launcherOf(host: AgentHost): readonly string[] {
  if (!programRoot(host)) return host.cliCommand
  return [...(host.platform === 'win32' ? [join(host.agentFolders.installation, 'node.exe')] : []), launcherFile(host)]
}

function launcherText(host: AgentHost, { folder, schema, version, build }: Copy): string {
  const { platform } = host
  const facts = `VIVIM ${version}, schema ${schema}, build ${build}, in ${basename(folder)}`
  if (platform === 'win32') return `// ${facts}\nimport './${basename(folder)}/out/node/vivim.js'\n`
  const line = [nodeFile(host, folder), join(folder, 'out/node/vivim.js')].map((path) => shellWord(path, platform)).join(' ')
  return `#!/bin/sh\n# ${facts}\nexec ${line} "$@"\n`
}

/** Null if there is no launcher that setup wrote. */
const launcherFacts = async (host: Place): Promise<RegExpExecArray | null> =>
  FACTS.exec((await readIfThere(launcherFile(host)).catch(() => undefined)) ?? '')

export async function installedCopy(host: Place): Promise<Copy | undefined> {
  const [, version = '', schema, build = '', name] = (await launcherFacts(host)) ?? []
  const folder = name && join(host.agentFolders.installation, name)
  return folder && existsSync(folder) ? { folder, version, schema: Number(schema), build } : undefined
}

/** Whether setup has been run for this data directory. */
const servesStore = async (host: Place): Promise<boolean> =>
  (await readIfThere(storesFile(host)).catch(() => undefined))?.split('\n').includes(host.dataDirectory) === true

/** Whether the copy could no longer open this data directory's store once this program has migrated it. */
export const isCopyBehind = async (host: Place): Promise<boolean> =>
  ((await installedCopy(host))?.schema ?? SCHEMA) < SCHEMA && (await servesStore(host))

export const isNewer = (copy: Copy | undefined, { version }: AgentHost): boolean =>
  copy !== undefined && (copy.schema - SCHEMA || compareVersions(copy.version, version)) > 0

async function place({ name, source, isImmutable }: ProgramFile, folder: string): Promise<void> {
  const path = join(folder, name)
  // Windows locks every name of a running file, and macOS may see a program under its other name.
  if (
    isImmutable &&
    process.platform === 'linux' &&
    (await link(source, path).then(
      () => true,
      () => false,
    ))
  )
    return
  await copyFile(source, path, constants.COPYFILE_FICLONE)
  await chmod(path, 0o700)
  await using file = await open(path, 'r+')
  await file.sync()
}

/** Fills an empty folder, with the first of the Nodes that runs the program there. */
async function fill(folder: string, files: readonly ProgramFile[], nodes: readonly string[], name: string): Promise<void> {
  const folders = new Set(files.map((file) => dirname(join(folder, file.name))))
  for (const one of folders) await mkdir(one, { recursive: true })
  for (const file of files) await place(file, folder)
  let failure: unknown
  for (const source of nodes) {
    await place({ name, source, isImmutable: true }, folder)
    const run = (...words: string[]) => promisify(execFile)(join(folder, name), words, { cwd: folder, windowsHide: true })
    try {
      // An older Node would pass the other checks, and fail in later commands.
      const version = (await run('--version')).stdout.trim()
      if (Number.parseInt(version.slice(1), 10) < NODE_MAJOR) throw new Error(`It needs Node ${NODE_MAJOR}, and has ${version}.`)
      await run('-e', 'new (require("./node_modules/better-sqlite3"))(":memory:")')
      await run('out/node/vivim.js', '--version')
      for (const one of folders) await syncFolder(one)
      return
    } catch (error) {
      failure = error
      await rm(join(folder, name))
    }
  }
  const reason = /^.*(?:error|not found|E[A-Z]{4,}).*$/im.exec(String(Reflect.get(Object(failure), 'stderr') || failure))
  throw new VivimError('unavailable', `VIVIM’s copy does not run in ${dirname(folder)}: ${reason?.[0].trim() ?? 'it failed'}`)
}

async function switchTo(host: AgentHost, copy: Copy): Promise<void> {
  const { installation } = host.agentFolders
  const aside = join(copy.folder, 'launcher')
  await writeFlushed(aside, [Buffer.from(launcherText(host, copy))], 'w')
  await chmod(aside, 0o700)
  if (host.platform === 'win32') {
    // Windows lets a running program be renamed, but not replaced.
    const [node, old] = [join(installation, 'node.exe'), `${copy.folder}-replaced.exe`]
    if (existsSync(node)) await rename(node, old)
    await rename(join(copy.folder, 'node.exe'), node).catch(async (error: unknown) => {
      await rename(old, node)
      throw error
    })
  } else if (host.platform === 'darwin') await rename(join(copy.folder, 'node'), nodeFile(host, copy.folder))
  await rename(aside, launcherFile(host))
}

/** The previous copy stays, because its running processes still load modules from it. */
async function removeOldCopies(installation: string, kept: readonly (string | undefined)[]): Promise<void> {
  // The launcher was just replaced, so this is the present time by the disk's own clock.
  const now = statSync(installation).mtimeMs
  for (const name of await namesIn(installation)) {
    const path = join(installation, name)
    if (COPY_NAME.test(name) && !kept.includes(path) && statSync(path).mtimeMs < now - KEPT_MS)
      await rm(path, { recursive: true, force: true }).catch(() => {})
  }
}

async function replaceCopy(host: AgentHost, root: string, isGoingBack: boolean): Promise<boolean> {
  const { installation } = host.agentFolders
  const previous = await installedCopy(host)
  const isKept = (copy: Copy | undefined): boolean => !isGoingBack && isNewer(copy, host)
  // A process of an earlier copy must not bring that copy back.
  if (isKept(previous) || (previous && existsSync(join(root, '..', basename(previous.folder))))) return false
  const files = programFiles(root)
  const stamps = files.map(({ name, source }) => [name, statSync(source).size, statSync(source).mtimeMs])
  const build = hash('sha256', JSON.stringify(stamps)).slice(0, 16)
  const node = host.platform === 'win32' ? 'node.exe' : 'node'
  // The launcher of a home folder that has moved names the old place.
  const isWhole = async (copy: Copy): Promise<boolean> =>
    (await readIfThere(launcherFile(host))) === launcherText(host, copy) &&
    [nodeFile(host, copy.folder), ...files.map(({ name }) => join(copy.folder, name))].every((path) => existsSync(path))
  if (previous?.build === build && (await isWhole(previous))) return false

  if (existsSync(launcherFile(host)) && !(await launcherFacts(host)))
    throw new VivimError('conflict', `${launcherFile(host)} is a file of your own. Move it, and run setup again.`)

  await makeFolder(installation)
  const folder = await newCopyFolder(host)
  try {
    // A packaged app has no Node to give, because its fuses forbid running it as one. It can only keep the earlier copy's.
    const fallback = programRoot(host) ? host.cliCommand[0] : previous && nodeFile(host, previous.folder)
    const nodes = [packagedNode(root), fallback].flatMap((path) => (path && existsSync(path) ? path : []))
    await fill(folder, files, nodes, node)
    if (isKept(await installedCopy(host))) throw new VivimError('conflict', 'A newer VIVIM was installed meanwhile.')
    await switchTo(host, { folder, version: host.version, schema: SCHEMA, build })
  } catch (error) {
    await rm(folder, { recursive: true, force: true })
    throw error
  }
  await syncFolder(installation)
  await removeOldCopies(installation, [folder, previous?.folder])
  return true
}

/**
 * Makes this program the installed one, unless that is newer and the user is not going back to an earlier release. Returns
 * whether the copy changed. Errors: `conflict`, `storage-full`, `unavailable`. The earlier copy then still works.
 */
export async function installCopy(host: AgentHost, isGoingBack = false, root = programRoot(host)): Promise<boolean> {
  if (!root) return false
  try {
    const isReplaced = await replaceCopy(host, root, isGoingBack)
    if (!(await servesStore(host))) await appendFile(storesFile(host), `${host.dataDirectory}\n`)
    return isReplaced
  } catch (cause) {
    if (isVivimError(cause)) throw cause
    const failed = `VIVIM could not be copied to ${host.agentFolders.installation}`
    throw isVivimError(diskError(cause))
      ? new VivimError('storage-full', `${failed}. It needs about 200 MB. Nothing was changed.`, { cause })
      : new VivimError('unavailable', `${failed}: ${cause instanceof Error ? cause.message : cause}`, { cause })
  }
}

/** The files that setup has put into the installation's folder, with the launcher first. */
export async function installedPaths(host: AgentHost): Promise<string[]> {
  const { installation } = host.agentFolders
  const copies = (await namesIn(installation).catch(() => [])).filter((name) => COPY_NAME.test(name))
  const launcher = (await launcherFacts(host)) ? [launcherFile(host)] : []
  if (launcher.length + copies.length === 0) return []
  const files = [storesFile(host), releaseCheckFile(host), ...(host.platform === 'linux' ? [] : [nodeFile(host, installation)])]
  return [
    ...launcher,
    ...files.filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile()),
    ...copies.map((name) => join(installation, name)),
  ]
}

/** Anything else in the folder stays. Returns the paths that could not be removed, as on Windows while they run. */
export async function removeCopy(host: AgentHost): Promise<string[]> {
  const paths = await installedPaths(host)
  for (const path of paths) await rm(path, { recursive: true, force: true }).catch(() => {})
  await rmdir(host.agentFolders.installation).catch(() => {})
  return paths.filter((path) => existsSync(path))
}
