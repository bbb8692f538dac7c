/**
 * Runs library searches on a thread that starts with the first search. The thread stays for a while afterwards, because starting
 * it takes ten times as long as a search.
 */

import { Worker } from 'node:worker_threads'
import { threadEnvironment } from '../../adapters/compile-cache.ts'
import type { OpenAccount } from '../../base/accounts.ts'
import { MINUTE } from '../../contract/durations.ts'
import { VivimError } from '../../contract/errors.ts'
import type { FindInput, FindOutput } from '../../library/search/find.ts'
import type {
  FoundSubject,
  List,
  PostQuery,
  ReadTexts,
  RelatedInput,
  RelatedOutput,
  SelectInput,
} from '../../library/search/index.ts'
import { connect, expose } from '../../util/rpc.ts'
import { threadEntry } from './entry.ts'
import type { PassageHost, SearchData, SearchHost, SearchThread } from './search-thread.ts'

/** After this long without a search, the thread drops its caches. */
const IDLE_MS = 30_000
/** After this long without a search, the thread ends, which frees its code and heap. */
const END_MS = 10 * MINUTE
const MAX_RUNNING = 256
/** Young generation in MB. */
const YOUNG = 16

export interface SearcherDeps {
  host: SearchHost
  data: SearchData
  generation(): number
  /** Calls `work` after a delay. Returns a function that cancels it. */
  after(milliseconds: number, work: () => void): () => void
  onCrash(error: unknown): void
}

export interface Searcher {
  /** Errors: `too-many-requests`, `unavailable` if the thread ended, and those of the search. */
  find(account: OpenAccount, input: FindInput, signal: AbortSignal): Promise<FindOutput>
  /** Like `find`. */
  related(account: OpenAccount, input: RelatedInput, signal: AbortSignal): Promise<RelatedOutput>
  /** Like `find`. The result holds local ids. */
  select(account: OpenAccount, input: SelectInput, signal: AbortSignal): Promise<number[]>
  /** Like `find`. It reads the conversations with these local ids. */
  subjects(account: OpenAccount, conversations: number[], signal: AbortSignal): Promise<FoundSubject[]>
  /** Like `find`. With `read`, words inside credentials match nothing. */
  posts(account: OpenAccount, query: PostQuery, read: ReadTexts | undefined, signal: AbortSignal): Promise<List>
  /** Drops an account's keys from the thread. */
  forget(account: number): void
  /** Clears the thread's caches. */
  release(): void
  stop(): Promise<void>
}

interface Started {
  worker: Worker
  thread: SearchThread
  /** The keys that the thread holds. A rotation makes a new object. */
  accounts: Map<number, OpenAccount>
}

/** For calls that fail only if the thread has ended, which has the same effect. */
const ignore = (): void => {}

export function createSearcher({ data, generation, host, after, onCrash }: SearcherDeps): Searcher {
  let started: Started | undefined
  let ending: Promise<unknown> = Promise.resolve()
  let cancelIdle: (() => void) | undefined
  let stopped = false
  let running = 0
  let searches = 0
  const readers = new Map<number, ReadTexts>()
  const passages: PassageHost = { readPassages: async (id, hits) => (await readers.get(id)?.(hits)) ?? [] }

  function start(): Started {
    const worker = new Worker(threadEntry('search-thread'), {
      workerData: data,
      name: 'search',
      env: threadEnvironment(),
      resourceLimits: { maxYoungGenerationSizeMb: YOUNG },
    })
    const exited = new Promise((resolve) => worker.once('exit', resolve))
    worker.on('error', onCrash)
    worker.once('exit', () => {
      if (started?.worker === worker) started = undefined
    })
    expose(worker, { ...host, ...passages })
    return { worker, thread: connect<SearchThread>(worker, exited), accounts: new Map() }
  }

  function end(): void {
    if (!started) return
    const { worker, thread } = started
    started = undefined
    const closed = thread.close().catch(ignore)
    ending = Promise.all([ending, closed.then(() => worker.terminate())]).then(ignore)
  }

  function rest(): void {
    started?.thread.rest().catch(ignore)
    cancelIdle = after(END_MS - IDLE_MS, end)
  }

  async function run<T>(
    account: OpenAccount,
    signal: AbortSignal,
    call: (thread: SearchThread, id: number) => Promise<T>,
  ): Promise<T> {
    signal.throwIfAborted()
    if (stopped) throw new VivimError('unavailable', 'The node is stopping.')
    if (running >= MAX_RUNNING) throw new VivimError('too-many-requests')
    cancelIdle?.()
    started ??= start()
    const { thread, accounts } = started
    if (accounts.get(account.id) !== account) thread.open(account).catch(ignore)
    accounts.set(account.id, account)
    const id = ++searches
    const cancel = (): void => void thread.cancel(id).catch(ignore)
    signal.addEventListener('abort', cancel)
    running++
    try {
      return await call(thread, id).finally(() => signal.throwIfAborted())
    } finally {
      signal.removeEventListener('abort', cancel)
      if (--running === 0 && !stopped) cancelIdle = after(IDLE_MS, rest)
    }
  }

  return {
    find: (account, input, signal) => run(account, signal, (thread, id) => thread.find(id, account.id, input, generation())),
    related: (account, input, signal) =>
      run(account, signal, (thread, id) => thread.related(id, account.id, input, generation())),
    select: (account, input, signal) => run(account, signal, (thread, id) => thread.select(id, account.id, input, generation())),
    subjects: (account, conversations, signal) =>
      run(account, signal, (thread, id) => thread.subjects(id, account.id, conversations, generation())),
    posts: (account, query, read, signal) =>
      run(account, signal, (thread, id) => {
        if (read) readers.set(id, read)
        const input = { ...query, withoutSecrets: read !== undefined }
        return thread.posts(id, account.id, input, generation()).finally(() => readers.delete(id))
      }),
    forget(account) {
      if (started?.accounts.delete(account)) started.thread.forget(account).catch(ignore)
    },
    release: () => void started?.thread.release().catch(ignore),
    async stop() {
      stopped = true
      cancelIdle?.()
      end()
      await ending
    },
  }
}
