/**
 * Erases the text that was copied from deleted conversations. A sweep compares what is stored with what is deleted, and keeps no
 * state. So the next one finishes a sweep that was interrupted, and handles copies that another computer made meanwhile.
 */
import { ignoreErrors } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import { withAllowance } from '../allowance.ts'
import type { Cache } from '../cache/index.ts'
import type { ContextWith, FeatureHooks } from '../feature.ts'
import { type Collection, changes, declaredCollections } from '../records/index.ts'
import { type ErasingRule, isErasing } from '../source-rule.ts'
import { copiesIn } from './record-copies.ts'

/** Those of `conversations` that are deleted. */
type DeletedAmong = (account: Did, conversations: readonly string[]) => Promise<ReadonlySet<string>>
type Eraser = (account: Did) => Promise<void>

export interface Sweep extends FeatureHooks {
  /** Adds a table of a feature's own. Collections and caches are found without being added. */
  add(erase: Eraser): void
  /** Runs the sweeps that are due, and waits for them. */
  finish(): Promise<void>
}
interface SweepDeps {
  deletedAmong: DeletedAmong
  /** Differs after each deletion. Undefined if nothing is deleted, and during a rebuild, when everything looks absent. */
  lastDeletion(account: number): Promise<number | undefined>
}

/** Lets the deletions of a selection share a sweep. */
const DELAY_MS = 2000
const VALUES_PER_STEP = 200

/** The commit that ends a pause starts another sweep. A computer that may not write records leaves them to the others. */
const unlessPostponed = ignoreErrors('unavailable', 'forbidden', 'event-revoked')

export function createSweep(
  context: ContextWith<'accounts' | 'caches' | 'onCommit' | 'records' | 'scheduler'>,
  { deletedAmong, lastDeletion }: SweepDeps,
): Sweep {
  // Stryker disable next-line StringLiteral: only the log shows this name.
  const tasks = context.scheduler.scope('erasing copies of deleted conversations')
  const erasers: Eraser[] = []
  /** By account: the deletion after which tables and caches were last swept. */
  const swept = new Map<Did, number>()
  let isStarted = false
  const collections = () => declaredCollections.filter(({ source }) => isErasing(source))

  async function sweepRecords<T>(account: Did, collection: Collection<T>, rule: ErasingRule<T>): Promise<void> {
    const records = context.records(account)
    const copies = (await copiesIn(context, account, collection)).filter(({ isErasable }) => isErasable)
    const deleted = await deletedAmong(
      account,
      copies.flatMap(({ sources = [] }) => sources),
    )
    const due = copies.filter(({ sources }) => sources?.some((id) => deleted.has(id)))
    while (due.length > 0)
      await records.update(async (batch) => {
        for (const { key } of due.splice(0, VALUES_PER_STEP)) {
          const value = await batch.get(collection, key)
          if (value !== undefined) batch.put(collection, key, rule.withoutText(value))
        }
      })
  }

  const sweepCache = <T>(account: Did, cache: Cache<T>, rule: ErasingRule<T>): Promise<void> =>
    cache.rewrite(account, async (values) => {
      const sources = values.map((value) => (rule.withoutText(value) === value ? [] : (rule.conversations(value, account) ?? [])))
      const deleted = await deletedAmong(account, sources.flat())
      return values.map((value, n) => (sources[n]?.some((id) => deleted.has(id)) ? rule.withoutText(value) : value))
    })

  async function sweep({ id, did }: { id: number; did: Did }): Promise<void> {
    const last = context.accounts().some((open) => open.did === did) ? await lastDeletion(id) : undefined
    if (last === undefined) return
    if (swept.get(did) !== last) {
      for (const erase of erasers) await erase(did)
      for (const cache of context.caches.values()) if (isErasing(cache.source)) await sweepCache(did, cache, cache.source)
    }
    swept.set(did, last)
    for (const collection of declaredCollections)
      if (isErasing(collection.source)) await sweepRecords(did, collection, collection.source)
  }
  const wake = (account: { id: number; did: Did }): void =>
    tasks.soon(account.did, DELAY_MS, () => withAllowance('protective', () => sweep(account)).catch(unlessPostponed))
  function start(): void {
    isStarted = true
    for (const account of context.accounts()) wake(account)
  }

  context.onCommit((id, contentOnly, records) => {
    const account = !contentOnly && changes(records, collections()) && context.accounts().find((open) => open.id === id)
    if (account) wake(account)
  })

  return {
    add: (erase) => void erasers.push(erase),
    finish: tasks.idle,
    start,
    startOffline: start,
    openAccount: (account) => void (isStarted && wake(account)),
    closeAccount({ did }) {
      tasks.cancel(did)
      swept.delete(did)
    },
    // A command that deletes without a running node ends before the delay is over.
    stop: () => tasks.idle().then(tasks.stop),
  }
}
