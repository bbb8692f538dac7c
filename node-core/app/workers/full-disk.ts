/** The writer's policy on a full disk: refuse new content, and spend the reserve on deletions, protective actions and bookkeeping. */

import { fillReserve, isDiskFull, releaseReserve } from '../../adapters/storage-sqlite/reserve.ts'
import type { Writer } from '../../base/writer.ts'
import { isVivimError, VivimError } from '../../contract/errors.ts'
import { allowanceOf } from '../../log/append.ts'
import { createLock } from '../../util/lock.ts'

const REFILL_INTERVAL_MS = 30_000
/** Event types that remove content, end an import or manage devices. */
const essential = /^(account|device)\.|[.-](deleted|erased|undone|completed)$/

export async function withDiskReserve(writer: Writer, directory: string): Promise<Writer> {
  // Refills and retries run one at a time, so that a refill cannot take the space released for a retry.
  const exclusive = createLock()
  const refill = (): Promise<void> => exclusive(() => fillReserve(directory))

  /** `write` must be atomic, since it may run twice. */
  const usingReserve = <T>(write: () => Promise<T>): Promise<T> =>
    write().catch((error: unknown) => {
      if (!isVivimError(error, 'storage-full')) throw error
      return exclusive(() => releaseReserve(directory).then(write))
    })
  const unlessFull = <T>(write: () => Promise<T>): Promise<T> =>
    isDiskFull(directory) ? Promise.reject(new VivimError('storage-full')) : write()

  await refill()
  const timer = setInterval(refill, REFILL_INTERVAL_MS).unref()
  return {
    ...writer,
    append(account, changes, ...rest) {
      // Without changes, an append only writes bookkeeping rows, such as a queued withdrawal.
      const isEssential =
        changes.length === 0 || allowanceOf(changes) === Infinity || changes.some(({ type }) => essential.test(type))
      const policy = isEssential ? usingReserve : unlessFull
      return policy(() => writer.append(account, changes, ...rest))
    },
    accept: (account, events, origin) =>
      events.length === 0 ? writer.accept(account, events, origin) : unlessFull(() => writer.accept(account, events, origin)),
    refill: (...args) => unlessFull(() => writer.refill(...args)),
    write: (queries) => usingReserve(() => writer.write(queries)),
    shrink: () => usingReserve(() => writer.shrink()),
    changePostIndex: (account, change) =>
      change.added ? writer.changePostIndex(account, change) : usingReserve(() => writer.changePostIndex(account, change)),
    mergeSearch: async (account, purge, index) =>
      purge
        ? await usingReserve(() => writer.mergeSearch(account, true, index))
        : !isDiskFull(directory) && (await writer.mergeSearch(account, false, index)),
    async close() {
      clearInterval(timer)
      await writer.close()
      await refill()
    },
  }
}
