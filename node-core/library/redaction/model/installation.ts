/** Installs, runs and removes the name model in its folder. It needs no account, so the CLI also uses it without a node. */
import { mkdir, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { Model } from '../../../contract/api/models.ts'
import { isVivimError, VivimError } from '../../../contract/errors.ts'
import type { HttpClient } from '../../../ports/web.ts'
import { createLock } from '../../../util/lock.ts'
import { startModelProcess } from '../../../util/runners.ts'
import { createJobWorker } from '../job-worker.ts'
import { download } from './download.ts'
import { folderError, graph, HUB_PATH, isIntact, sizeOf, vocabulary, weights } from './files.ts'
import type { ScoredWord } from './inference.ts'
import type { ModelJob } from './model-process.ts'

const entry = new URL(import.meta.url.endsWith('.ts') ? './model-process.ts' : './model-process.js', import.meta.url)

/** The self-test's check that the model's process can run a graph. It needs no model. */
export async function checkModelRuntime(): Promise<void> {
  const worker = createJobWorker<ModelJob, ScoredWord[]>(
    (events) => startModelProcess(entry, events),
    (cause) => new VivimError('model-failed', String(cause)),
  )
  await worker.run('self-test').finally(worker.end)
}

export interface Installation {
  status(): Promise<Model>
  /** Also true of a damaged model: the user relies on it, so it must fail and not be skipped. */
  isInstalled(): Promise<boolean>
  /** Starts to install from the hub or a folder, unless that is under way. `status` has the outcome. */
  install(from?: string): void
  remove(): Promise<void>
  /** Errors: `model-damaged`, `model-failed`, `too-many-requests`. */
  read(passage: string): Promise<ScoredWord[]>
  stop(): Promise<void>
}

export function createInstallation(
  config: { dataDirectory: string; modelsDir?: string | undefined; modelsHub: string },
  openWeb: () => Pick<HttpClient, 'request'> & { close(): void },
): Installation {
  const folder = resolve(config.modelsDir ?? join(config.dataDirectory, 'models'), 'names')
  const downloads = join(folder, 'download')
  const worker = createJobWorker<ModelJob, ScoredWord[]>(
    (events) => startModelProcess(entry, events),
    (cause) => new VivimError('model-failed', undefined, { cause }),
  )
  const exclusive = createLock()
  let installing: AbortController | undefined
  let received = 0
  let failure: VivimError | undefined
  let failedCheck = false

  async function downloadAll(signal: AbortSignal): Promise<string> {
    using cleanup = new DisposableStack()
    const web = cleanup.adopt(openWeb(), (one) => one.close())
    await mkdir(downloads, { recursive: true })
    for (const file of [vocabulary, weights]) {
      const before = received
      const onProgress = (bytes: number): void => {
        received = before + bytes
      }
      await download(file, { web, base: config.modelsHub + HUB_PATH, folder: downloads, signal, onProgress })
    }
    return downloads
  }
  async function install(from: string | undefined, signal: AbortSignal): Promise<void> {
    if (from || !(await isIntact(folder, graph)) || !(await isIntact(folder, vocabulary))) {
      // The data directory may be new, and must be private.
      await mkdir(folder, { recursive: true, ...(!config.modelsDir && { mode: 0o700 }) })
      await worker.run({ folder, installFrom: from ?? (await downloadAll(signal)) }).finally(worker.end)
      await rm(downloads, { recursive: true, force: true })
    }
    failedCheck = false
  }
  async function stateOnDisk(): Promise<Model['state']> {
    const size = await sizeOf(folder, graph)
    if (size === undefined) return 'absent'
    return !failedCheck && size === graph.bytes && (await sizeOf(folder, vocabulary)) === vocabulary.bytes
      ? 'installed'
      : 'damaged'
  }
  function stop(): Promise<void> {
    installing?.abort()
    return exclusive(worker.end)
  }

  return {
    stop,
    isInstalled: async () => (await sizeOf(folder, graph)) !== undefined,
    status: async () => ({
      id: 'names',
      state: installing ? 'installing' : await stateOnDisk(),
      hub: new URL(config.modelsHub).host,
      downloadBytes: weights.bytes + vocabulary.bytes,
      diskBytes: graph.bytes + vocabulary.bytes,
      receivedBytes: received,
      loaded: worker.isRunning(),
      error: failure ? { code: failure.code, text: failure.detail ?? failure.message } : null,
    }),
    install(from) {
      if (installing) return
      installing = new AbortController()
      received = 0
      failure = undefined
      const { signal } = installing
      void exclusive(async () => {
        failure = await install(from, signal).then(() => undefined, folderError)
        installing = undefined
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
    read: (passage) =>
      worker.run({ folder, passage }).catch((error: unknown) => {
        failedCheck ||= isVivimError(error, 'model-damaged')
        throw error
      }),
  }
}
