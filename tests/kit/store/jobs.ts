/** Import jobs over a test store, run in the test's own thread, with real staged files in a folder. */

import { openStaging } from '../../../node-core/app/storage/files.ts'
import { createRecords } from '../../../node-core/base/records/records.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import type { ExportSource } from '../../../node-core/library/imports/formats/format.ts'
import { createIntake } from '../../../node-core/library/imports/intake/intake.ts'
import { countItems, isImportUndone } from '../../../node-core/library/imports/intake/reads.ts'
import type { StartImport } from '../../../node-core/library/imports/job.ts'
import { createImportJobs, type ImportJobs } from '../../../node-core/library/imports/jobs.ts'
import { openSource } from '../../../node-core/library/imports/reading/source.ts'
import { runImport } from '../../../node-core/library/imports/run.ts'
import { privateImports } from '../../../node-core/library/projects/private-imports.ts'
import type { TestStore } from './store.ts'

export interface TestJobsOptions {
  /** Where staged files are. */
  directory: string
  /** The source for a list of paths, keyed by the first path. */
  sources?: Record<string, ExportSource>
  /** Awaited before a run begins. */
  gate?(run: StartImport): Promise<void>
}

export function testJobs(store: TestStore, { directory, sources = {}, gate }: TestJobsOptions) {
  const staging = openStaging(directory, store.account, store.random)
  const errors: unknown[] = []
  const ends: number[] = []

  async function run({ input, import: importId, onFormat, onProgress }: StartImport, signal: AbortSignal) {
    const opened =
      'staged' in input
        ? await openSource(
            [{ kind: 'file', name: input.name, access: await staging.open(input.staged) }],
            staging.spool,
            undefined,
            signal,
          )
        : input.within === undefined
          ? undefined
          : await openSource([{ kind: 'files', folder: input.within, paths: input.paths }], staging.spool, undefined, signal)
    const source = opened ?? ('paths' in input ? sources[input.paths[0] ?? ''] : undefined)
    if (!source) throw new VivimError('not-found')
    try {
      const put = async (bytes: AsyncIterable<Uint8Array>) => (await store.blobs.put(store.account.did, bytes, signal)).id
      return await runImport(
        {
          source,
          isWatched: 'within' in input,
          isRepair: 'repair' in input,
          keepsDeleted: input.keepDeleted,
          records: store.sessionRecords(),
          intake: createIntake(store.intakeParts(importId)),
          store: put,
          clock: store.clock,
          onFormat,
          onProgress,
        },
        signal,
      )
    } finally {
      await opened?.[Symbol.asyncDispose]()
    }
  }

  const {
    reader,
    account: owner,
    keyring: { keysOf },
  } = store
  const append: TestStore['writer']['append'] = (account, changes) => store.writer.append(account, changes)
  const records = () => createRecords({ reader, append, account: owner.id, keys: () => keysOf(owner.id), self: () => owner })
  const jobs: ImportJobs = createImportJobs({
    reader,
    keysOf,
    privateImports: privateImports({ reader, keysOf, records }),
    write: (queries) => store.writer.write(queries),
    append,
    start(asked) {
      const stopping = new AbortController()
      const started = (async () => {
        await gate?.(asked)
        return run(asked, stopping.signal)
      })()
      return { done: started, cancel: () => stopping.abort(new VivimError('cancelled')) }
    },
    staged: { put: (_, bytes, onBytes) => staging.put(bytes, onBytes), remove: (_, name) => staging.remove(name) },
    clock: store.clock,
    random: store.random,
    counts: (account, importId) => countItems(store.reader, account, importId),
    isUndone: (account, importId) => isImportUndone(store.reader, account, importId),
    onEnd: (account) => void ends.push(account),
    onError: (error) => void errors.push(error),
  })
  return {
    jobs,
    errors,
    ends,
    staging,
    /** Resolves with the record when the run is over. */
    async over(id: Uint8Array) {
      while (await jobs.changed(id, new AbortController().signal));
      return (await jobs.get(store.account, id)).record
    },
  }
}
