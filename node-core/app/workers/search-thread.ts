/** Worker thread that searches the library and the posts, with its own database connection and caches. */

import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { createKeyring } from '../../account/identity/keyring.ts'
import { systemRandom } from '../../adapters/clock.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import { VivimError } from '../../contract/errors.ts'
import type { Did } from '../../contract/ids.ts'
import type { FacetLookup } from '../../library/conversations/facets/facet-index.ts'
import { createLibrary } from '../../library/conversations/reading/read.ts'
import { createHitResolver } from '../../library/conversations/reading/search-results.ts'
import { createFind, type FindInput, type FindOutput } from '../../library/search/find.ts'
import type { FoundSubject, List, ReadTexts, SelectInput } from '../../library/search/index.ts'
import { createSearchIndexes } from '../../library/search/indexes.ts'
import { createStoredVectors } from '../../library/search/meaning/stored.ts'
import { type PostQuery, rankPosts } from '../../library/search/posts/rank.ts'
import { postReader } from '../../library/search/posts/tables.ts'
import { createFindRelated, type RelatedInput, type RelatedOutput } from '../../library/search/related/related.ts'
import { createSelect } from '../../library/search/select.ts'
import { storedCredentials } from '../../library/sessions/stored-credentials.ts'
import { collect } from '../../util/collect-garbage.ts'
import { connect, expose } from '../../util/rpc.ts'
import { openReader, type SharedStore } from '../storage/database.ts'

/** The thread's `workerData`. */
export interface SearchData {
  dataDirectory: string
  shared: SharedStore | undefined
}
/** Calls take effect in the order in which they were made. */
export interface SearchThread {
  /** Opens an account or updates its keys. */
  open(account: OpenAccount): Promise<void>
  /** Drops an account's keys. */
  forget(account: number): Promise<void>
  /** `generation` is the store's. `id` names the search for `cancel`. */
  find(id: number, account: number, input: FindInput, generation: number): Promise<FindOutput>
  related(id: number, account: number, input: RelatedInput, generation: number): Promise<RelatedOutput>
  select(id: number, account: number, input: SelectInput, generation: number): Promise<number[]>
  subjects(id: number, account: number, conversations: number[], generation: number): Promise<FoundSubject[]>
  posts(id: number, account: number, input: PostQuery & { withoutSecrets: boolean }, generation: number): Promise<List>
  cancel(id: number): Promise<void>
  /** Clears the caches. */
  release(): Promise<void>
  /** Clears the caches, and returns their memory to the system. */
  rest(): Promise<void>
  close(): Promise<void>
}
/** Requests to the main thread, which owns the blob store and keeps the facets between searches. */
export interface SearchHost extends FacetLookup {
  readBlob(owner: Did, id: string): Promise<Uint8Array>
}
export interface PassageHost {
  /** Reads passages of posts for the search with this id. */
  readPassages(id: number, hits: Parameters<ReadTexts>[0]): ReturnType<ReadTexts>
}

/**
 * Cache sizes in bytes: decrypted trees and chunks, and the blocks of each index. A word loads about 50 kB of every segment, and a
 * question that does not fit evicts the open segments.
 */
const CACHE_BYTES = { opened: 48 * 1024 * 1024, index: 64 * 1024 * 1024, postIndex: 16 * 1024 * 1024 } as const

const { dataDirectory, shared } = workerData as SearchData
const port = parentPort as MessagePort
const reader = await openReader(dataDirectory, shared)
const host = connect<SearchHost & PassageHost>(port)
const keyring = createKeyring(systemRandom)
const library = createLibrary({
  reader,
  keysOf: keyring.keysOf,
  cacheBytes: CACHE_BYTES.opened,
  readBlob: (owner, id) => host.readBlob(owner, id),
  grouping: () => Promise.reject(new VivimError('internal', 'The search thread asks the main thread about projects.')),
})
const indexes = createSearchIndexes(reader, keyring.searchSealer, CACHE_BYTES.index)
const postIndexes = createSearchIndexes(postReader(reader), keyring.searchSealer, CACHE_BYTES.postIndex)
let newest = 0
const vectors = createStoredVectors(reader, keyring.keysOf)
const deps = {
  indexOf: indexes.of,
  vectors,
  texts: createHitResolver(library, host, keyring.get, () => newest, storedCredentials),
}
const running = new Map<number, AbortController>()

function cancellable<In, Out>(work: (account: number, input: In, signal: AbortSignal, id: number) => Promise<Out>) {
  return async (id: number, account: number, input: In, generation: number): Promise<Out> => {
    newest = generation
    const cancelling = new AbortController()
    running.set(id, cancelling)
    try {
      return await work(account, input, cancelling.signal, id)
    } finally {
      running.delete(id)
    }
  }
}

async function release(): Promise<void> {
  library.release()
  indexes.release()
  postIndexes.release()
  vectors.release()
}

expose(port, {
  async open(account) {
    keyring.open(account)
    indexes.forget(account.id)
    postIndexes.forget(account.id)
  },
  async forget(account) {
    keyring.close(account)
    vectors.release()
    indexes.forget(account)
    postIndexes.forget(account)
  },
  find: cancellable(createFind(deps)),
  related: cancellable(createFindRelated(deps)),
  select: cancellable(createSelect(deps)),
  subjects: cancellable(async (account, conversations, signal) =>
    (await import('../../library/search/subjects/subjects.ts')).createFindSubjects(deps)(account, conversations, signal),
  ),
  posts: cancellable((account, { withoutSecrets, ...query }, signal, id) =>
    rankPosts(postIndexes.of(account), query, withoutSecrets ? (hits) => host.readPassages(id, hits) : undefined, signal),
  ),
  async cancel(id) {
    running.get(id)?.abort(new VivimError('cancelled'))
  },
  release,
  async rest() {
    await release()
    collect()
  },
  async close() {
    await reader[Symbol.asyncDispose]()
  },
} satisfies SearchThread)
