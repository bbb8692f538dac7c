/** Worker thread that does the heavy work of imports, one at a time. It also detects the formats of watched files. */

import { stat } from 'node:fs/promises'
import { basename } from 'node:path'
import { serialize } from 'node:v8'
import { type MessagePort, parentPort } from 'node:worker_threads'
import { systemClock, systemRandom } from '../../adapters/clock.ts'
import { ensureFree } from '../../adapters/storage-sqlite/free-disk.ts'
import type { Writer } from '../../base/writer.ts'
import { VivimError } from '../../contract/errors.ts'
import { AesSealer, keyedHash } from '../../crypto/seal.ts'
import { sessionRecords } from '../../library/imports/incremental/store.ts'
import { fileStore } from '../../library/imports/intake/file-store.ts'
import { createIntake } from '../../library/imports/intake/intake.ts'
import type { StartImport } from '../../library/imports/job.ts'
import { readMergedDeletions } from '../../library/imports/merged-deletions.ts'
import { limitsOfUploads } from '../../library/imports/reading/limits.ts'
import { fileAccess } from '../../library/imports/reading/local.ts'
import { type Input, openSource } from '../../library/imports/reading/source.ts'
import { type RunProgress, type RunReport, runImport } from '../../library/imports/run.ts'
import { recogniseEach } from '../../library/imports/watching/recognise.ts'
import type { Appended } from '../../log/append.ts'
import { collect } from '../../util/collect-garbage.ts'
import { connect, expose } from '../../util/rpc.ts'
import { openReader, type SharedStore } from '../storage/database.ts'
import { openBlobs, openStaging, readWholeBlob } from '../storage/files.ts'
import { eraseKeys, type ImportKeys, openKeys } from './import-keys.ts'

export interface ImporterData {
  dataDirectory: string
  shared: SharedStore | undefined
  /** The node's version. */
  version: string
  keys: ImportKeys
  import: Uint8Array
  /** Local paths, selected files in one folder, or a staged upload with its original name. */
  input: StartImport['input']
  answer: StartImport['answer']
  sealsParts: boolean
}
export type ImporterNotification =
  | { news: 'format'; format: string }
  | { news: 'progress'; progress: RunProgress }
  | { news: 'seals'; seals: Parameters<Writer['countSeals']>[0] }
export interface ImporterThread {
  run(data: ImporterData): Promise<RunReport>
  cancel(): Promise<void>
  recognise: typeof recogniseEach
}
/** The calls that the node passes on to its writer, for the account of the running import. */
export interface ImporterHost extends Pick<Writer, 'write'> {
  /** Takes the changes from `v8.serialize`, so that only the writer has to read them. */
  append(changes: Uint8Array): Promise<Appended[]>
  reserve(count: number): Promise<number>
}

/** The most bytes of disk that must be free beyond the export's own size. */
const MARGIN = 64 * 1024 * 1024

const port = parentPort as MessagePort
const host = connect<ImporterHost>(port, undefined, ([first]) =>
  first instanceof Uint8Array ? [first.buffer as ArrayBuffer] : [],
)
const writer: Pick<Writer, 'append' | 'reserve'> = {
  append: (_account, changes) => host.append(serialize(changes)),
  reserve: (_account, count) => host.reserve(count),
}
let cancelling = new AbortController()
const notify = (news: ImporterNotification): void => {
  port.postMessage(news)
}

async function run(data: ImporterData): Promise<RunReport> {
  cancelling = new AbortController()
  const { dataDirectory, shared, version } = data
  const account = openKeys(data.keys)
  eraseKeys(data.keys)
  const sealers = { store: AesSealer.from(account.store, systemRandom), search: AesSealer.from(account.search, systemRandom) }
  const counted = { store: 0, search: 0 }
  function reportSeals(): void {
    const used = (['store', 'search'] as const).map((kind) => {
      const seals = sealers[kind].used - counted[kind]
      counted[kind] += seals
      return { account: account.id, kind, number: account[kind].current, seals }
    })
    notify({ news: 'seals', seals: used.filter(({ seals }) => seals > 0) })
  }
  const staging = openStaging(dataDirectory, account, systemRandom)
  await using reader = await openReader(dataDirectory, shared)
  const blobs = await openBlobs(dataDirectory, () => account, systemRandom, shared && { shared, primary: reader })
  const inputs = await openInput(data.input)
  await using source = await openSource(inputs, staging.spool, data.input.upload && limitsOfUploads, cancelling.signal)
  // Stored data is compressed, so the input size is an upper bound. The margin covers the index and its merges.
  const size = source.files.reduce((sum, file) => sum + file.size, 0)
  await ensureFree(dataDirectory, size + Math.min(size, MARGIN))
  const { write } = host
  const keys = { sealer: sealers.store, keyed: keyedHash(account.names) }
  const files = fileStore({ account, blobs, reader, write, signal: cancelling.signal })
  const intake = createIntake({
    account,
    import: data.import,
    reader,
    writer,
    keys,
    searchSealer: sealers.search,
    random: systemRandom,
    collect,
    sealsParts: data.sealsParts,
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
      onlyDamaged: 'repair' in data.input && data.input.repair === 'damage',
      upload: data.input.upload,
      keepsDeleted: data.input.keepDeleted,
      wasDeletedBeforeMerge: data.input.keepDeleted
        ? await readMergedDeletions({ reader, account: account.id, keys: () => keys })
        : undefined,
      intake,
      records: sessionRecords({ account: account.id, reader, keys, write, version }),
      store: files.store,
      clock: systemClock,
      onFormat: (format) => {
        notify({ news: 'format', format })
      },
      onProgress: (progress) => {
        notify({ news: 'progress', progress })
        reportSeals()
      },
    },
    cancelling.signal,
  ).finally(files.settle)
  reportSeals()
  return report

  async function openInput(input: ImporterData['input']): Promise<Input[]> {
    if ('staged' in input) return [{ kind: 'file', name: input.name, access: await staging.open(input.staged) }]
    if (input.within === undefined) return await Promise.all(input.paths.map(openPath))
    return [{ kind: 'files', folder: input.within, paths: input.paths }]
  }
}

async function openPath(path: string): Promise<Input> {
  const found = await stat(path).catch((cause: unknown) => {
    throw new VivimError('not-found', `“${basename(path)}” cannot be opened.`, { cause })
  })
  return found.isDirectory() ? { kind: 'folder', path } : { kind: 'file', name: basename(path), access: await fileAccess(path) }
}

expose(port, {
  run,
  recognise: recogniseEach,
  cancel: async () => {
    cancelling.abort(new VivimError('cancelled'))
  },
} satisfies ImporterThread)
