/** Search by meaning, once the model is installed: in the library and, if the node has them, among posts. */
import type { ContextWith } from '../../../base/feature.ts'
import type { Did } from '../../../contract/ids.ts'
import type { LocalModel } from '../../../ports/local-model.ts'
import type { WorkPolicy } from '../../../ports/work-policy.ts'
import type { Library } from '../../conversations/index.ts'
import { vectorOf } from './closeness.ts'
import { createVectorIndexer, statusOfFailure } from './indexer.ts'
import { conversationVectors } from './openings.ts'
import type { SearchedSource } from './source.ts'
import { withMeaning } from './with-meaning.ts'

export interface MeaningParts {
  model: LocalModel<Int8Array>
  library: { library: Library; closeTo: SearchedSource['closeTo']; revision(): string; vectorsChanged(): void }
  workPolicy: WorkPolicy
  /** The sources other than the library. */
  others(): Promise<SearchedSource[]>
  isBusy(): boolean
  /** Requests a call of `index`. */
  wake(account: Did): void
}

export function createMeaning(context: ContextWith<'accounts' | 'storage'>, parts: MeaningParts) {
  const { model, library, workPolicy, isBusy, wake } = parts
  const conversations: SearchedSource = {
    ...conversationVectors(context, library.library, library.revision),
    isSearched: ({ in: scope, circle }) => (scope ? scope === 'library' || scope === 'all' : !circle),
    closeTo: library.closeTo,
  }
  const sources = async (): Promise<SearchedSource[]> => [conversations, ...(await parts.others())]
  const indexer = createVectorIndexer(context, { model, sources, workPolicy, isBusy, onStored: library.vectorsChanged })

  const find = withMeaning({
    async close(call, text, input) {
      const query = vectorOf(await indexer.embedQuery(call.account, text, call.signal))
      const searched = (await sources()).filter((source) => source.isSearched(input))
      return (await Promise.all(searched.map((source) => source.closeTo(call, query, input)))).flat()
    },
    async status(call, input) {
      const searched = (await sources()).filter((source) => source.isSearched(input))
      const counts = await Promise.all(searched.map((source) => source.count(call)))
      const sum = (name: 'total' | 'left'): number => counts.reduce((all, count) => all + count[name], 0)
      if (sum('left') === 0) return { state: 'ready' }
      // Public posts arrive without a commit, and another process may have installed the model.
      wake(call.account)
      const failure = indexer.failure()
      if (failure) return statusOfFailure(failure)
      const state = workPolicy.allows('maintenance') ? 'indexing' : 'paused'
      // Only the library counts within a scope.
      const isCounted = searched.every((source) => source === conversations) || (await call.scope()).isWhole
      return isCounted ? { state, done: sum('total') - sum('left'), total: sum('total') } : { state }
    },
  })

  return {
    find,
    index: (account: Did, signal: AbortSignal): Promise<void> => indexer.run(account, signal, () => wake(account)),
    async forget(account: Did): Promise<void> {
      for (const source of await sources()) source.forget?.(account)
    },
    async reset(isRemoved: boolean): Promise<void> {
      indexer.reset()
      for (const { did } of isRemoved ? context.accounts() : []) for (const source of await sources()) await source.clear(did)
      library.vectorsChanged()
    },
  }
}
