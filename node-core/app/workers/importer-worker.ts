/** Starts the importer's thread, in the node or in an import's process. */
import { Worker } from 'node:worker_threads'
import { threadEnvironment } from '../../adapters/compile-cache.ts'
import { threadEntry } from './entry.ts'

/** Heap limit in MB. Fits a large conversation; a runaway import kills only its own thread. */
const HEAP = 512
/** Young generation in MB. For an export, 24 is 5% slower and 48 uses 60 MB more. Sessions are no faster with more than 12. */
const YOUNG = { export: 32, sessions: 12 }

export type ImportKind = keyof typeof YOUNG
/** The first message to an import's process. */
export interface ProcessStart {
  kind: ImportKind
  /** The folder of compiled code. */
  cache: string | undefined
}
/** The last message of an import's process whose thread has crashed. */
export interface CrashNotification {
  news: 'crash'
  code: unknown
  stack: string | undefined
}

export const startImporterThread = (kind: ImportKind, cache?: string): Worker =>
  new Worker(threadEntry('importer'), {
    name: 'importer',
    env: threadEnvironment(cache),
    resourceLimits: { maxOldGenerationSizeMb: HEAP, maxYoungGenerationSizeMb: YOUNG[kind] },
  })
