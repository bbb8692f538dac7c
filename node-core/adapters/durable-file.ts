/** Crash-safe writes: write a temporary file, fsync, rename, then fsync the directory. */
import { mkdir, open, rm } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'
import { VivimError } from '../contract/errors.ts'
import { rename } from './rename.ts'

/** Atomically and durably replaces the file at `path`, with mode 0600. Error: `storage-full`. */
export async function replaceFile(path: string, bytes: Uint8Array): Promise<void> {
  await writeAndRename(`${path}.new`, [bytes], 'w', async () => path)
}

/**
 * Writes the temporary file `aside`, then durably renames it to the path that `destination` returns. Removes it on failure.
 * Returns its size in bytes. Error: `storage-full`.
 */
export async function writeAndRename(
  aside: string,
  pieces: Uint8Array[] | AsyncIterable<Uint8Array>,
  flags: 'w' | 'wx',
  destination: () => Promise<string>,
): Promise<number> {
  try {
    const size = await writeFlushed(aside, pieces, flags)
    const path = await destination()
    await rename(aside, path)
    await syncFolder(dirname(path))
    return size
  } catch (error) {
    await rm(aside, { force: true }).catch(() => undefined)
    throw diskError(error)
  }
}

/** Writes and fsyncs a temporary file with mode 0600, for the caller to rename or remove. Returns its size in bytes. */
export async function writeFlushed(
  path: string,
  pieces: Uint8Array[] | AsyncIterable<Uint8Array>,
  flags: 'w' | 'wx',
): Promise<number> {
  const file = await open(path, flags, 0o600)
  try {
    // A temporary file left by a crash would keep its old mode.
    if (flags === 'w') await file.chmod(0o600)
    let size = 0
    for await (const piece of pieces) {
      await file.writeFile(piece)
      size += piece.length
    }
    await file.sync()
    return size
  } finally {
    await file.close()
  }
}

/** Durably creates a directory and its parents, with mode 0700. */
export async function makeFolder(path: string): Promise<void> {
  // mkdir returns the absolute path of the first directory it created.
  const first = await mkdir(path, { recursive: true, mode: 0o700 })
  if (first === undefined) return
  for (let made = resolve(path); made.length >= first.length; made = dirname(made)) await syncFolder(dirname(made))
}

/** The errors of network and FUSE file systems that cannot flush a directory. A write-only folder gives EACCES. */
const cannotFlush: unknown[] = ['EINVAL', 'EBADF', 'ENOTSUP', 'ENOSYS', 'EISDIR', 'EACCES', 'EPERM']

/** Fsyncs a directory where its file system can. Windows cannot, and its journaling makes that unnecessary. */
export async function syncFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return
  try {
    const folder = await open(path, 'r')
    await folder.sync().finally(() => folder.close())
  } catch (error) {
    if (!cannotFlush.includes(codeOf(error))) throw error
  }
}

/** Maps ENOSPC and EDQUOT to `storage-full`. Returns other errors unchanged. */
export const diskError = (error: unknown): unknown =>
  codeOf(error) === 'ENOSPC' || codeOf(error) === 'EDQUOT' ? new VivimError('storage-full', undefined, { cause: error }) : error

const codeOf = (error: unknown): unknown => (error instanceof Error && 'code' in error ? error.code : undefined)
