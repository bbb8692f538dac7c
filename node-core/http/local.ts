/** Locates the local socket and ensures that only the node's OS user can open it. */
import { createHash } from 'node:crypto'
import { lstat, mkdir, unlink } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { VivimError } from '../contract/errors.ts'

/** Unix sockets have names of at most 104 (macOS) or 108 (Linux) bytes. */
const MAX_SOCKET_PATH_BYTES = 100

/**
 * The socket path, shared by the node and its clients. Uses the data directory, or `shortDirectory` (XDG_RUNTIME_DIR or the
 * temp directory) if that path is too long. On Windows it is a named pipe.
 */
export function localAddress({
  dataDirectory,
  shortDirectory,
  platform,
}: {
  dataDirectory: string
  shortDirectory: string
  platform: NodeJS.Platform
}): string {
  const name = createHash('sha256').update(resolve(dataDirectory)).digest('hex').slice(0, 16)
  if (platform === 'win32') return `\\\\.\\pipe\\vivim-${name}`
  const usual = join(resolve(dataDirectory), 'run', 'node.sock')
  return Buffer.byteLength(usual) <= MAX_SOCKET_PATH_BYTES ? usual : join(shortDirectory, `vivim-${name}`, 'node.sock')
}

const isPipe = (address: string): boolean => address.startsWith('\\\\.\\pipe\\')

/** Creates the socket's directory and removes a stale socket. The caller must hold the store's lock. */
export async function prepareLocal(address: string): Promise<void> {
  if (isPipe(address)) return
  await mkdir(dirname(address), { recursive: true, mode: 0o700 })
  await checkLocal(address)
  const left = await lstat(address).catch(() => undefined)
  if (left?.isSocket()) await unlink(address)
}

/**
 * Throws `forbidden` unless the socket's directory is private to this user, since another user could create it first in a
 * shared temp directory. Clients call this before connecting. Windows enforces pipe access itself.
 */
export async function checkLocal(address: string): Promise<void> {
  if (isPipe(address)) return
  const directory = await lstat(dirname(address)).catch(() => undefined)
  if (!directory) throw new VivimError('unavailable')
  // Compare UIDs, since a container user may have no passwd entry.
  const own = directory.isDirectory() && directory.uid === process.geteuid?.() && (directory.mode & 0o077) === 0
  if (!own)
    throw new VivimError('forbidden', 'The local socket’s directory must be owned by this user and inaccessible to others.')
}
