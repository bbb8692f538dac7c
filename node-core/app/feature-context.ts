/** Builds the context that every feature receives. */

import { isDiskFull, releaseReserve } from '../adapters/storage-sqlite/reserve.ts'
import { currentAllowance } from '../base/allowance.ts'
import { createClockCheck } from '../base/clock-check.ts'
import type { FeatureContext } from '../base/feature.ts'
import { createChanges } from '../base/live/changes.ts'
import { createProblems } from '../base/problems/problems.ts'
import { createRecords, type Records } from '../base/records/records.ts'
import { createSharedRows } from '../base/shared-rows.ts'
import { isVivimError } from '../contract/errors.ts'
import { everything } from '../contract/subjects.ts'
import { meteredBlobs } from '../operations/hosting/metered-blobs.ts'
import type { Blobs } from '../ports/blobs.ts'
import { publishTopics } from '../social/notifications/refresh.ts'
import type { SharedState } from './shared-state.ts'
import type { OpenedStore } from './storage/store.ts'
import { grouped } from './workers/execute.ts'

async function makeRoom(directory: string): Promise<void> {
  if (isDiskFull(directory)) await releaseReserve(directory)
}

export function createFeatureContext(
  store: OpenedStore,
  { blobs, instance, metrics, host }: Pick<FeatureContext, 'instance' | 'metrics' | 'host'> & { blobs: Blobs },
  { pubsub, presence }: SharedState,
): FeatureContext {
  const { config, logger, clock, random, after, failed, accountOf, keysOf, reader, writer, onCommit, append, write } = store
  const recordStores = new Map<number, Records>()
  store.onClose(({ id }) => recordStores.delete(id))
  // This listener precedes those of the features, which may read at once.
  onCommit((id, _contentOnly, changed, _midImport, libraryOnly) => recordStores.get(id)?.invalidate(changed, libraryOnly))
  const changes = createChanges(store)
  // An update of records announces its own subjects. Any other commit either adds library content, or may change anything.
  onCommit((id, contentOnly, records) => {
    if (store.keyring.has(id) && (contentOnly || !records))
      changes.announce(store.keyring.get(id).did, contentOnly ? [{ kind: 'library' }] : everything)
  })
  const announce: typeof changes.announce = (account, subjects) => {
    changes.announce(account, subjects)
    publishTopics(pubsub, account, subjects)
  }
  const executeGrouped = grouped((statements) => writer.execute(statements))
  /** Protective work may use the disk's reserve for its operational rows too, such as the note that a post was revoked. */
  const execute: typeof executeGrouped = (statements) =>
    currentAllowance() < Infinity
      ? executeGrouped(statements)
      : executeGrouped(statements).catch(async (error: unknown) => {
          if (!isVivimError(error, 'storage-full')) throw error
          await makeRoom(config.dataDirectory)
          return await writer.execute(statements)
        })
  return {
    host,
    config,
    logger,
    metrics,
    clock: { now: () => clock.now(), monotonic: () => clock.monotonic(), check: createClockCheck(clock) },
    random,
    after,
    failed,
    accountOf,
    keysOf,
    reader,
    onCommit,
    writer: { append: (...call) => writer.append(...call), execute, shrink: () => writer.shrink() },
    scheduler: store.scheduler,
    instance,
    blobs: meteredBlobs(blobs, { reader, accountOf, write, beforeProtective: () => makeRoom(config.dataDirectory) }),
    caches: new Map(),
    sharedRows: createSharedRows(),
    changes: { ...changes, announce },
    problems: createProblems({ ...store, changed: (account) => announce(account, [{ kind: 'account' }]) }),
    pubsub,
    presence,
    accounts: () => store.keyring.accounts,
    records(did) {
      const { id } = accountOf(did)
      return recordStores.getOrInsertComputed(id, () =>
        createRecords({
          reader,
          append,
          account: id,
          keys: () => keysOf(id),
          self: () => accountOf(did),
          announce: (subjects) => changes.announce(did, subjects),
        }),
      )
    },
  }
}
