/** Wires up search by meaning. Without the model it loads no more code, and only looks whether the model's file exists. */
import type { ContextWith } from '../base/feature.ts'
import type { search } from '../contract/api/library/search.ts'
import type { Did } from '../contract/ids.ts'
import { decoded, type Handler } from '../contract/method.ts'
import type { createMeaning, MeaningParts } from '../library/search/meaning/meaning.ts'
import type { SearchedSource } from '../library/search/meaning/source.ts'

type Find = Handler<(typeof search)['search.find']>

/** Keeps indexing away from the commit that caused it, and batches a burst of them. */
const DELAY_MS = 5000
/** A command's or an assistant's search, or a running import, keeps indexing away for this long. */
const BUSY_MS = 500

function once<T>(load: () => Promise<T>): () => Promise<T> {
  let loading: Promise<T> | undefined
  return () => {
    loading ??= load()
    return loading
  }
}

export function createMeaningFeature(
  context: ContextWith<'accounts' | 'clock' | 'onCommit' | 'scheduler' | 'storage'>,
  parts: Pick<MeaningParts, 'model' | 'library' | 'workPolicy'>,
) {
  const { model } = parts
  const tasks = context.scheduler.scope('indexing by meaning')
  const loaders: (() => Promise<SearchedSource>)[] = []
  let started = false
  let busyUntil = 0
  let loaded: ReturnType<typeof createMeaning> | undefined
  const load = once(async () => {
    const { createMeaning } = await import('../library/search/meaning/meaning.ts')
    const isBusy = (): boolean => context.clock.monotonic() < busyUntil
    loaded = createMeaning(context, { ...parts, isBusy, wake, others: () => Promise.all(loaders.map((one) => one())) })
    return loaded
  })
  function wake(account: Did, delay = 0): void {
    if (started)
      tasks.soon(account, delay, async () => (await model.isInstalled()) && (await load()).index(account, tasks.signal))
  }
  function start(): void {
    started = true
    for (const { did } of context.accounts()) wake(did, DELAY_MS)
  }
  context.onCommit((id, _contentOnly, _records, midImport) => {
    if (midImport) busyUntil = context.clock.monotonic() + BUSY_MS
    const account = context.accounts().find((open) => open.id === id)
    if (account) wake(account.did, DELAY_MS)
  })

  return {
    isInstalled: () => model.isInstalled(),
    wake,
    start,
    startOffline: start,
    stop: tasks.stop,
    openAccount: ({ did }: { did: Did }): void => wake(did, DELAY_MS),
    async closeAccount({ did }: { did: Did }): Promise<void> {
      tasks.cancel(did)
      await loaded?.forget(did)
    },
    addSource: (loader: () => Promise<SearchedSource>): void => void loaders.push(once(loader)),
    /** Call it after the model was installed or removed. Its removal deletes the vectors. */
    modelChanged(isRemoved: boolean): void {
      tasks.run(`model ${isRemoved}`, async () => {
        await (await load()).reset(isRemoved)
        for (const { did } of context.accounts()) wake(did)
      })
    },
    /** Gives a search by words the input `meaning`. */
    extend(byWords: Find): Find {
      return async ({ meaning, ...input }, call) => {
        busyUntil = context.clock.monotonic() + BUSY_MS
        if (!meaning) return await byWords(input, call)
        if (await model.isInstalled()) return await (await load()).find(byWords, input, call)
        return { ...decoded(await byWords(input, call)), meaning: { state: 'absent' } }
      }
    },
  }
}
