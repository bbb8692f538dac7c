/**
 * Unpacks a release beside the installed copy, and lets its own setup install it.
 * Invariant: nothing of a package is written or run before it has matched its signed hash.
 */
import { exec, execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdir, rm, symlink, writeFile } from 'node:fs/promises'
import { dirname, join, sep } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import { gunzipSync } from 'node:zlib'
import { extract } from 'tar-stream'
import { VivimError } from '../../contract/errors.ts'
import { compareVersions } from '../../contract/versions.ts'
import { type Offer, UpdateRefused } from '../../util/releases/release.ts'
import type { AgentHost } from '../host.ts'
import { type Copy, installedCopy, newCopyFolder } from './installed-copy.ts'
import { isNodePackage, nativePackages, packagedNode } from './program-files.ts'

interface Manifest {
  version: string
  dependencies?: Record<string, string>
  optionalDependencies?: Record<string, string>
}
const manifestIn = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))

async function unpack(archive: Buffer, folder: string): Promise<void> {
  const entries = extract()
  entries.end(gunzipSync(archive))
  for await (const entry of entries) {
    const [path, bytes] = [join(folder, entry.header.name), await buffer(entry)]
    if (entry.header.type !== 'file' || !path.startsWith(folder + sep)) continue
    await mkdir(dirname(path), { recursive: true })
    await writeFile(path, bytes)
  }
}

/** The package holds neither native modules nor Node. It gets the installed ones if they fit, and otherwise npm's. */
async function addDependencies(root: string, copy: Copy, signal: AbortSignal): Promise<void> {
  const { dependencies = {}, optionalDependencies } = manifestIn(root)
  const installed = nativePackages(copy.folder)
  const fits = Object.entries({ ...dependencies, ...optionalDependencies }).every(([name, version]) => {
    if (isNodePackage(name)) return compareVersions(process.versions.node, version) >= 0
    const folder = installed.get(join(name))
    return folder ? manifestIn(folder).version === version : !dependencies[name]
  })
  if (!fits) {
    await promisify(exec)('npm install --omit=dev --ignore-scripts --no-audit --no-fund', {
      cwd: root,
      signal,
      windowsHide: true,
    })
    return
  }
  for (const [name, folder] of installed) {
    const path = join(root, 'node_modules', name)
    await mkdir(dirname(path), { recursive: true })
    await symlink(folder, path, 'junction')
  }
}

/** Returns what the release's setup has said. Errors: `UpdateRefused`, `update-failed`. */
export async function installRelease(
  host: AgentHost,
  copy: Copy,
  { version, file }: Offer,
  archive: Buffer,
  signal: AbortSignal,
): Promise<string> {
  if (hash('sha512', archive, 'base64') !== file.sha512) throw new UpdateRefused('damaged', 'the hash differs')
  const folder = await newCopyFolder({ ...host, version })
  try {
    await unpack(archive, folder)
    const root = join(folder, 'package')
    await addDependencies(root, copy, signal)
    // Every later release must keep this command.
    const words = [join(root, 'out/node/vivim.js'), 'setup', 'copy', '--data', host.dataDirectory]
    const { stderr } = await promisify(execFile)(packagedNode(root) ?? process.execPath, words, { windowsHide: true })
    if ((await installedCopy(host))?.version !== version) throw new Error(`Its setup did not install ${version}. ${stderr}`)
    return stderr.trim()
  } catch (cause) {
    throw new VivimError('update-failed', (cause instanceof Error ? cause.message : String(cause)).trim().slice(0, 1000), {
      cause,
    })
  } finally {
    await rm(folder, { recursive: true, force: true }).catch(() => {})
  }
}
