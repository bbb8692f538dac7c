/** The work of `vivim update`, and setup's question about it. */
import { existsSync } from 'node:fs'
import { appendFile, readFile, rm, stat } from 'node:fs/promises'
import { dirname, join, resolve } from 'node:path'
import { readIfThere } from '../../../adapters/optional-file.ts'
import { createProxies } from '../../../adapters/web/proxies.ts'
import { createOutbound } from '../../../app/network/outbound.ts'
import { installRelease } from '../../../assistants/setup/install-release.ts'
import { installedCopy, releaseCheckFile } from '../../../assistants/setup/installed-copy.ts'
import { canFindReleases, downloadWith, findRelease, installationOf, updateSource } from '../../../assistants/setup/releases.ts'
import type { Config } from '../../../config/config.ts'
import type { UpdateFailure } from '../../../contract/desktop/updates.ts'
import { throwIfCancelled, VivimError } from '../../../contract/errors.ts'
import { filesFolder } from '../../../util/releases/addresses.ts'
import { type Offer, offerOf, releaseName, UpdateRefused } from '../../../util/releases/release.ts'
import type { Context } from '../context.ts'
import { agrees } from '../questions.ts'
import { workingFolder } from '../working-folder.ts'

const BY_HAND =
  'To update by hand, run “git pull” and “npm run -s vivim -- setup” in your checkout, or install a newer package with npm and run its “vivim setup”.'
const NO_SOURCE = `This build has no source of updates, and no key to check one. ${BY_HAND}`
const NO_COPY = 'There is no installed copy. “vivim setup command” makes one. On a server, install the new package or image.'

const refusals: Partial<Record<UpdateFailure, string>> = {
  unreachable: 'The release could not be downloaded. Check your connection, and try again.',
  untrusted: 'The release is not signed with this build’s key.',
  damaged: 'The package is damaged or incomplete, or is not the one that was signed.',
}

export async function setDailyCheck(config: Config, isOn: boolean): Promise<void> {
  if (!isOn) return await rm(releaseCheckFile(config), { force: true })
  if (!canFindReleases(config)) throw new VivimError('unavailable', NO_SOURCE)
  if (!(await installedCopy(config))) throw new VivimError('unavailable', NO_COPY)
  await appendFile(releaseCheckFile(config), '')
}

/** Returns what to tell the user. */
export async function offerDailyCheck(context: Context, asks: boolean): Promise<string[]> {
  const config = context.config()
  if (!canFindReleases(config) || existsSync(releaseCheckFile(config))) return []
  if (!asks) return ['VIVIM does not check for new releases. “vivim update --daily on” turns that on.']
  await setDailyCheck(
    config,
    await agrees(context, 'Check daily for new releases? Their server sees your IP address and version.', true),
  )
  return []
}

async function offerBeside(path: string, config: Config): Promise<Offer> {
  const source = updateSource(config)
  if (!source) throw new VivimError('update-failed', NO_SOURCE)
  const found = await stat(path).catch(() => undefined)
  if (!found?.isFile()) throw new VivimError('not-found', `${path} is not a file.`)
  const installation = installationOf(config.version)
  const name = releaseName(installation.channel, installation.system)
  const manifest = await readIfThere(join(dirname(path), name))
  if (!manifest) throw new VivimError('update-failed', `The package is unsigned. Put the release’s ${name} beside it.`)
  const offer = offerOf(manifest, source.key, installation)
  if (!offer) throw new VivimError('update-failed', `That release is not newer than ${config.version}.`)
  if (found.size !== offer.file.size) throw new UpdateRefused('damaged', 'the size differs')
  return offer
}

/** Errors: `update-failed`, `not-found`, `cancelled`. */
export async function update(
  { terminal, signal, config: read }: Context,
  file: string | undefined,
  onlyChecks: boolean,
): Promise<void> {
  if (process.versions['electron']) throw new VivimError('update-failed', 'Update the app in its Settings.')
  const copy = await installedCopy(read())
  const config = { ...read(), ...(copy && { version: copy.version }) }
  if (!canFindReleases(config)) throw new VivimError('update-failed', NO_SOURCE)
  const download = downloadWith(createOutbound(config, createProxies(config), () => null).releaseClient, signal)
  const path = file && resolve(workingFolder(), file)
  try {
    const offer = await (path ? offerBeside(path, config) : findRelease(config, download))
    const unchanged = { version: config.version, available: offer?.version ?? null, updated: false }
    if (!offer) return terminal.report(unchanged, `There is no newer release than ${config.version}.`)
    const news = `VIVIM ${offer.version} is available.`
    if (onlyChecks) return terminal.report(unchanged, news)
    const source = updateSource(config)
    if (!source || !('file' in offer)) throw new VivimError('update-failed', `${news} ${BY_HAND}`)
    if (!copy) throw new VivimError('update-failed', `${news} ${NO_COPY}`)
    if (!terminal.json) terminal.say(`Installing VIVIM ${offer.version} …`)
    const url = new URL(offer.file.name, filesFolder(source.url, offer.version))
    const said = await installRelease(config, copy, offer, await (path ? readFile(path) : download(url, offer.file.size)), signal)
    terminal.report({ version: offer.version, available: null, updated: true }, said)
  } catch (cause) {
    throwIfCancelled(signal)
    throw cause instanceof UpdateRefused ? new VivimError('update-failed', refusals[cause.why], { cause }) : cause
  }
}
