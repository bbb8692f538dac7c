/** Installs, runs and removes the models, each in its folder. It needs no account, so the CLI also uses it without a node. */
import { mkdir, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { Model, ModelId } from '../../contract/api/models.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import type { LocalModel } from '../../ports/local-model.ts'
import type { HttpClient } from '../../ports/web.ts'
import { createJobWorker, type JobWorker } from '../../util/job-worker.ts'
import { createLock } from '../../util/lock.ts'
import { startProcess } from '../../util/runners.ts'
import type { ScoredWord } from '../redaction/index.ts'
import { folderError, isIntact, modelFiles, type PinnedFile, sizeOf } from './files.ts'

export type ModelJob = 'self-test' | ({ model: ModelId; folder: string } & ({ installFrom: string } | { text: string }))
export type OpenWeb = () => Pick<HttpClient, 'request'> & { close(): void }
interface ModelsConfig {
  dataDirectory: string
  modelsDir?: string | undefined
  modelsHub: string
}

/** The self-test's check that the models' process, which `entry` starts, can run a graph. It needs no model. */
export async function checkModelRuntime(entry: URL): Promise<void> {
  const worker = createJobWorker<ModelJob, unknown>(
    () => startProcess('model-process', entry),
    (cause) => new VivimError('model-failed', String(cause)),
  )
  await worker.run('self-test').finally(worker.end)
}

interface Installation<Result> extends LocalModel<Result> {
  status(): Promise<Model>
  /** Starts to install from a folder or the hub, unless that is under way. When it ends, `status` has the outcome. */
  install(source: string | OpenWeb, onEnd?: () => void): void
  remove(): Promise<void>
  stop(): Promise<void>
}

export type Installations = ReturnType<typeof createInstallations>

/** The models share one process, which `entry` starts. */
export function createInstallations(config: ModelsConfig, entry: URL) {
  const worker = createJobWorker<ModelJob, unknown>(
    () => startProcess('model-process', entry),
    (cause) => new VivimError('model-failed', undefined, { cause }),
  )
  const names = createInstallation<ScoredWord[]>('names', config, worker)
  const search = createInstallation<Int8Array>('search', config, worker)
  return {
    names,
    search,
    list: (): Promise<Model[]> => Promise.all([names.status(), search.status()]),
    stop: async (): Promise<void> => void (await Promise.all([names.stop(), search.stop()])),
  }
}

const bytesOf = (files: readonly PinnedFile[]): number => files.reduce((sum, { bytes }) => sum + bytes, 0)

function createInstallation<Result>(
  model: ModelId,
  config: ModelsConfig,
  worker: JobWorker<ModelJob, unknown>,
): Installation<Result> {
  const folder = resolve(config.modelsDir ?? join(config.dataDirectory, 'models'), model)
  const downloads = join(folder, 'download')
  const files = modelFiles[model]
  const published: PinnedFile[] = Object.values(files.published)
  const installed: PinnedFile[] = Object.values(files.installed)
  const exclusive = createLock()
  let installing: AbortController | undefined
  let received = 0
  let failure: VivimError | undefined
  let failedCheck = false
  let ranIn: unknown

  const isInstalled = async (): Promise<boolean> => (await sizeOf(folder, files.installed.graph)) !== undefined
  const holdsForAll = async (test: (file: PinnedFile) => Promise<boolean>): Promise<boolean> =>
    (await Promise.all(installed.map(test))).every(Boolean)

  async function downloadAll(openWeb: OpenWeb, signal: AbortSignal): Promise<string> {
    const { download } = await import('./download.ts')
    using cleanup = new DisposableStack()
    const web = cleanup.adopt(openWeb(), (one) => one.close())
    await mkdir(downloads, { recursive: true })
    for (const file of published) {
      const before = received
      const onProgress = (bytes: number): void => {
        received = before + bytes
      }
      await download(file, { web, base: config.modelsHub + files.hubPath, folder: downloads, signal, onProgress })
    }
    return downloads
  }
  async function install(source: string | OpenWeb, signal: AbortSignal): Promise<void> {
    if (typeof source === 'string' || !(await holdsForAll((file) => isIntact(folder, file)))) {
      // The data directory may be new, and must be private.
      await mkdir(folder, { recursive: true, ...(!config.modelsDir && { mode: 0o700 }) })
      const installFrom = typeof source === 'string' ? source : await downloadAll(source, signal)
      // Windows cannot replace a file that the process has open.
      await worker.end()
      await worker.run({ model, folder, installFrom }).finally(worker.end)
      await rm(downloads, { recursive: true, force: true })
    }
    failedCheck = false
  }
  async function stateOnDisk(): Promise<Model['state']> {
    if (!(await isInstalled())) return 'absent'
    return !failedCheck && (await holdsForAll(async (file) => (await sizeOf(folder, file)) === file.bytes))
      ? 'installed'
      : 'damaged'
  }
  function stop(): Promise<void> {
    installing?.abort()
    return exclusive(worker.end)
  }

  return {
    stop,
    isInstalled,
    status: async () => ({
      id: model,
      state: installing ? 'installing' : await stateOnDisk(),
      hub: new URL(config.modelsHub).host,
      downloadBytes: bytesOf(published),
      diskBytes: bytesOf(installed),
      receivedBytes: received,
      loaded: ranIn !== undefined && ranIn === worker.current(),
      error: failure ? { code: failure.code, text: failure.detail ?? failure.message } : null,
    }),
    install(source, onEnd) {
      if (installing) return
      installing = new AbortController()
      received = 0
      failure = undefined
      const { signal } = installing
      void exclusive(async () => {
        failure = await install(source, signal).then(() => undefined, folderError)
        installing = undefined
        onEnd?.()
      })
    },
    async remove() {
      await stop()
      failure = undefined
      received = 0
      await exclusive(() => rm(folder, { recursive: true, force: true })).catch((cause: unknown) => {
        throw folderError(cause)
      })
    },
    async run(text) {
      try {
        const result = await worker.run({ model, folder, text })
        ranIn = worker.current()
        failedCheck = false
        return result as Result
      } catch (error) {
        failedCheck ||= isVivimError(error, 'model-damaged')
        throw error
      }
    },
  }
}
