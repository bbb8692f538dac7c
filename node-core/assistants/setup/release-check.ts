/** Lists a newer release, or an old build, as a problem. It uses the network only if the user has agreed, once a day. */
import { stat, truncate, writeFile } from 'node:fs/promises'
import { readIfThere } from '../../adapters/optional-file.ts'
import type { ContextWith, FeatureHooks } from '../../base/feature.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import type { UserProblem } from '../../contract/problem-kinds.ts'
import { compareVersions, versionPattern } from '../../contract/versions.ts'
import type { AgentHost } from '../host.ts'
import { releaseCheckFile } from './installed-copy.ts'
import { canFindReleases, type Download, downloadWith, findRelease, type OpenWeb } from './releases.ts'

/** Replaced by the bundler. */
declare const VIVIM_BUILT_ON: string | undefined
const BUILT_AT = typeof VIVIM_BUILT_ON === 'string' ? Date.parse(VIVIM_BUILT_ON) : Infinity
const OLD_MS = 183 * DAY

export async function releaseProblems(host: AgentHost, now: number, builtAt = BUILT_AT): Promise<UserProblem[]> {
  const newest = (await readIfThere(releaseCheckFile(host)).catch(() => undefined)) ?? ''
  if (versionPattern.test(newest) && compareVersions(newest, host.version) > 0) return [{ kind: 'new-release', subject: newest }]
  return now - builtAt > OLD_MS ? [{ kind: 'old-build' }] : []
}

/** The file holds the newest version, and its time is that of the last answer. Throws `UpdateRefused`. */
export async function checkIfDue(host: AgentHost, now: number, download: Download): Promise<void> {
  const file = releaseCheckFile(host)
  const last = await stat(file).catch(() => undefined)
  if (!last || (last.size > 0 && Math.abs(now - last.mtimeMs) < DAY)) return
  const { version } = (await findRelease(host, download)) ?? host
  // Neither call creates the file, in case the user has turned the check off meanwhile.
  await truncate(file)
  await writeFile(file, version, { flag: 'r+' })
}

export function createReleaseCheck(
  { config, clock, problems, scheduler, failed }: ContextWith<'clock' | 'config' | 'failed' | 'problems' | 'scheduler'>,
  openWeb: OpenWeb,
): FeatureHooks {
  // The app has its own updater.
  if (config.deviceKind === 'desktop') return {}
  const tasks = scheduler.scope('checking for releases')
  problems.derive(() => releaseProblems(config, clock.now()))
  const check = () => checkIfDue(config, clock.now(), downloadWith(openWeb, tasks.signal)).catch(failed('checking for releases'))
  function start(): void {
    if (canFindReleases(config)) tasks.repeat('check', { firstMs: MINUTE, everyMs: 6 * HOUR }, check)
  }
  return { start, startOffline: start, stop: tasks.stop }
}
