/** Which systems can use node-datachannel. On the others it may load, and later end the process without a message. */
import { lookup } from 'node:dns/promises'

export async function supportsWebRtc(
  platform: string = process.platform,
  resolve: (name: string) => Promise<unknown> = lookup,
): Promise<boolean> {
  // On Windows, a connection ends the process if this name does not resolve.
  return platform !== 'win32' || (await resolve('localhost').then(Boolean, () => false))
}
