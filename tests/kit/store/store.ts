/** A node's storage without threads or servers: store, account, blobs, library, search and imports. */

import { Readable } from 'node:stream'
import { type AccountDeps, createAccount, openAccounts } from '../../../node-core/account/identity/accounts.ts'
import { createKeyring } from '../../../node-core/account/identity/keyring.ts'
import { MemoryBlobs } from '../../../node-core/adapters/blobs-memory/blobs.ts'
import { MemoryKeychain } from '../../../node-core/adapters/keychain-memory/keychain.ts'
import { openMemoryStorage } from '../../../node-core/adapters/storage-memory/storage.ts'
import { migrations } from '../../../node-core/app/migrations.ts'
import { readWholeBlob } from '../../../node-core/app/storage/files.ts'
import { createWriter, type WriterDeps } from '../../../node-core/app/workers/writer-core.ts'
import type { OpenAccount } from '../../../node-core/base/accounts.ts'
import type { CommitListener } from '../../../node-core/base/feature.ts'
import { createRecords } from '../../../node-core/base/records/records.ts'
import type { Writer } from '../../../node-core/base/writer.ts'
import { conversations } from '../../../node-core/contract/api/library/conversations.ts'
import { copies } from '../../../node-core/contract/api/library/copies.ts'
import { notes } from '../../../node-core/contract/api/library/notes.ts'
import { search } from '../../../node-core/contract/api/library/search.ts'
import { snippets } from '../../../node-core/contract/api/library/snippets.ts'
import type { Conversation } from '../../../node-core/contract/content.ts'
import type { ConversationId, Did } from '../../../node-core/contract/ids.ts'
import { toBase32 } from '../../../node-core/contract/ids.ts'
import type { Input, Output } from '../../../node-core/contract/method.ts'
import { everything } from '../../../node-core/contract/owner-scope.ts'
import { createDispatch } from '../../../node-core/dispatch/dispatch.ts'
import { copyHandlers } from '../../../node-core/library/conversations/copies.ts'
import { facetLookup } from '../../../node-core/library/conversations/facets/facet-index.ts'
import { libraryHandlers } from '../../../node-core/library/conversations/handlers.ts'
import { conversationIdFor } from '../../../node-core/library/conversations/ids.ts'
import { createLibrary, type Library } from '../../../node-core/library/conversations/reading/read.ts'
import { createHitResolver } from '../../../node-core/library/conversations/reading/search-results.ts'
import { snippetHandlers } from '../../../node-core/library/conversations/snippets.ts'
import type { ExportSource } from '../../../node-core/library/imports/formats/format.ts'
import { sessionRecords } from '../../../node-core/library/imports/incremental/store.ts'
import { createIntake, type IntakeDeps } from '../../../node-core/library/imports/intake/intake.ts'
import { runImport } from '../../../node-core/library/imports/run.ts'
import { noteHandlers } from '../../../node-core/library/notes/handlers.ts'
import { createProjectIndex } from '../../../node-core/library/projects/project-index.ts'
import { createFind } from '../../../node-core/library/search/find.ts'
import { searchIndex } from '../../../node-core/library/search/matching/search.ts'
import { createStoredVectors } from '../../../node-core/library/search/meaning/stored.ts'
import { BlockCache } from '../../../node-core/library/search/segments/cache.ts'
import type { Blobs } from '../../../node-core/ports/blobs.ts'
import type { RandomBytes } from '../../../node-core/ports/clock.ts'
import type { Keychain } from '../../../node-core/ports/keychain.ts'
import type { Reader, Storage } from '../../../node-core/ports/storage.ts'
import { type FakeClock, fakeClock, seededRandom } from '../clock.ts'
import { type Original, replicaParts } from './replica.ts'

const methods = { ...conversations, ...copies, ...snippets, ...notes, ...search }
type Methods = typeof methods

export interface TestStoreOptions {
  seed?: number | string
  /** Makes another device of this store's account, with a copy of its events. It shares that store's clock unless given one. */
  replicaOf?: Original
  /** In memory unless given. Closed with the test store. */
  storage?: Storage
  /** A separate reader, for storage on disk. */
  reader?: Reader
  keychain?: Keychain
  /** In memory unless given. A function receives the account lookup that blobs on disk need. */
  blobs?: Blobs | ((find: (did: Did) => OpenAccount) => Promise<Blobs>)
  clock?: FakeClock
  random?: RandomBytes
}

/** Opens the store's accounts, or makes the first one. */
export async function testStore({ replicaOf, ...given }: TestStoreOptions = {}) {
  const options: TestStoreOptions = replicaOf ? await replicaParts(replicaOf, given.seed ?? 'second', given.clock) : given
  const random = options.random ?? seededRandom(options.seed ?? 1)
  const clock = options.clock ?? fakeClock()
  const storage = options.storage ?? (await openMemoryStorage({ migrations }))
  const reader = options.reader ?? storage
  const keychain = options.keychain ?? new MemoryKeychain()
  const keyring = createKeyring(random)
  const accountOf = (did: Did) => keyring.get(did)
  const blobs: Blobs = typeof options.blobs === 'function' ? await options.blobs(accountOf) : (options.blobs ?? new MemoryBlobs())
  const readBlob = (owner: Did, id: string) => readWholeBlob(blobs, owner, id)
  let commits = 0
  const listeners: CommitListener[] = []
  const onCommit: WriterDeps['onCommit'] = (id, contentOnly = false, records) => {
    commits++
    for (const listener of listeners) listener(id, contentOnly, records)
  }
  const writer = createWriter({ storage, clock, random, readBlob, onCommit })
  const accountDeps: AccountDeps = { reader, writer, keychain, clock, random, device: { name: 'test', kind: 'server' } }
  const { opened } = await openAccounts(accountDeps)
  if (opened.length === 0) opened.push(await createAccount(accountDeps))
  for (const one of opened) keyring.open(one)
  const [account] = opened
  if (!account) throw new Error('no account')
  // Tests read the library as its owner. The property is hidden, because an account is sent to threads.
  Object.defineProperty(account, 'scope', { value: everything, configurable: true })

  const append: Writer['append'] = (id, changes) => writer.append(id, changes)
  const projects = createProjectIndex(
    {
      reader,
      keysOf: keyring.keysOf,
      records: (did) =>
        createRecords({
          reader,
          append,
          account: accountOf(did).id,
          keys: () => keyring.keysOf(accountOf(did).id),
          self: () => accountOf(did),
        }),
    },
    { library: () => library, accountAt: (id) => keyring.get(id), finderFor: () => undefined, onFound: () => {} },
  )
  const library: Library = createLibrary({
    reader,
    keysOf: keyring.keysOf,
    readBlob,
    cacheBytes: 4 << 20,
    grouping: projects.groups,
  })
  const texts = createHitResolver(
    library,
    facetLookup(library.facets),
    (id) => keyring.get(id),
    () => commits,
  )
  const index = searchIndex({
    reader,
    sealer: keyring.searchSealer(account.id),
    account: account.id,
    cache: new BlockCache(1 << 20),
  })
  const find = createFind({ indexOf: () => index, texts, vectors: createStoredVectors(storage, keyring.keysOf) })
  const parts = {
    ...libraryHandlers({ library, accountOf, append, generation: () => commits, pageBytes: 1 << 20 }),
    ...noteHandlers({ library, accountOf, append, random, generation: () => commits }),
  }
  const dispatch = createDispatch(
    methods,
    {
      ...parts,
      ...copyHandlers(parts),
      ...snippetHandlers({ library, accountOf, append, clock, random }),
      'search.find': (input, call) => find(accountOf(call.account).id, input, call.signal),
    },
    { checkOutputs: true },
  )
  const signal = new AbortController().signal
  const store = async (bytes: AsyncIterable<Uint8Array>) => (await blobs.put(account.did, bytes)).id
  const put = (bytes: Uint8Array) => store(Readable.from([bytes]))
  const intakeParts = (importId: Uint8Array): IntakeDeps => ({
    account,
    import: importId,
    reader,
    writer,
    keys: keyring.keysOf(account.id),
    searchSealer: keyring.searchSealer(account.id),
    random,
    spill: put,
    readSpilled: (id) => readBlob(account.did, id),
  })

  return {
    account,
    accountDeps,
    blobs,
    clock,
    keychain,
    keyring,
    keys: keyring.keysOf(account.id),
    library,
    random,
    reader,
    storage,
    writer,
    readBlob,
    intakeParts,
    sessionRecords: (version = '1') =>
      sessionRecords({ account: account.id, reader, keys: keyring.keysOf(account.id), write: writer.write, version }),
    /** Stores bytes as a blob, and returns its id. */
    put,
    /** The library's side of one import. */
    intake: (importId: Uint8Array = random(16)) => createIntake(intakeParts(importId)),
    accountOf,
    commits: () => commits,
    onCommit: (listener: CommitListener): void => void listeners.push(listener),
    /** Calls a method of the contract as the account's owner. */
    async call<Name extends keyof Methods & string>(
      name: Name,
      input: Input<Methods[Name]> | object,
    ): Promise<Output<Methods[Name]>> {
      const answer = await dispatch.call(name, input, { kind: 'local', account: account.did }, { signal })
      const value: unknown =
        typeof answer === 'object' && 'json' in answer ? JSON.parse(Buffer.from(answer.json as Uint8Array).toString()) : answer
      return value as Output<Methods[Name]>
    },
    /** Stores conversations as one import. */
    async import(given: readonly Conversation[], importId: Uint8Array = random(16)) {
      const intake = createIntake(intakeParts(importId))
      for (const one of given) await intake.add(structuredClone(one))
      await intake.flush()
      return { id: importId, counts: await intake.counts() }
    },
    /** Imports a whole export as the importer does. */
    async run(source: ExportSource, importId: Uint8Array = random(16)) {
      const report = await runImport(
        { source, intake: createIntake(intakeParts(importId)), store, clock, onFormat: () => {}, onProgress: () => {} },
        signal,
      )
      return { id: importId, report }
    },
    /** Rebuilds the projections from the log, and drops the caches. */
    async rebuild() {
      for (const name of await writer.projections()) await writer.rebuild(account.id, name, true)
      commits++
      library.release()
      projects.release()
      index.release()
    },
    undo: (importId: Uint8Array) => writer.append(account.id, [{ type: 'imports.undone', parts: [{ import: importId }] }]),
    idOf: (conversation: Pick<Conversation, 'source' | 'key'>): ConversationId =>
      toBase32(conversationIdFor(account.did, conversation.source, conversation.key)) as ConversationId,
    /** Types of all events, in order. */
    events: async () =>
      (await reader.all<{ type: string }>('SELECT type FROM event WHERE account = ? ORDER BY position', [account.id])).map(
        ({ type }) => type,
      ),
    [Symbol.asyncDispose]: () => writer.close(),
  }
}
export type TestStore = Awaited<ReturnType<typeof testStore>>
