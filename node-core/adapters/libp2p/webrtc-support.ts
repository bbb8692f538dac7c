/** Which systems can load node-datachannel. A binary for a newer macOS may load and then end the process at a missing symbol. */
import { release } from 'node:os'

/** The Darwin versions that its binaries target: macOS 26 on Intel and macOS 14 on Apple silicon. */
const oldestDarwin: Readonly<Record<string, number>> = { x64: 25, arm64: 23 }

export const supportsWebRtc = (platform: string = process.platform, arch: string = process.arch, kernel = release()): boolean =>
  platform !== 'darwin' || Number.parseInt(kernel, 10) >= (oldestDarwin[arch] ?? 0)
