/** Starts the worker threads. */
import { MessageChannel, Worker } from 'node:worker_threads'
import type { OpenAccount } from '../../base/accounts.ts'
import { VivimError } from '../../contract/errors.ts'
import { importReason } from '../../contract/library/import-reasons.ts'
import type { RunningImport, StartImport } from '../../library/imports/job.ts'
import type { Recognised } from '../../library/imports/watching/auto-import.ts'
import { threadEntry } from './entry.ts'
import type { ImporterData, ImporterNotification, ImporterThread } from './importer.ts'
import type { RecogniserData, RecogniserThread } from './recogniser.ts'
import { connect } from './rpc.ts'
import type { WriterData, WriterNotification, WriterThread } from './writer.ts'

/** Importer heap limit in MB. Fits a large conversation; a runaway import kills only its own thread. */
const IMPORTER_HEAP = 512
/** Importer young generation in MB. 24 is 5% slower; 48 uses 60 MB more memory on a 1 GB import. */
const IMPORTER_YOUNG = 32

/** Writer young generation in MB. Small, because merge data is long-lived anyway. */
const WRITER_YOUNG = 12

export interface WriterHandle {
  writer: WriterThread
  closed: Promise<number>
  terminate(): Promise<unknown>
}

/** Starts the writer thread and resolves once the store is open. Throws storage errors. */
export async function startWriter(
  data: WriterData,
  onNews: (news: WriterNotification) => void,
  entry = threadEntry('writer'),
): Promise<WriterHandle> {
  const worker = new Worker(entry, {
    workerData: data,
    name: 'writer',
    resourceLimits: { maxYoungGenerationSizeMb: WRITER_YOUNG },
  })
  const closed = new Promise<number>((resolve) => {
    worker.once('exit', resolve)
  })
  let crash: Error | undefined
  worker.on('error', (error) => {
    crash = error
  })
  worker.on('message', (message: unknown) => {
    if (isNotification<WriterNotification>(message)) onNews(message)
  })
  const writer = connect<WriterThread>(worker, closed)
  try {
    await writer.ready()
  } catch (error) {
    await worker.terminate()
    throw crash ? new VivimError('internal', 'The writer thread crashed.', { cause: crash }) : error
  }
  return { writer, closed, terminate: () => worker.terminate() }
}

/** Runs one import in a thread of its own. */
export function startImporter(
  { dataDirectory, shared }: Pick<WriterData, 'dataDirectory' | 'shared'>,
  account: OpenAccount,
  writer: WriterThread,
  run: StartImport,
  onSeals: (seals: (ImporterNotification & { news: 'progress' })['seals']) => void,
): RunningImport {
  const { port1, port2 } = new MessageChannel()
  const linked = writer.connect(port1)
  const worker = new Worker(threadEntry('importer'), {
    workerData: {
      dataDirectory,
      shared,
      account,
      writer: port2,
      import: run.import,
      input: run.input,
      answer: run.answer,
    } satisfies ImporterData,
    transferList: [port2],
    name: 'importer',
    resourceLimits: { maxOldGenerationSizeMb: IMPORTER_HEAP, maxYoungGenerationSizeMb: IMPORTER_YOUNG },
  })
  const exited = new Promise<void>((resolve) => {
    worker.once('exit', () => {
      resolve()
    })
  })
  let crash: Error | undefined
  worker.on('error', (error) => {
    crash = error
  })
  worker.on('message', (message: unknown) => {
    if (!isNotification<ImporterNotification>(message)) return
    if (message.news === 'format') run.onFormat(message.format)
    else {
      run.onProgress(message.progress)
      onSeals(message.seals)
    }
  })
  const importer = connect<ImporterThread>(worker, exited)
  const done = linked
    .then(() => importer.run())
    .catch((error: unknown) => {
      if (crash && 'code' in crash && crash.code === 'ERR_WORKER_OUT_OF_MEMORY')
        throw new VivimError('import-too-large', 'One conversation is larger than the memory set aside for imports.', {
          cause: crash,
          fault: { ref: '', reason: importReason('memory') },
        })
      throw crash ?? error
    })
    .finally(() => worker.terminate())
  return {
    done,
    cancel: () => {
      importer.cancel().catch(() => {})
    },
  }
}

/** Heap limit for format detection in MB. Ample for entry names and file headers. */
const RECOGNISER_HEAP = 256

/** Detects file formats in a separate thread, so a malformed file cannot crash the node. */
export async function recogniseFiles(folder: string, paths: readonly string[]): Promise<Recognised[]> {
  const worker = new Worker(threadEntry('recogniser'), {
    workerData: { folder, paths } satisfies RecogniserData,
    name: 'recogniser',
    resourceLimits: { maxOldGenerationSizeMb: RECOGNISER_HEAP },
  })
  const exited = new Promise<void>((resolve) => {
    worker.once('exit', () => {
      resolve()
    })
  })
  // The worker's exit rejects the pending call.
  worker.on('error', () => {})
  try {
    return await connect<RecogniserThread>(worker, exited).run()
  } finally {
    await worker.terminate()
  }
}

const isNotification = <N extends { news: string }>(message: unknown): message is N =>
  typeof message === 'object' && message !== null && 'news' in message
