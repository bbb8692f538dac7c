/**
 * Downloads and installs with electron-updater, which sees a release only after its signature is verified. The download is
 * checked against the signed hash. macOS and Windows also check the code signature, if present.
 */

import type { KeyObject } from 'node:crypto'
import { type AppUpdater, Provider, type ResolvedUpdateFileInfo, type UpdateInfo } from 'electron-updater'
import type { ProviderRuntimeOptions } from 'electron-updater/out/providers/Provider.js'
import { createLock } from '../../node-core/util/lock.ts'
import { filesFolder, findOffer } from '../../node-core/util/releases/addresses.ts'
import { type Installation, type Offer, UpdateRefused } from '../../node-core/util/releases/release.ts'
import type { Engine } from './updates.ts'

export interface EngineDeps {
  /** Base URL of the releases, with a trailing slash. */
  readonly url: URL
  readonly key: KeyObject
  readonly installation: Omit<Installation, 'channel'>
  /** Fetches a small text file. Throws on failure. */
  readonly read: (url: URL) => Promise<string>
  readonly updater: AppUpdater
  readonly install: Engine['install']
  readonly restart?: Engine['restart']
}

export function createEngine({ url, key, installation, read, updater, install, restart }: EngineDeps): Engine {
  // No automatic downloads, downgrades or differential downloads.
  updater.autoDownload = false
  // On macOS, Squirrel installs the update once it has the download.
  updater.autoInstallOnAppQuit = installation.system === 'darwin'
  updater.allowDowngrade = false
  updater.allowPrerelease = true
  updater.disableDifferentialDownload = true
  updater.disableWebInstaller = true
  updater.isUserWithinRollout = () => true
  updater.logger = null
  /** Serializes downloads, because electron-updater answers a concurrent request with the download in progress. */
  const exclusive = createLock()
  const load: Engine['load'] = async (offer, onProgress, signal) => {
    signal.throwIfAborted()
    updater.setFeedURL({ provider: 'custom', updateProvider: providerOf(offer, filesFolder(url, offer.version)) })
    const found = await updater.checkForUpdates()
    if (!found?.isUpdateAvailable || !found.cancellationToken)
      throw new UpdateRefused('refused', 'the updater rejected the release')
    const { cancellationToken } = found
    const cancel = () => cancellationToken.cancel()
    let tooLong = false
    const progress = ({ transferred }: { transferred: number }) => {
      // Cancel an oversized download, which could fill the disk before the hash is checked.
      tooLong ||= transferred > offer.file.size
      if (tooLong) cancel()
      else onProgress(transferred / offer.file.size)
    }
    updater.on('download-progress', progress)
    signal.addEventListener('abort', cancel)
    supplyContentLength(updater, offer.file.size)
    try {
      await updater.downloadUpdate(cancellationToken)
    } catch (cause) {
      throw new UpdateRefused(tooLong ? 'damaged' : failureReason(cause), 'the download failed', { cause })
    } finally {
      signal.removeEventListener('abort', cancel)
      updater.off('download-progress', progress)
    }
  }
  return {
    final: installation.system === 'darwin',
    install,
    ...(restart ? { restart } : {}),
    find: (channel) => findOffer(url, key, { ...installation, channel }, read),
    load: (offer, onProgress, signal) => exclusive(() => load(offer, onProgress, signal)),
  }
}

type Respond = (response: { readonly headers: Readonly<Record<string, unknown>> }) => void
interface Executor {
  createRequest(options: unknown, respond: Respond): unknown
}

/** Supplies the signed size as a fallback Content-Length, which electron-updater needs to report progress. */
function supplyContentLength(updater: AppUpdater, size: number): void {
  // `httpExecutor` is internal and untyped.
  const executor: Executor = Reflect.get(updater, 'httpExecutor')
  const { createRequest } = Object.getPrototypeOf(executor) as Executor
  executor.createRequest = (options, respond) =>
    createRequest.call(executor, options, (response) => {
      const headers = { 'content-length': String(size), ...response.headers }
      respond(Object.defineProperty(response, 'headers', { value: headers }))
    })
}

/** Creates a provider that returns the verified release without a network request. */
function providerOf({ version, file }: Offer, base: URL) {
  const info: UpdateInfo = {
    version,
    files: [{ url: file.name, sha512: file.sha512, size: file.size }],
    path: file.name,
    sha512: file.sha512,
    releaseDate: '',
  }
  return class SignedRelease extends Provider<UpdateInfo> {
    // electron-updater passes these arguments to every custom provider.
    constructor(_options: unknown, _updater: unknown, runtime: ProviderRuntimeOptions) {
      super(runtime)
    }
    // The default headers include an ID that identifies this installation.
    override setRequestHeaders(): void {}
    override getLatestVersion(): Promise<UpdateInfo> {
      return Promise.resolve(info)
    }
    override resolveFiles({ files }: UpdateInfo): ResolvedUpdateFileInfo[] {
      return files.map((one) => ({ url: new URL(one.url, base), info: one }))
    }
  }
}

const codes: Readonly<Record<string, UpdateRefused['why']>> = {
  ERR_CHECKSUM_MISMATCH: 'damaged',
  ERR_UPDATER_INVALID_SIGNATURE: 'untrusted',
  EACCES: 'refused',
  EROFS: 'refused',
  ENOSPC: 'refused',
}
const failureReason = (error: unknown): UpdateRefused['why'] =>
  (error instanceof Error && 'code' in error && codes[String(error.code)]) || 'unreachable'
