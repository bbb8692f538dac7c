/** Which systems can use node-datachannel. On the others it may load, and later end the process without a message. */
import { lookup } from 'node:dns/promises'
import { release } from 'node:os'

/** The Darwin versions that its binaries target: macOS 26 on Intel and macOS 14 on Apple silicon. */
const oldestDarwin: Readonly<Record<string, number>> = { x64: 25, arm64: 23 }

export async function supportsWebRtc(
  platform: string = process.platform,
  arch: string = process.arch,
  kernel = release(),
  resolve: (name: string) => Promise<unknown> = lookup,
): Promise<boolean> {
  if (platform === 'darwin') return Number.parseInt(kernel, 10) >= (oldestDarwin[arch] ?? 0)
  // On Windows, a connection ends the process if this name does not resolve.
  return platform !== 'win32' || (await resolve('localhost').then(Boolean, () => false))
}
