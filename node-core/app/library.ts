/** Wires up the library: conversations, search, files and storage checks. */

import { doctorHandlers } from '../features/admin/doctor.ts'
import type { OpenAccount } from '../features/identity/keyring.ts'
import { rotateKeys } from '../features/identity/rotate.ts'
import { changeStream } from '../features/library/changes.ts'
import { blobHandlers } from '../features/library/files/handlers.ts'
import { libraryHandlers } from '../features/library/handlers.ts'
import { createLibrary } from '../features/library/reading/read.ts'
import { createHitResolver } from '../features/library/reading/search-results.ts'
import { snippetHandlers } from '../features/library/snippets.ts'
import { searchHandlers } from '../features/search/handlers.ts'
import { createSearchIndexes } from '../features/search/indexes.ts'
import type { Blobs } from '../ports/blobs.ts'
import { createLock } from '../util/lock.ts'
import { readWholeBlob } from './storage/files.ts'
import type { OpenedStore } from './storage/store.ts'

/** Cache sizes in bytes: decrypted trees and chunks, serialized pages, and index blocks. */
const CACHE_BYTES = { opened: 6 * 1024 * 1024, pages: 58 * 1024 * 1024, index: 16 * 1024 * 1024 } as const

export type LibraryFeature = Awaited<ReturnType<typeof createLibraryFeature>>

export async function createLibraryFeature(store: OpenedStore, blobs: Blobs) {
  const { reader, writer, keyring, keysOf, accountOf, accountAt, append, random, clock, generation } = store
  const library = createLibrary({
    reader,
    keysOf,
    cacheBytes: CACHE_BYTES.opened,
    readBlob: (owner, id) => readWholeBlob(blobs, owner, id),
  })
  const indexes = createSearchIndexes(reader, (account) => keyring.searchSealer(account), CACHE_BYTES.index)

  const countSeals = async (): Promise<void> => {
    await writer.countSeals(keyring.takeUsed())
    for (const account of keyring.accounts) {
      const rotated = await rotateKeys({ reader, keychain: store.keychain, random, writer }, account)
      if (!rotated || !keyring.has(account.id)) continue
      await writer.open(rotated)
      keyring.open(rotated)
      indexes.forget(account.id)
    }
  }
  await countSeals()

  /** Clears the caches after a projection changes. */
  const forget = (): void => {
    store.stale()
    library.release()
    indexes.release()
  }
  const exclusive = createLock()
  /** Rebuilds an account's outdated projections. Calls run one at a time. */
  const remake = (account: number): Promise<void> =>
    exclusive(async () => {
      for (const projection of await writer.outdated(account)) {
        await writer.rebuild(account, projection, false)
        forget()
      }
    })
  /** Closed accounts that may still have entries in the caches. */
  const closed = new Set<number>()
  return {
    library,
    remake,
    countSeals,
    handlers: {
      ...libraryHandlers({ library, accountOf, append, generation, pageBytes: CACHE_BYTES.pages }),
      ...snippetHandlers({ library, accountOf, append, clock, random }),
      ...searchHandlers({
        accountOf,
        indexOf: (account) => indexes.of(account),
        texts: createHitResolver(library, accountAt, generation),
      }),
      ...blobHandlers({ blobs, reader, keysOf, accountOf }),
      ...doctorHandlers({
        reader,
        writer,
        keysOf,
        blobs,
        clock,
        accounts: () => keyring.accounts,
        isCluster: store.cluster !== undefined,
        forget,
        remake,
      }),
      'events.stream': changeStream({ tailOf: store.tailOf, accountOf, reader }),
    },
    async prepareAccount({ id }: OpenAccount): Promise<void> {
      if (closed.has(id)) {
        closed.clear()
        forget()
      }
      await remake(id)
    },
    closeAccount({ id }: OpenAccount): void {
      closed.add(id)
      indexes.forget(id)
    },
    stop: () => indexes.close(),
  }
}
