/** Runs database checks and copies in a worker thread with its own connection. */
import { Worker } from 'node:worker_threads'
import { type ErrorCode, VivimError } from '../../contract/errors.ts'
import { toStorageError } from './errors.ts'

/** Result of one check stage. `quick` runs first, then `full`. */
export interface CheckStage {
  readonly stage: 'quick' | 'full'
  /** Problems found. Empty if healthy. */
  readonly damages: readonly string[]
}

export type Job =
  | { readonly kind: 'check'; readonly store: string }
  /** `to` must be an empty file. The copy is a snapshot from the start of the job. */
  | { readonly kind: 'copy'; readonly store: string; readonly to: string }

/** The worker entry point, next to this source file or its bundle. */
const thread = new URL(import.meta.url.endsWith('.ts') ? './storage-thread.ts' : './storage-thread.js', import.meta.url)

/** Messages from the worker. */
export type JobMessage =
  | { readonly found: CheckStage }
  | { readonly failed: { readonly code: ErrorCode; readonly detail: string | undefined } }

/**
 * Checks the store file and reports each stage as it ends.
 * Errors: `cancelled`, and those of opening a store.
 */
export const checkStore = (store: string, onStage: (found: CheckStage) => void, signal?: AbortSignal): Promise<void> =>
  runJob({ kind: 'check', store }, onStage, signal)

/**
 * Copies the database into the empty file `to` and verifies the copy.
 * Errors: `cancelled`, `storage-full`, `storage-corrupt` if verification fails.
 */
export const copyPages = (store: string, to: string, signal?: AbortSignal): Promise<void> =>
  runJob({ kind: 'copy', store, to }, () => {}, signal)

/** Settles after the worker has exited and closed its connection. */
async function runJob(job: Job, onStage: (found: CheckStage) => void, signal?: AbortSignal): Promise<void> {
  if (signal?.aborted) throw new VivimError('cancelled')
  const worker = new Worker(thread, { workerData: job, execArgv: [], env: {} })
  const stop = () => void worker.terminate()
  signal?.addEventListener('abort', stop)
  let failure: unknown
  try {
    await new Promise<void>((resolve) => {
      worker.on('message', (message: JobMessage) => {
        if ('found' in message) onStage(message.found)
        else failure = new VivimError(message.failed.code, message.failed.detail)
      })
      worker.on('error', (error) => (failure = error))
      worker.on('exit', () => resolve())
    })
  } finally {
    signal?.removeEventListener('abort', stop)
  }
  if (signal?.aborted) throw new VivimError('cancelled')
  if (failure !== undefined) throw toStorageError(failure)
}
