/**
 * Where a release's manifest and files are. On most servers they are in one folder. GitHub's “latest” folder leaves out
 * pre-releases, so their manifests are in a fixed release named `beta`, and files are read from their version's own release.
 */

import type { KeyObject } from 'node:crypto'
import type { UpdateChannel } from '../../contract/desktop/updates.ts'
import { compareVersions } from '../../contract/versions.ts'
import { type Installation, type Offer, offerOf, releaseName, type Target, UpdateRefused } from './release.ts'

const isGitHub = (base: URL): boolean => base.pathname.endsWith('/releases/latest/download/')
const releaseFolder = (base: URL, tag: string): URL => new URL(`../../download/${tag}/`, base)

const manifestFolders = (base: URL, channel: UpdateChannel): URL[] =>
  channel === 'beta' && isGitHub(base) ? [base, releaseFolder(base, 'beta')] : [base]

export const filesFolder = (base: URL, version: string): URL => (isGitHub(base) ? releaseFolder(base, `v${version}`) : base)

/** The newest update in the channel's folders, of which one may not exist yet. Throws `UpdateRefused`. */
export async function findOffer(
  base: URL,
  key: KeyObject,
  installation: Installation<Target>,
  read: (url: URL) => Promise<string>,
): Promise<Offer | undefined> {
  const name = releaseName(installation.channel, installation.system)
  const results = await Promise.allSettled(
    manifestFolders(base, installation.channel).map((folder) => read(new URL(name, folder))),
  )
  if (results.every((result) => result.status === 'rejected'))
    throw new UpdateRefused('unreachable', 'no release could be read', { cause: results[0]?.reason })
  return results
    .flatMap((result) => (result.status === 'fulfilled' ? (offerOf(result.value, key, installation) ?? []) : []))
    .sort((a, b) => compareVersions(b.version, a.version))[0]
}
