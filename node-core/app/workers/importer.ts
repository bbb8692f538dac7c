/** Worker thread that does the heavy work of imports, one at a time. */

import { stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { type MessagePort, parentPort } from 'node:worker_threads'
import { createKeyring } from '../../account/identity/keyring.ts'
import { systemClock, systemRandom } from '../../adapters/clock.ts'
import { ensureFree } from '../../adapters/storage-sqlite/free-disk.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import type { Writer } from '../../base/writer.ts'
import { VivimError } from '../../contract/errors.ts'
import { sessionRecords } from '../../library/imports/incremental/store.ts'
import { fileStore } from '../../library/imports/intake/file-store.ts'
import { createIntake } from '../../library/imports/intake/intake.ts'
import type { StartImport } from '../../library/imports/job.ts'
import { fileAccess } from '../../library/imports/reading/local.ts'
import { type Input, openSource } from '../../library/imports/reading/source.ts'
import { type RunProgress, type RunReport, runImport } from '../../library/imports/run.ts'
import { collect } from '../../util/collect.ts'
import { openReader, type SharedStore } from '../storage/database.ts'
import { openBlobs, openStaging, readWholeBlob } from '../storage/files.ts'
import { connect, expose } from './rpc.ts'

export interface ImporterData {
  dataDirectory: string
  shared: SharedStore | undefined
  /** The node's version. */
  version: string
  account: OpenAccount
  import: Uint8Array
  /** Local paths, selected files in one folder, or a staged upload with its original name. */
  input: StartImport['input']
  answer: StartImport['answer']
}
export type ImporterNotification =
  | { news: 'format'; format: string }
  | { news: 'progress'; progress: RunProgress }
  | { news: 'seals'; seals: ReturnType<ReturnType<typeof createKeyring>['takeUsed']> }
export interface ImporterThread {
  run(data: ImporterData, writer: MessagePort): Promise<RunReport>
  cancel(): Promise<void>
}

/** The most bytes of disk that must be free beyond the export's own size. */
const MARGIN = 64 * 1024 * 1024

/** Smaller buffers are copied faster than they are transferred. */
const MOVED_FROM = 16 * 1024

const port = parentPort as MessagePort
let cancelling = new AbortController()
const notify = (news: ImporterNotification): void => {
  port.postMessage(news)
}

async function run(data: ImporterData, writerPort: MessagePort): Promise<RunReport> {
  cancelling = new AbortController()
  const { account, dataDirectory, shared, version } = data
  const keyring = createKeyring(systemRandom)
  keyring.open(account)
  const staging = openStaging(dataDirectory, account, systemRandom)
  await using reader = await openReader(dataDirectory, shared)
  const blobs = await openBlobs(dataDirectory, () => account, systemRandom, shared && { shared, primary: reader })
  const inputs = await openInput(data.input)
  await using source = await openSource(inputs, staging.spool, undefined, cancelling.signal)
  // Stored data is compressed, so the input size is an upper bound. The margin covers the index and its merges.
  const size = source.files.reduce((sum, file) => sum + file.size, 0)
  await ensureFree(dataDirectory, size + Math.min(size, MARGIN))
  const writer = connect<Writer>(writerPort, undefined, ([, changes]) => batchBuffers(changes))
  const { write } = writer
  const keys = keyring.keysOf(account.id)
  const files = fileStore({ account, blobs, reader, write, signal: cancelling.signal })
  const intake = createIntake({
    account,
    import: data.import,
    reader,
    writer,
    keys,
    searchSealer: keyring.searchSealer(account.id),
    random: systemRandom,
    collect,
    readSpilled: (id) => readWholeBlob(blobs, account.did, id),
    spill: (bytes) =>
      files.store(
        (async function* () {
          yield bytes
        })(),
      ),
  })
  const report = await runImport(
    {
      source,
      answer: data.answer,
      isWatched: 'within' in data.input && data.input.within !== undefined,
      isRepair: 'repair' in data.input,
      isAutomatic: 'automatic' in data.input,
      intake,
      records: sessionRecords({ account: account.id, reader, keys, write, version }),
      store: files.store,
      clock: systemClock,
      onFormat: (format) => {
        notify({ news: 'format', format })
      },
      onProgress: (progress) => {
        notify({ news: 'progress', progress })
        notify({ news: 'seals', seals: keyring.takeUsed() })
      },
    },
    cancelling.signal,
  ).finally(files.settle)
  notify({ news: 'seals', seals: keyring.takeUsed() })
  writerPort.close()
  return report

  async function openInput(input: ImporterData['input']): Promise<Input[]> {
    if ('staged' in input) return [{ kind: 'file', name: input.name, access: await staging.open(input.staged) }]
    if (input.within === undefined) return await Promise.all(input.paths.map(openPath))
    return [{ kind: 'files', folder: input.within, paths: input.paths }]
  }
}

/** The large buffers of an append's batches. The importer never reads them again: after a conflict it encodes afresh. */
function batchBuffers(changes: unknown): Set<ArrayBuffer> {
  const buffers = new Set<ArrayBuffer>()
  const visit = (value: unknown): void => {
    if (value instanceof Uint8Array) {
      if (value.length >= MOVED_FROM && value.length === value.buffer.byteLength) buffers.add(value.buffer as ArrayBuffer)
    } else if (typeof value === 'object' && value !== null) for (const inner of Object.values(value)) visit(inner)
  }
  if (Array.isArray(changes)) visit(changes.filter((change) => 'encoded' in change))
  return buffers
}

async function openPath(path: string): Promise<Input> {
  const found = await stat(path).catch((cause: unknown) => {
    throw new VivimError('not-found', `“${basename(path)}” cannot be opened.`, { cause })
  })
  return found.isDirectory() ? { kind: 'folder', path } : { kind: 'file', name: basename(path), access: await fileAccess(path) }
}

expose(port, {
  run,
  cancel: async () => {
    cancelling.abort(new VivimError('cancelled'))
  },
} satisfies ImporterThread)
