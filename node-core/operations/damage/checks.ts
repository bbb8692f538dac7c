/**
 * Checks an account's data: about once a month, before a backup or an export, and when a read meets damage. A check lists what is
 * lost, and rebuilds what can be derived.
 */

import { setTimeout } from 'node:timers/promises'
import type { ContextWith } from '../../base/feature.ts'
import { knownBlobs } from '../../base/files/index.ts'
import type { CheckOptions, Writer } from '../../base/writer.ts'
import type { DamageList } from '../../contract/api/damage.ts'
import { backoff } from '../../contract/backoff.ts'
import { DAY, HOUR, MINUTE } from '../../contract/durations.ts'
import { ignoreErrors, isVivimError, throwIfCancelled } from '../../contract/errors.ts'
import type { BlobId } from '../../contract/ids.ts'
import { type AccountRef, isReplaced } from '../../library/conversations/index.ts'
import { allDamage, isDamage, isPaused, lastCheck, openDamage, settlements } from '../../log/damage/rows.ts'
import type { WorkPolicy } from '../../ports/work-policy.ts'
import { describeDamage } from './describe.ts'
import { checkFile, type FileCheckDeps } from './files-check.ts'

export type ChecksContext = ContextWith<'accountOf' | 'accounts' | 'clock' | 'onCommit' | 'problems' | 'scheduler'>
interface ChecksDeps extends FileCheckDeps {
  writer: Pick<Writer, 'arrived' | 'check' | 'checkIndexes' | 'inspect' | 'planRebuild' | 'salvage' | 'write'>
  workPolicy: Pick<WorkPolicy, 'allows'>
  /** Rebuilds an account's outdated projections. */
  remake(account: number): Promise<void>
  /** Clears all caches. */
  forget(): void
  onPagesSound(): void
}
export type DamageChecks = ReturnType<typeof createDamageChecks>

const CHECK_EVERY = 30 * DAY
/** An error that a check does not explain would otherwise start one at every call. The wait doubles while that error repeats. */
const AFTER_FINDING_NOTHING = { first: 5000, most: HOUR }
/** Their keys are not encrypted, so a flipped bit in one hides a Private rule or swaps two conversations without any error. */
const ACCESS_TABLES = ['record', 'conversation', 'facet', 'contribution']
const MAX_LISTED = 1000
/** The monthly check reads files at no more than 20 MB a second. */
const SLOW_BYTES_PER_MS = 20_000

/** A copy of what can be read is worth most when the check cannot finish. */
const ifUnfinished = ignoreErrors('storage-corrupt', 'storage-full', 'seal-broken')

export function createDamageChecks(context: ChecksContext, deps: ChecksDeps) {
  const { clock, problems } = context
  const { reader, writer, keysOf } = deps
  const tasks = context.scheduler.scope('checking stored data')
  /** The open damage of each account that has any, as `settle` last saw it. */
  const seen = new Map<number, { account: AccountRef; keys: string }>()
  const recoveries = new Map<number, { result: Promise<boolean>; until: number; attempt: number }>()
  const paused = new Set<number>()
  const listeners = [deps.forget]
  let keysTrustedUntil = -Infinity

  const keysOfDamage = async (account: number): Promise<string[]> =>
    (await openDamage(reader, account)).map(({ kind, place, name }) => `${account}/${kind}/${place}/${name}`)

  async function readPause(account: number): Promise<void> {
    if (await isPaused(reader, account)) paused.add(account)
    else paused.delete(account)
  }

  /** Returns what SQLite's own check found. Errors: `storage-corrupt` if only a restore helps, `storage-full`. */
  async function checkPages(): Promise<string[]> {
    const found = await writer.check()
    try {
      if (found.length > 0) await writer.salvage()
    } catch (error) {
      const cause = isVivimError(error) ? error.code : 'internal'
      for (const { did } of context.accounts()) await problems.report(did, { kind: 'damage', cause })
      throw error
    }
    deps.onPagesSound()
    // The rewrite pauses every account until it has been inspected.
    if (found.length > 0) for (const account of context.accounts()) await inspect(account, {})
    for (const { did } of context.accounts()) await problems.clear(did, 'damage')
    return found
  }

  /** Acts on a change to the list of damage. Returns whether it rebuilt the projections. */
  async function settle(account: AccountRef): Promise<boolean> {
    const { id } = account
    await readPause(id)
    const isRebuilt = await writer.planRebuild(id)
    await deps.remake(id)
    await readPause(id)
    for (const row of await allDamage(reader, id)) {
      if (row.kind !== 'chunk' || row.settled === settlements.replaced) continue
      if (!(await isReplaced(reader, id, keysOf(id), row).catch(ignoreErrors('seal-broken')))) continue
      const sql = "UPDATE damage SET settled = ?, bytes = NULL, held = NULL WHERE account = ? AND kind = 'chunk' AND place = ?"
      await writer.write([{ sql, parameters: [settlements.replaced, id, row.place] }])
      return (await settle(account)) || isRebuilt
    }
    const keys = (await keysOfDamage(id)).join()
    if (keys === (seen.get(id)?.keys ?? '')) return isRebuilt
    if (keys) seen.set(id, { account, keys })
    else seen.delete(id)
    for (const listener of listeners) listener()
    problems.changed(account.did)
    return isRebuilt
  }

  const settleSoon = (account: AccountRef): void => tasks.soon(`settling ${account.id}`, 1000, () => settle(account))

  async function inspect(account: AccountRef, options: CheckOptions): Promise<boolean> {
    await readPause(account.id)
    throwIfCancelled(tasks.signal)
    // The writer ends the inspection when it closes, which is after this feature stops.
    const { promise, resolve, reject } = Promise.withResolvers<unknown>()
    tasks.signal.addEventListener('abort', resolve)
    writer.inspect(account.id, options).then(resolve, reject)
    await promise.finally(() => tasks.signal.removeEventListener('abort', resolve))
    throwIfCancelled(tasks.signal)
    return await settle(account)
  }

  /** Everything but the pages. Returns whether it rebuilt the projections. */
  async function check(account: AccountRef, options: CheckOptions = {}): Promise<boolean> {
    const isRebuilt = await inspect(account, options)
    for (const { id } of await knownBlobs(reader, account.id, keysOf(account.id))) {
      throwIfCancelled(tasks.signal)
      const { bytes } = await checkFile(deps, account, id)
      if (options.slowly && bytes > SLOW_BYTES_PER_MS) await setTimeout(Math.min(1000, bytes / SLOW_BYTES_PER_MS))
    }
    await settle(account)
    return isRebuilt
  }

  function markChecked({ id }: AccountRef): Promise<void> {
    const sql =
      'INSERT INTO data_check (account, finished) VALUES (?, ?) ON CONFLICT (account) DO UPDATE SET finished = excluded.finished'
    return writer.write([{ sql, parameters: [id, clock.now()] }])
  }

  /** Checks after a read met damage. Resolves to whether it found any. */
  function recover(account: AccountRef): Promise<boolean> {
    const earlier = recoveries.get(account.id)
    if (earlier && clock.monotonic() < earlier.until) return earlier.result
    async function finds(): Promise<boolean> {
      const pages = await checkPages()
      const before = seen.get(account.id)?.keys
      return (await check(account)) || pages.length > 0 || before !== seen.get(account.id)?.keys
    }
    const attempt = earlier && clock.monotonic() < earlier.until + HOUR ? earlier.attempt + 1 : 1
    const recovery = { attempt, until: Infinity, result: finds().catch(() => false) }
    recoveries.set(account.id, recovery)
    void recovery.result.then((found) => {
      recovery.until = found ? -Infinity : clock.monotonic() + backoff(AFTER_FINDING_NOTHING, attempt)
    })
    return recovery.result
  }

  /** `read` must be safe to repeat. */
  async function retrying<T>(account: AccountRef, read: () => T | Promise<T>): Promise<T> {
    try {
      return await read()
    } catch (error) {
      if (!isDamage(error)) throw error
      await recover(account)
      return await read()
    }
  }

  async function list({ id }: Pick<AccountRef, 'id'>): Promise<DamageList> {
    const rows = await openDamage(reader, id)
    const items = rows.slice(0, MAX_LISTED).map((row) => describeDamage(id, keysOf(id), row))
    return {
      items,
      next: null,
      total: rows.length,
      paused: rows.some(({ pauses }) => pauses),
      checked: (await lastCheck(reader, id)) ?? null,
    }
  }

  /** At most once a day. It covers the whole store and makes writes wait, so a host of several accounts leaves it to `checkPages`. */
  async function checkKeys(): Promise<void> {
    if (clock.monotonic() < keysTrustedUntil || context.accounts().length > 1) return
    await writer.checkIndexes(ACCESS_TABLES)
    keysTrustedUntil = clock.monotonic() + DAY
  }

  async function checkAll(only: AccountRef | undefined): Promise<string[]> {
    if (!only) await checkPages()
    const keys: string[][] = []
    for (const account of only ? [only] : context.accounts()) {
      await retrying(account, () => checkKeys().then(() => check(account)))
      keys.push(await keysOfDamage(account.id))
    }
    return keys.flat()
  }

  async function checkIfDue(): Promise<void> {
    let pages: Promise<unknown> | undefined
    for (const account of context.accounts()) {
      const row = await reader.get<{ created: number }>('SELECT created FROM account WHERE id = ?', [account.id])
      const age = Math.abs(clock.now() - ((await lastCheck(reader, account.id)) ?? row?.created ?? 0))
      // Saving power defers the check by at most one interval.
      if (age < CHECK_EVERY * (deps.workPolicy.allows('maintenance') ? 1 : 2)) continue
      pages ??= checkPages()
      await pages
      await check(account, { withSignatures: true, slowly: true })
      await markChecked(account)
    }
  }

  tasks.repeat('monthly', { everyMs: DAY, firstMs: 2 * MINUTE }, () => checkIfDue().catch(ignoreErrors()))
  // Another computer or an import may have brought a damaged part.
  context.onCommit((id) => {
    const account = seen.get(id)?.account
    if (account) settleSoon(account)
  })
  problems.derive(async (did) => {
    const { total, paused } = await list(context.accountOf(did))
    return total > 0 ? [{ kind: 'damage', cause: paused ? 'repair-needed' : '' }] : []
  })

  return {
    check,
    checkKeys,
    checkPages,
    inspect,
    list,
    markChecked,
    recover,
    retrying,
    settle,
    /** As of the last check. For open connections, which cannot wait for a query at each message. */
    isPaused: (account: number): boolean => paused.has(account),
    /** For caches of content: a repair changes it under the same version. */
    onChange: (listener: () => void): void => void listeners.push(listener),
    checkFile: (account: AccountRef, id: BlobId) => checkFile(deps, account, id),
    /** For a file that a reader could not open. */
    async noticeFile(account: AccountRef, id: BlobId): Promise<void> {
      const state = await checkFile(deps, account, id).catch(ignoreErrors())
      if (state?.isDamaged) settleSoon(account)
    },
    /** Checks one account or the whole store, and returns a key for each damaged part. Undefined if it could not finish. */
    beforeBackup: (only?: AccountRef): Promise<string[] | undefined> => checkAll(only).catch(ifUnfinished),
    /** Checks an account, and names its damaged parts. */
    async beforeExport(account: AccountRef): Promise<string[]> {
      await checkAll(account).catch(ifUnfinished)
      return (await list(account)).items.map(({ text }) => text)
    },
    /** For damage that background work met. */
    suspect(): void {
      for (const account of context.accounts()) tasks.run(`recovering ${account.id}`, () => recover(account))
    },
    async openAccount(account: AccountRef): Promise<void> {
      const rows = await openDamage(reader, account.id)
      if (rows.length > 0) await (rows.some(({ kind }) => kind === 'pages') ? inspect(account, {}) : settle(account))
    },
    closeAccount({ id }: AccountRef): void {
      seen.delete(id)
      paused.delete(id)
      recoveries.delete(id)
    },
    stop: tasks.stop,
  }
}
