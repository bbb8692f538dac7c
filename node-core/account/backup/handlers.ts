/** Handlers for `contract/api/backups.ts`, and scheduled backups. */

import { makeFolder } from '../../adapters/durable-file.ts'
import { isFolder } from '../../adapters/optional-file.ts'
import type { Problems } from '../../base/problems/index.ts'
import type { Scheduler } from '../../base/scheduler.ts'
import type { backups } from '../../contract/api/backups.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { Handlers } from '../../contract/method.ts'
import type { Blobs } from '../../ports/blobs.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import { createLock } from '../../util/lock.ts'
import { accountBackupBytes } from './account-create.ts'
import { type BackupDeps, type BackupResult, backupBytes, createBackup } from './create.ts'
import { backUpInto, checkFolder, makeReadable } from './folder.ts'
import { backupPlaces } from './places.ts'
import { readPlan, savePlan } from './plan.ts'
import { backupProblems } from './problems.ts'
import { createBackupSchedule } from './schedule.ts'

interface BackupStore extends Pick<BackupDeps, 'reader' | 'writer' | 'clock' | 'random'> {
  keysOf: KeysOf
  accountOf(did: Did): { id: number; did: Did }
  config: {
    readonly dataDirectory: string
    readonly version: string
    readonly agentFolders: { readonly home: string }
    readonly homeServerBackups?: string | undefined
  }
  workPolicy: Pick<WorkPolicy, 'allows'>
  scheduler: Scheduler
  operations?: { succeeded(operation: 'backup'): void; failed(operation: 'backup', error: unknown): void }
}
interface BackupHandlerDeps {
  /** Whether the database is a cluster's, which has no snapshot of the whole store. */
  clustered: boolean
  blobs: Blobs
  problems: Pick<Problems, 'derive'>
  /** Checks one account or the whole store. */
  checkData?(only?: { id: number; did: Did }): Promise<BackupDeps['damage']>
  /** Called when the schedule or its last result has changed. */
  onChange(): void
  onError(error: unknown): void
}
export interface Backups {
  handlers: Handlers<typeof backups>
  close(): Promise<void>
}

/** Creates the handlers and resumes the saved schedule. */
export async function createBackups(
  { config, reader, writer, clock, random, keysOf, accountOf, workPolicy, scheduler, operations }: BackupStore,
  { clustered, blobs, problems, checkData, onChange, onError }: BackupHandlerDeps,
): Promise<Backups> {
  const { dataDirectory } = config
  const whole = { reader, writer, clock, random, keysOf, blobs, dataDirectory, product: config.version }
  const checked = async (only?: Did) => ({ ...whole, damage: await checkData?.(only && accountOf(only)) })
  // Backups run one at a time, since they share the disk and the snapshot file.
  const exclusive = createLock()
  const inTurn = (work: () => Promise<BackupResult>): Promise<BackupResult> => {
    const own = exclusive(work)
    own.then(
      () => operations?.succeeded('backup'),
      (error: unknown) => operations?.failed('backup', error),
    )
    return own
  }
  /** A container runs as a user of its own, and the NAS's user must be able to copy its backups. */
  const letOthersCopy = async () => config.homeServerBackups && (await makeReadable(config.homeServerBackups))
  await letOthersCopy()
  const saving = createLock()
  const schedule = createBackupSchedule({
    stored: await readPlan(dataDirectory),
    clock,
    workPolicy,
    make: ({ folder, keep }, signal) =>
      inTurn(async () => backUpInto(await checked(), folder, { keep }, signal).finally(letOthersCopy)),
    keep: (state) => saving(() => savePlan(dataDirectory, state)).finally(onChange),
    scheduler,
    onError,
  })
  if (!clustered) problems.derive(async () => backupProblems(schedule.state(), clock.now()))
  const hasOthers = async (account: Did): Promise<boolean> =>
    (await reader.get('SELECT id FROM account WHERE did <> ? LIMIT 1', [account])) !== undefined
  /** On a multi-account node, only local callers may manage the schedule. */
  async function only(caller: string, account: Did): Promise<void> {
    if (caller !== 'local' && (await hasOthers(account)))
      throw new VivimError('forbidden', 'This node hosts several accounts, so only its operator can manage backups.')
  }
  function refuseInCluster(): void {
    if (clustered)
      throw new VivimError(
        'bad-request',
        'Back up a cluster with PostgreSQL’s own tools, or one account with “vivim account backup FILE”.',
      )
  }
  /** The accounts that are being downloaded, and `store` for the whole store. */
  const downloading = new Set<string>()
  return {
    close: () => schedule.close(),
    handlers: {
      async 'backups.create'({ path }, { signal }) {
        refuseInCluster()
        if (path === schedule.state().folder && (await isFolder(path))) return await schedule.runNow(signal)
        const made = await inTurn(async () =>
          (await isFolder(path))
            ? backUpInto(await checked(), path, { keep: schedule.status().keep }, signal)
            : createBackup(await checked(), path, signal),
        )
        await schedule.noteManual()
        return made
      },
      async 'backups.get'({ accountOnly }, { caller, account }) {
        const created = clock.now()
        const single = accountOnly || clustered || (caller !== 'local' && (await hasOthers(account)))
        const limits = caller === 'local' ? {} : { only: account }
        const subject = single ? account : 'store'
        return {
          mediaType: 'application/octet-stream',
          filename: `vivim-${new Date(created).toISOString().slice(0, 10)}.backup`,
          async *open(_range, signal) {
            // Reject instead of queueing, since the first download could take arbitrarily long.
            if (downloading.has(subject)) throw new VivimError('storage-busy', 'Another backup is being downloaded.')
            downloading.add(subject)
            try {
              if (single) yield* accountBackupBytes(await checked(account), accountOf(account), created, signal)
              else yield* backupBytes(await checked(), { copy: 'handing-out.db', created, ...limits }, signal)
              operations?.succeeded('backup')
            } catch (error) {
              operations?.failed('backup', error)
              throw error
            } finally {
              downloading.delete(subject)
            }
          },
        }
      },
      async 'backups.schedule'(_, { caller, account }) {
        await only(caller, account)
        return schedule.status()
      },
      async 'backups.places'(_, { caller, account }) {
        await only(caller, account)
        return { items: clustered ? [] : await backupPlaces(config.agentFolders.home), next: null }
      },
      async 'backups.run'(_, { caller, account, signal }) {
        await only(caller, account)
        await schedule.runNow(signal)
        return schedule.status()
      },
      async 'backups.set-schedule'(plan, { caller, account }) {
        await only(caller, account)
        if (plan.folder !== null) {
          refuseInCluster()
          if (
            !(await isFolder(plan.folder)) &&
            (await backupPlaces(config.agentFolders.home)).some(({ path }) => path === plan.folder)
          )
            await makeFolder(plan.folder)
          await checkFolder(plan.folder, dataDirectory)
        }
        await schedule.change(plan)
        return schedule.status()
      },
    },
  }
}
