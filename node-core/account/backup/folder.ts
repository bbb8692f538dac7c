/**
 * Rotates backup chains in a folder, keeping the newest.
 * Invariants: only this node's files are deleted, and never the base of a remaining backup. Losing the saved chain state
 * only causes an extra full backup. The chains from before a part was damaged stay until nothing is damaged.
 */
import { createHash } from 'node:crypto'
import { chmod, readdir, readFile, rm, stat } from 'node:fs/promises'
import { isAbsolute, join, resolve } from 'node:path'
import { decode, encode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { diskError, makeFolder, replaceFile } from '../../adapters/durable-file.ts'
import { pathExists } from '../../adapters/optional-file.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { backupNames } from './chain.ts'
import { type BackupDeps, type BackupResult, type Base, writeBackup } from './create.ts'
import { fileIdAt } from './open.ts'

/** Maximum increments per chain. A chain also ends when its increments total the size of the full backup. */
export const INCREMENTS = 30

const bytes = z.custom<Uint8Array>((value) => value instanceof Uint8Array)
const chainStateSchema = z.object({
  v: z.literal(1),
  /** The newest backup's file name. `file` is its ID. */
  name: z.string(),
  file: bytes,
  blocks: bytes,
  blobs: z.array(z.string()),
  /** File name prefixes of this node's chains, oldest first. The last is the current chain. */
  chains: z.array(z.string().regex(/^vivim-[0-9]{8}T[0-9]{6}Z-[0-9a-f]{8}$/)).min(1),
  /** Size of the full backup. `added` and `count` are the total size and number of its increments. */
  whole: z.int(),
  added: z.int(),
  count: z.int(),
  /** A hash of what was damaged during the current chain, and the chains that may hold those parts intact. */
  damage: z.string().default(''),
  protected: z.array(z.string()).default([]),
})
type ChainState = z.output<typeof chainStateSchema>

/**
 * Adds a backup to `folder` and keeps the newest `keep` chains. Calls must not overlap.
 * Errors: `bad-request` (relative path, missing folder, or inside the data directory), `storage-full`, `cancelled`, storage
 * errors.
 */
export async function backUpInto(
  parts: BackupDeps,
  folder: string,
  { keep }: { keep: number },
  signal?: AbortSignal,
): Promise<BackupResult> {
  const { clock, dataDirectory, random } = parts
  const from = clock.monotonic()
  await checkFolder(folder, dataDirectory)
  const before = await loadChainState(dataDirectory, folder)
  const damage = parts.damage ? hashOf(parts.damage) : (before?.damage ?? '')
  // An increment would drop a file that went missing, and would not replace one that was repaired.
  const continues =
    before?.damage === damage && before.count < INCREMENTS && before.added < before.whole && (await isNewest(folder, before))
  const created = clock.now()
  const prefix = continues ? before.chains.at(-1) : undefined
  const chain = prefix ?? `vivim-${stamp(created)}-${random(4).toHex()}`
  const count = continues ? before.count + 1 : 0
  const name = await freeName(folder, chain, count)
  let made: Base | undefined
  const base = continues ? { file: before.file, blocks: before.blocks, blobs: new Set(before.blobs) } : undefined
  const path = join(folder, name)
  const size = await writeBackup(parts, path, { created, base, onDone: (next) => (made = next) }, signal)
  const done = made as Base | undefined
  if (!done) throw new VivimError('internal')
  const chains = continues ? before.chains : [...(before?.chains ?? []), chain]
  const earlier = (damage && (before?.damage === damage ? before.protected : before?.chains)) || []
  const dropped = chains.slice(0, -keep).filter((old) => !earlier.includes(old))
  await saveChainState(dataDirectory, folder, {
    v: 1,
    name,
    file: done.file,
    blocks: done.blocks,
    blobs: [...done.blobs],
    chains: chains.filter((one) => !dropped.includes(one)),
    damage,
    protected: earlier,
    whole: continues ? before.whole : size,
    added: continues ? before.added + size : 0,
    count,
  })
  for (const old of dropped) await removeChain(folder, old)
  return { path, kind: continues ? 'increment' : 'whole', bytes: size, created, seconds: (clock.monotonic() - from) / 1000 }
}

/** Throws `bad-request` if the folder cannot be used for backups. */
export async function checkFolder(folder: string, dataDirectory: string): Promise<void> {
  if (!isAbsolute(folder)) throw new VivimError('bad-request', 'path: must be absolute.')
  if (`${resolve(folder)}/`.startsWith(`${resolve(dataDirectory)}/`))
    throw new VivimError('bad-request', 'path: backups inside the data directory would be lost with it.')
  const names = await readdir(folder).catch(() => undefined)
  if (!names) throw new VivimError('bad-request', 'The backup folder is not there, or cannot be read.')
}

/** Lets every user of the machine read the folder's backups, which are encrypted. Skips what another user owns. */
export async function makeReadable(folder: string): Promise<void> {
  const allow = (path: string, bits: number) =>
    stat(path)
      .then(({ mode }) => ((mode & bits) === bits ? undefined : chmod(path, mode | bits)))
      .catch(() => {})
  await allow(folder, 0o055)
  for (const name of await backupNames(folder).catch(() => [])) await allow(join(folder, name), 0o044)
}

const hashOf = (damage: readonly string[]): string =>
  damage.length > 0 ? createHash('sha256').update(damage.join()).digest('hex') : ''

/** `20261122T231500Z` */
const stamp = (time: number): string => new Date(time).toISOString().replaceAll(/[-:]|\.\d+/g, '')

/** Finds an unused name. A crash can leave a backup that the saved state does not list. */
async function freeName(folder: string, chain: string, count: number): Promise<string> {
  for (let number = count; ; number++) {
    const name = `${chain}-${String(number).padStart(3, '0')}.backup`
    if (!(await pathExists(join(folder, name)))) return name
  }
}

/** Whether the last recorded backup still exists under its name. */
async function isNewest(folder: string, { name, file }: ChainState): Promise<boolean> {
  const found = await fileIdAt(join(folder, name))
  return found !== undefined && Buffer.compare(found, file) === 0
}

async function removeChain(folder: string, chain: string): Promise<void> {
  const own = (await readdir(folder)).filter((name) => name.startsWith(`${chain}-`) && /-[0-9]{3,}\.backup$/.test(name))
  // Delete newest first, so an interruption never leaves an increment without its base.
  for (const name of own.sort().reverse()) await rm(join(folder, name), { force: true })
}

const fileFor = (dataDirectory: string, folder: string): string =>
  join(dataDirectory, 'backup-chains', createHash('sha256').update(resolve(folder)).digest('hex').slice(0, 32))

async function loadChainState(dataDirectory: string, folder: string): Promise<ChainState | undefined> {
  try {
    return chainStateSchema.parse(decode(await readFile(fileFor(dataDirectory, folder))))
  } catch {
    return undefined
  }
}

async function saveChainState(dataDirectory: string, folder: string, state: ChainState): Promise<void> {
  try {
    await makeFolder(join(dataDirectory, 'backup-chains'))
    await replaceFile(fileFor(dataDirectory, folder), encode(state))
  } catch (error) {
    if (!isVivimError(diskError(error), 'storage-full')) throw error
    // The backup itself is complete. Without saved state, the next one starts a new chain.
    await rm(fileFor(dataDirectory, folder), { force: true })
  }
}
