/** Locates the local socket and ensures that only the node's OS user can open it. */
import { readFileSync } from 'node:fs'
import { lstat, mkdir, rm, unlink, writeFile } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { VivimError } from '../../contract/errors.ts'
import type { RandomBytes } from '../../ports/clock.ts'

/** Unix sockets have names of at most 104 (macOS) or 108 (Linux) bytes. */
const MAX_SOCKET_PATH_BYTES = 100

/** A node that runs without the network sends this header on the local socket. Its value is the digest of the node's settings. */
export const OFFLINE_HEADER = 'vivim-offline'

interface LocalConfig {
  dataDirectory: string
  shortDirectory: string
  platform: NodeJS.Platform
}

/**
 * The socket path, shared by the node and its clients. Uses the data directory, or `shortDirectory` (XDG_RUNTIME_DIR or the
 * temp directory) if that path is too long. On Windows it is the running node's named pipe, or empty if there is none.
 */
export function localAddress({ dataDirectory, shortDirectory, platform }: LocalConfig): string {
  if (platform === 'win32') return publishedPipe(pipeFile(dataDirectory))
  const usual = join(resolve(dataDirectory), 'run', 'node.sock')
  if (Buffer.byteLength(usual) <= MAX_SOCKET_PATH_BYTES) return usual
  // Thin clients seldom need this module, which is slow to load.
  const name = process.getBuiltinModule('node:crypto').hash('sha256', resolve(dataDirectory)).slice(0, 16)
  return join(shortDirectory, `vivim-${name}`, 'node.sock')
}

const pipeFile = (dataDirectory: string): string => join(dataDirectory, 'run', 'pipe')

/**
 * Chooses the address that this process will listen on. Any Windows user can list pipes and claim a free name, so each start
 * uses a random name, which clients read from the private data directory.
 */
export async function publishLocalAddress(config: LocalConfig, random: RandomBytes): Promise<string> {
  if (config.platform === 'win32') {
    const file = pipeFile(config.dataDirectory)
    await mkdir(dirname(file), { recursive: true, mode: 0o700 })
    await writeFile(file, `${process.pid}-${random(16).toHex()}`, { mode: 0o600 })
  }
  return localAddress(config)
}

/** Withdraws the published pipe name. Call it before the pipe closes. */
export const withdrawLocalAddress = ({ dataDirectory }: LocalConfig): Promise<void> =>
  rm(pipeFile(dataDirectory), { force: true })

function publishedPipe(file: string): string {
  try {
    const name = readFileSync(file, 'utf8')
    // Throws if the node has crashed, after which anyone could claim its pipe's name.
    process.kill(Number.parseInt(name, 10), 0)
    return `\\\\.\\pipe\\vivim-${name}`
  } catch {
    return ''
  }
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
  const directory = address && (await lstat(dirname(address)).catch(() => undefined))
  if (!directory) throw new VivimError('unavailable')
  // Compare UIDs, since a container user may have no passwd entry.
  const own = directory.isDirectory() && directory.uid === process.geteuid?.() && (directory.mode & 0o077) === 0
  if (!own)
    throw new VivimError('forbidden', 'The local socket’s directory must be owned by this user and inaccessible to others.')
}
