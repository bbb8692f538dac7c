/** For an app that cannot update itself: the newest version, as the site announces it. */
import { z } from 'zod'
import { attempt } from '../../contract/attempt.ts'
import { compareVersions, versionPattern } from '../../contract/versions.ts'
import { UpdateRefused } from './release.ts'

const announcement = z.object({ version: z.string().regex(versionPattern) })

/**
 * Returns the announced version if it is newer. The text is unsigned, so only a version number is taken from it: the user is
 * sent to the site that the build names.
 * @throws `UpdateRefused`
 */
export function newerVersionIn(text: string, own: string): string | undefined {
  const { data } = announcement.safeParse(attempt(() => JSON.parse(text)))
  if (!data) throw new UpdateRefused('unreachable', 'not a version announcement')
  return compareVersions(data.version, own) > 0 ? data.version : undefined
}
