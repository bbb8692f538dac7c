/** Finds newer releases of the standalone command, with the desktop app's manifests and key. */
import type { KeyObject } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../../contract/attempt.ts'
import { HOUR, MINUTE } from '../../contract/durations.ts'
import { builtSiteUrl } from '../../contract/site.ts'
import type { HttpClient } from '../../ports/web.ts'
import { findOffer } from '../../util/releases/addresses.ts'
import { newerVersionIn } from '../../util/releases/announced.ts'
import { type Installation, longestEnvelope, type Offer, releaseKey, UpdateRefused } from '../../util/releases/release.ts'
import type { AgentHost } from '../host.ts'
import { programRoot } from './installed-copy.ts'

export type OpenWeb = (url: URL) => Pick<HttpClient, 'request'> & { close(): void }
export type Download = (url: URL, limit: number) => Promise<Buffer>

/** The address and key that the package was built with, if any. */
export function updateSource(host: AgentHost): { url: URL; key: KeyObject } | undefined {
  const root = programRoot(host)
  if (!root) return undefined
  return attempt(() => {
    const { url, key } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).updates
    return { url: new URL(url.replace(/\/?$/, '/')), key: releaseKey(key) }
  })
}

export const canFindReleases = (host: AgentHost): boolean => Boolean(programRoot(host) && (updateSource(host) ?? builtSiteUrl))

/** A pre-release follows the Beta channel. */
export const installationOf = (version: string): Installation<'command'> => ({
  version,
  system: 'command',
  arch: process.arch,
  channel: version.includes('-') ? 'beta' : 'stable',
})

/** The function throws `UpdateRefused`. */
export const downloadWith =
  (openWeb: OpenWeb, signal: AbortSignal): Download =>
  async (url, limit) => {
    const web = openWeb(url)
    try {
      const { status, body } = await web.request(url.href, { limit, timeout: HOUR, idleTimeout: MINUTE, signal })
      if (status !== 200) throw new Error(`The server returned HTTP ${status}.`)
      return Buffer.from(body)
    } catch (cause) {
      throw new UpdateRefused('unreachable', 'the download failed', { cause })
    } finally {
      web.close()
    }
  }

/** A build without a key learns only the version, from its site. Throws `UpdateRefused`. */
export async function findRelease(host: AgentHost, download: Download): Promise<Offer | Pick<Offer, 'version'> | undefined> {
  const source = updateSource(host)
  const read = async (url: URL): Promise<string> => String(await download(url, longestEnvelope))
  if (source) return await findOffer(source.url, source.key, installationOf(host.version), read)
  const version = builtSiteUrl && newerVersionIn(await read(new URL(`${builtSiteUrl}/version.json`)), host.version)
  return version ? { version } : undefined
}
