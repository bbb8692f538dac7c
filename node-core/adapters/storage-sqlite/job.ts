/** Runs database checks and copies in a worker thread with its own connection. */
import { throwIfCancelled } from '../../contract/errors.ts'
import { connect } from '../../util/rpc.ts'
import { startThread } from '../../util/runners.ts'
import { toStorageError } from './errors.ts'

/** Result of one check stage. `quick` runs first, then `full`. */
export interface CheckStage {
  readonly stage: 'quick' | 'full'
  /** Problems found. Empty if healthy. */
  readonly damages: readonly string[]
}

export interface StorageThread {
  check(store: string, stage: CheckStage['stage']): Promise<CheckStage['damages']>
  /** `to` must be an empty file. The copy is a snapshot from the start of the call. */
  copy(store: string, to: string): Promise<void>
}

/** The worker entry point, next to this source file or its bundle. */
const thread = new URL(import.meta.url.endsWith('.ts') ? './storage-thread.ts' : './storage-thread.js', import.meta.url)

/**
 * Checks the store file and reports each stage as it ends.
 * Errors: `cancelled`, and those of opening a store.
 */
export const checkStore = (store: string, onStage: (found: CheckStage) => void, signal?: AbortSignal): Promise<void> =>
  inThread(signal, async ({ check }) => {
    for (const stage of ['quick', 'full'] as const) onStage({ stage, damages: await check(store, stage) })
  })

/**
 * Copies the database into the empty file `to` and verifies the copy.
 * Errors: `cancelled`, `storage-full`, `storage-corrupt` if verification fails.
 */
export const copyPages = (store: string, to: string, signal?: AbortSignal): Promise<void> =>
  inThread(signal, ({ copy }) => copy(store, to))

/** Settles after the worker has exited and closed its connection. */
async function inThread(signal: AbortSignal | undefined, work: (thread: StorageThread) => Promise<void>): Promise<void> {
  throwIfCancelled(signal)
  const { port, ended, end } = startThread('storage', thread, { env: {} })
  signal?.addEventListener('abort', end)
  try {
    await Promise.race([work(connect(port)), ended.then((cause) => Promise.reject(toStorageError(cause)))])
  } finally {
    signal?.removeEventListener('abort', end)
    await end()
    throwIfCancelled(signal)
  }
}
