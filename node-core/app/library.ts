/** Wires up the library: conversations, search, files and storage checks. */

import { rotateKeys } from '../account/identity/rotate.ts'
import type { AccountHost, OpenAccount } from '../base/accounts.ts'
import type { ContextWith } from '../base/feature.ts'
import { createSweep } from '../base/sources/index.ts'
import type { search } from '../contract/api/library/search.ts'
import { isVivimError } from '../contract/errors.ts'
import { type ConversationId, type Did, isBlobId } from '../contract/ids.ts'
import type { Handlers, Input } from '../contract/method.ts'
import { changeStream } from '../library/conversations/changes.ts'
import { facetLookup } from '../library/conversations/facets/facet-index.ts'
import { blobHandlers } from '../library/conversations/files/handlers.ts'
import { libraryHandlers } from '../library/conversations/handlers.ts'
import { deletedAmong, lastDeletion } from '../library/conversations/index.ts'
import { createLibrary, type Library } from '../library/conversations/reading/read.ts'
import { type ScopedCall, scoped } from '../library/conversations/reading/scoped.ts'
import { snippetHandlers } from '../library/conversations/snippets.ts'
import type { RelatedInput, Vector } from '../library/search/index.ts'
import { doctorHandlers } from '../operations/admin/doctor.ts'
import { type ChecksContext, createDamageChecks, type DamageChecks } from '../operations/damage/checks.ts'
import type { Blobs } from '../ports/blobs.ts'
import type { PostEngine } from '../social/search/post-index.ts'
import { createLock } from '../util/lock.ts'
import { createProjectGrouping, type ProjectsContext } from './projects.ts'
import { readWholeBlob } from './storage/files.ts'
import type { StoreWith } from './storage/store.ts'
import { createSearcher } from './workers/searcher.ts'

/** Cache sizes in bytes: decrypted trees and chunks, and serialized pages. */
const CACHE_BYTES = { opened: 6 * 1024 * 1024, pages: 58 * 1024 * 1024 } as const

export type LibraryFeature = Awaited<ReturnType<typeof createLibraryFeature>>

export async function createLibraryFeature(
  store: StoreWith<
    | 'accountAt'
    | 'accountOf'
    | 'after'
    | 'append'
    | 'clock'
    | 'cluster'
    | 'config'
    | 'failed'
    | 'first'
    | 'generation'
    | 'keychain'
    | 'keyring'
    | 'keysOf'
    | 'onDamage'
    | 'onPagesSound'
    | 'random'
    | 'reader'
    | 'stale'
    | 'tailOf'
    | 'workPolicy'
    | 'writer'
  >,
  blobs: Blobs,
  context: ProjectsContext & ChecksContext & ContextWith<'accounts' | 'caches'> & { host: AccountHost },
) {
  const { reader, writer, keyring, keysOf, accountOf, append, random, clock, generation } = store
  const readBlob = (owner: Did, id: string) =>
    readWholeBlob(blobs, owner, id).catch(async (error: unknown): Promise<never> => {
      // The reader continues without the file, so nothing else would notice the damage.
      if (isVivimError(error, 'blob-not-found') && isBlobId(id)) await damage.noticeFile(accountOf(owner), id)
      throw error
    })
  const projects = createProjectGrouping(context, store, () => library)
  const library: Library = createLibrary({
    reader,
    keysOf,
    cacheBytes: CACHE_BYTES.opened,
    readBlob,
    grouping: projects.index.groups,
  })
  const searcher = createSearcher({
    data: { dataDirectory: store.config.dataDirectory, shared: store.cluster?.shared },
    generation,
    host: { ...facetLookup(library.facets), readBlob },
    after: store.after,
    onCrash: store.failed('searching'),
  })
  /** The scope, as data for the search thread. Error: `not-found` if the search is about a closed conversation. */
  async function openFor(call: ScopedCall, { conversation }: { conversation?: ConversationId | undefined }) {
    const { open } = await call.scope()
    if (open && conversation) await library.find(scoped(accountOf, call), conversation)
    return open
  }
  const searchHandlers: Handlers<typeof search> = {
    'search.find': async (input, call) =>
      searcher.find(accountOf(call.account), { ...input, open: await openFor(call, input) }, call.signal),
  }

  const countSeals = async (): Promise<void> => {
    await writer.countSeals(keyring.takeUsed())
    for (const account of keyring.accounts) {
      const rotated = await rotateKeys({ reader, keychain: store.keychain, random, writer }, account)
      if (!rotated || !keyring.has(account.id)) continue
      await writer.open(rotated)
      keyring.open(rotated)
    }
  }
  await countSeals()

  /** Clears the caches after a projection changes. */
  const forget = (): void => {
    store.stale()
    library.release()
    projects.index.release()
    searcher.release()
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
  const { workPolicy, onPagesSound } = store
  const damage: DamageChecks = createDamageChecks(context, {
    reader,
    writer,
    keysOf,
    blobs,
    workPolicy,
    remake,
    forget,
    onPagesSound,
  })
  store.onDamage(damage.suspect)
  const sweep = createSweep(context, {
    deletedAmong: (account, ids) => deletedAmong(library, accountOf(account).id, ids),
    lastDeletion: (account) => lastDeletion(reader, account),
  })
  /** Closed accounts that may still have entries in the caches. */
  const closed = new Set<number>()
  let vectorChanges = 0
  const revision = (): string => `${generation()}/${vectorChanges}`
  const postEngine: PostEngine = {
    change: (account, change) => writer.changePostIndex(account, change),
    merge: (account, purge) => writer.mergeSearch(account, purge, 'posts'),
    shrink: () => writer.shrink(),
    rank: (account, ...asked) => searcher.posts(accountOf(account), ...asked),
  }
  return {
    library,
    /** These read everything, so their results must never reach a token. */
    unscoped: { select: searcher.select, subjects: searcher.subjects },
    postEngine,
    projects,
    damage,
    sweep,
    tasks: [damage, projects, sweep],
    remake,
    countSeals,
    revision,
    vectorsChanged: (): void => void vectorChanges++,
    async closeTo(
      call: ScopedCall & { signal: AbortSignal },
      query: Vector,
      { in: _, ...input }: Input<(typeof search)['search.find']>,
    ) {
      const asked = { ...input, open: await openFor(call, input), close: { query, revision: revision() } }
      return (await searcher.find(accountOf(call.account), asked, call.signal)).items
    },
    async related(call: ScopedCall, input: Omit<RelatedInput, 'open' | 'revision'>, signal: AbortSignal, byMeaning: boolean) {
      const open = await openFor(call, 'conversation' in input.subject ? input.subject : {})
      return await searcher.related(
        accountOf(call.account),
        { ...input, open, revision: byMeaning ? revision() : undefined },
        signal,
      )
    },
    handlers: {
      ...libraryHandlers({ library, accountOf, append, generation, pageBytes: CACHE_BYTES.pages }),
      ...snippetHandlers({ library, accountOf, append, clock, random }),
      ...searchHandlers,
      ...blobHandlers({ blobs, reader, keysOf, accountOf }),
      ...doctorHandlers({
        reader,
        writer,
        keysOf,
        damage,
        clock,
        accounts: () => keyring.accounts,
        host: context.host,
        isCluster: store.cluster !== undefined,
        workers: store.cluster?.primary.workers,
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
      searcher.forget(id)
    },
    stop: searcher.stop,
  }
}
