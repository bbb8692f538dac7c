/**
 * Runs each import in a thread of its own, and a large one in a process, because the C allocator keeps what a thread has freed.
 * The importer that read one watched session, or recognized files, waits a while for the next work.
 */
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import type { OpenAccount } from '../../base/accounts.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { RunningImport, StartImport } from '../../library/imports/job.ts'
import type { RunReport } from '../../library/imports/run.ts'
import type { Recognised } from '../../library/imports/watching/rules.ts'
import { collect } from '../../util/collect-garbage.ts'
import { expose } from '../../util/rpc.ts'
import { stagingDirectory } from '../storage/files.ts'
import { eraseKeys, exportKeys } from './import-keys.ts'
import type { ImporterData, ImporterHost, ImporterNotification } from './importer.ts'
import { type ImporterHandle, importerInProcess, importerInThread } from './importer-handle.ts'
import type { ImportKind } from './importer-worker.ts'
import { isNotification } from './spawn.ts'
import type { WriterThread } from './writer.ts'

/** From this size on, an import gets a process. An export is usually compressed. */
const LARGE_BYTES: Record<ImportKind, number> = { export: 4 << 20, sessions: 16 << 20 }
/** A relayed batch leaves buffers but little heap, so V8 sees no reason to free them. */
const COLLECTED_FROM_BYTES = 256 << 10
const KEPT_MS = MINUTE
/** A fork is read with the few threads that it inherits. More than that is a whole folder. */
const MAX_UNCHANGED = 3

interface Importer extends ImporterHandle {
  /** The import that it runs, or ran last. */
  run?: StartImport
}
export interface Importers {
  start(account: OpenAccount, run: StartImport): RunningImport
  /** Detects file formats in an importer, so that a malformed file cannot crash the node. */
  recognise(folder: string, paths: readonly string[]): Promise<Recognised[]>
  /** Ends the waiting importer, whose memory may hold an account's keys. */
  release(): Promise<void>
}

const kindOf = (input: StartImport['input']): ImportKind =>
  'staged' in input || input.paths.every((path) => /\.(?:zip|json)$/i.test(path)) ? 'export' : 'sessions'

/**
 * A folder counts as large. Of watched sessions the longest does not count, since usually only its end is read. The import itself
 * reports a missing file.
 */
async function isLarge(dataDirectory: string, input: StartImport['input']): Promise<boolean> {
  const [folder = '', paths] = 'staged' in input ? [stagingDirectory(dataDirectory), [input.staged]] : [input.within, input.paths]
  const kind = kindOf(input)
  let [total, longest] = [0, 0]
  for (const path of paths) {
    const found = await stat(join(folder, path)).catch(() => undefined)
    total += found?.size ?? 0
    if (kind === 'sessions' && 'within' in input && folder) longest = Math.max(longest, found?.size ?? 0)
    if (total - longest >= LARGE_BYTES[kind] || found?.isDirectory()) return true
  }
  return false
}

export function createImporters(
  node: Pick<ImporterData, 'dataDirectory' | 'shared' | 'version'>,
  writer: WriterThread,
): Importers {
  let waiting: { importer: Importer; timer: NodeJS.Timeout } | undefined

  function take(): Importer | undefined {
    const { importer, timer } = waiting ?? {}
    clearTimeout(timer)
    waiting = undefined
    return importer
  }
  const release = async (): Promise<void> => void (await take()?.end())

  function serve(importer: Importer): Importer {
    const account = (): number => importer.run?.account.id ?? 0
    expose(importer.port, {
      append: (changes) =>
        writer.appendSerialized(account(), changes).finally(() => changes.length >= COLLECTED_FROM_BYTES && collect('young')),
      reserve: (count) => writer.reserve(account(), count),
      write: (queries) => writer.write(queries),
    } satisfies ImporterHost)
    importer.port.on('message', (message) => {
      if (!isNotification<ImporterNotification>(message)) return
      if (message.news === 'format') importer.run?.onFormat(message.format)
      else if (message.news === 'progress') importer.run?.onProgress(message.progress)
      else if (message.news === 'seals' && message.seals.length > 0) writer.countSeals(message.seals).catch(() => {})
    })
    return importer
  }

  /** `work` may ask to keep the importer. */
  async function lend<T>(importer: Importer, work: (keep: () => void) => Promise<T>): Promise<T> {
    try {
      return await work(() => {
        waiting ??= { importer, timer: setTimeout(release, KEPT_MS) }
      })
    } catch (error) {
      throw importer.crash() ?? error
    } finally {
      if (waiting?.importer !== importer) await importer.end()
    }
  }

  async function importerFor({ account, input }: StartImport): Promise<Importer> {
    const needsProcess = await isLarge(node.dataDirectory, input)
    const kept = take()
    const isOwn = (kept?.run?.account.id ?? account.id) === account.id
    if (kept && isOwn && !kept.crash() && (kept.isProcess || !needsProcess)) return kept
    await kept?.end()
    return serve((needsProcess ? importerInProcess : importerInThread)(kindOf(input)))
  }

  function start(account: OpenAccount, run: StartImport): RunningImport {
    const { import: id, input, answer } = run
    const chosen = importerFor(run)
    let isOver = false
    const done = chosen.then((importer) =>
      lend(importer, async (keep): Promise<RunReport> => {
        importer.run = run
        const keys = exportKeys(account)
        // Compressed sessions are a fraction of the bytes to copy to the node, whose allocator would keep that memory.
        const sealsParts = importer.isProcess && kindOf(input) === 'sessions'
        const running = importer.importer.run({ ...node, keys, import: id, input, answer, sealsParts })
        eraseKeys(keys)
        const report = await running.finally(() => {
          isOver = true
        })
        const { imported, updated, unchanged } = report.conversations
        if ('within' in input && imported + updated <= 1 && unchanged <= MAX_UNCHANGED) keep()
        return report
      }),
    )
    const cancel = (): Promise<unknown> => chosen.then(({ importer }) => (isOver ? undefined : importer.cancel()))
    return { done, cancel: () => void cancel().catch(() => {}) }
  }

  function recognise(folder: string, paths: readonly string[]): Promise<Recognised[]> {
    const importer = (!waiting?.importer.crash() && take()) || serve(importerInThread('sessions'))
    return lend(importer, async (keep) => {
      const found = await importer.importer.recognise(folder, paths)
      keep()
      return found
    })
  }
  return { start, recognise, release }
}
