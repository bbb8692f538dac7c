/** The node's side of one importer, which runs in a thread or in a process of its own. */
import { compileCacheFolder } from '../../adapters/compile-cache.ts'
import { VivimError } from '../../contract/errors.ts'
import { importReason } from '../../contract/library/import-reasons.ts'
import { connect, type Port } from '../../util/rpc.ts'
import { startProcess } from '../../util/runners.ts'
import { threadEntry } from './entry.ts'
import type { ImporterThread } from './importer.ts'
import { type CrashNotification, type ImportKind, type ProcessStart, startImporterThread } from './importer-worker.ts'
import { isNotification } from './spawn.ts'

export interface ImporterHandle {
  readonly isProcess: boolean
  readonly port: Port
  /** Its calls fail once it has ended. */
  readonly importer: ImporterThread
  /** The reason, if it has ended without being asked to. */
  crash(): Error | undefined
  end(): Promise<unknown>
}

const explained = (crash: Error): Error =>
  'code' in crash && crash.code === 'ERR_WORKER_OUT_OF_MEMORY'
    ? new VivimError('import-too-large', 'One conversation is larger than the memory set aside for imports.', {
        cause: crash,
        fault: { ref: '', reason: importReason('memory') },
      })
    : crash

export function importerInThread(kind: ImportKind): ImporterHandle {
  const worker = startImporterThread(kind)
  let crash: Error | undefined
  worker.on('error', (error: Error) => {
    crash = explained(error)
  })
  const importer = connect<ImporterThread>(worker, new Promise((resolve) => worker.once('exit', resolve)))
  return { isProcess: false, port: worker, importer, crash: () => crash, end: () => worker.terminate() }
}

export function importerInProcess(kind: ImportKind): ImporterHandle {
  const { port, end, ...runner } = startProcess('import-process', threadEntry('import-process'))
  let crash: Error | undefined
  const ended = new Promise<Error>((resolve) => {
    void runner.ended.then(resolve)
    port.on('message', (message) => {
      if (isNotification<CrashNotification>(message) && message.news === 'crash')
        resolve(Object.assign(new Error('The importer crashed.'), message))
    })
  }).then((cause) => {
    crash = explained(cause)
  })
  port.postMessage({ kind, cache: compileCacheFolder() } satisfies ProcessStart)
  return { isProcess: true, port, importer: connect(port, ended), crash: () => crash, end }
}
