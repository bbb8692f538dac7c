/** Reloads the queries that show what has changed. Each query declares that in `meta.shows`. */
import type { Query, QueryClient, QueryKey, QueryMeta } from '@tanstack/react-query'
import { isOutdated, joinSubjects, occursIn, type Shows, type Subject } from '../../node-core/contract/subjects.ts'

declare module '@tanstack/react-query' {
  interface Register {
    queryMeta: {
      shows: Shows
      /** No notice says when its state changes, so it is read again after each write. */
      isUntracked?: boolean
    }
  }
  // TanStack Query makes `meta` optional. With these declarations, a query without it is a type error.
  interface UseQueryOptions<TQueryFnData, TError, TData, TQueryKey extends QueryKey> {
    meta: QueryMeta
  }
  interface UseInfiniteQueryOptions<TQueryFnData, TError, TData, TQueryKey extends QueryKey, TPageParam> {
    meta: QueryMeta
  }
}

/** An import changes the library many times a second, so its changes are collected for this long. */
const LIBRARY_DELAY_MS = 1000
/** A reload cancels the previous one, so it first waits up to this long. Otherwise a busy node's answers never show. */
const MAX_RELOAD_WAIT_MS = 3000

const wait = (milliseconds: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, milliseconds))

function isStale({ meta, queryKey, state }: Query, changed: readonly Subject[]): boolean {
  // A result that is still on its way, or missing, may name any subject.
  const isUnknown = state.fetchStatus !== 'idle' || state.status !== 'success'
  // Data that was put into the cache has no `meta` until a component reads it.
  return isOutdated(meta?.shows ?? 'everything', changed, (id) => isUnknown || occursIn([queryKey, state.data], id))
}

/** Collects subjects for `delayMs`, and then reloads their queries. */
function batches(queries: QueryClient, delayMs: number) {
  let waiting: readonly Subject[] = []
  let last: Promise<unknown> = Promise.resolve()
  let running: Promise<unknown> = last
  function take(): readonly Subject[] {
    const taken = waiting
    waiting = []
    return taken
  }
  async function reload(previous: Promise<unknown>): Promise<void> {
    await Promise.all([previous, wait(delayMs)])
    const changed = take()
    const stale = new Set(queries.getQueryCache().findAll({ predicate: (query) => isStale(query, changed) }))
    running = Promise.race([queries.invalidateQueries({ predicate: (query) => stale.has(query) }), wait(MAX_RELOAD_WAIT_MS)])
    await running
  }
  return {
    take,
    running: () => running,
    /** Resolves once the queries of these subjects, and of all earlier ones, are reloaded. */
    async add(subjects: readonly Subject[]): Promise<void> {
      if (waiting.length === 0 && subjects.length > 0) last = reload(last)
      waiting = joinSubjects(waiting, subjects)
      await last
    },
  }
}

interface Reloader {
  /** Takes the node's notice of changed subjects. */
  changed(subjects: readonly Subject[]): void
  /** How many notices have named a subject. */
  readonly notices: number
  /** Reloads `subjects`, all that the notices have named and the untracked queries, without delay. Resolves once the screen shows the results. */
  reload(subjects: readonly Subject[]): Promise<void>
}

function createReloader(queries: QueryClient): Reloader {
  const [soon, later] = [batches(queries, 0), batches(queries, LIBRARY_DELAY_MS)]
  let notices = 0
  return {
    get notices() {
      return notices
    },
    changed(subjects) {
      if (subjects.length > 0) notices++
      for (const one of subjects) void (one.kind === 'library' ? later : soon).add([one])
    },
    async reload(subjects) {
      const untracked = queries.invalidateQueries({
        predicate: ({ observers }) => observers.some(({ options }) => options.meta?.isUntracked),
      })
      await Promise.all([
        soon.add(joinSubjects(later.take(), subjects)),
        later.running(),
        Promise.race([untracked, wait(MAX_RELOAD_WAIT_MS)]),
      ])
      // A query tells its components of a result in a task of its own.
      await wait(0)
    },
  }
}

const reloaders = new WeakMap<QueryClient, Reloader>()

export function reloaderOf(queries: QueryClient): Reloader {
  const reloader = reloaders.get(queries) ?? createReloader(queries)
  reloaders.set(queries, reloader)
  return reloader
}
