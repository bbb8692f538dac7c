/** Makes the missing vectors in the background, and those of queries. Accounts take turns, and a query waits for one text at most. */
import { setTimeout } from 'node:timers/promises'
import { LRUCache } from 'lru-cache'
import type { ContextWith } from '../../../base/feature.ts'
import type { MeaningStatus } from '../../../contract/api/library/search.ts'
import { isVivimError, throwIfCancelled, VivimError } from '../../../contract/errors.ts'
import type { Did } from '../../../contract/ids.ts'
import type { LocalModel } from '../../../ports/local-model.ts'
import type { WorkPolicy } from '../../../ports/work-policy.ts'
import { foreground } from '../../../util/foreground.ts'
import { createLock, createLocks } from '../../../util/lock.ts'
import type { VectorSource } from './source.ts'

interface IndexerDeps {
  model: LocalModel<Int8Array>
  sources(): Promise<readonly VectorSource[]>
  workPolicy: Pick<WorkPolicy, 'allows' | 'when'>
  /** Whether the user is waiting for something that is no request of the app, such as an import. */
  isBusy(): boolean
  /** Called after a vector was stored. */
  onStored(): void
}
export interface VectorIndexer {
  /** Indexes until nothing is left, or until the work must pause. It then calls `resume` when it may continue. */
  run(account: Did, signal: AbortSignal, resume: () => void): Promise<void>
  /** Errors: those of the model. */
  embedQuery(account: Did, text: string, signal: AbortSignal): Promise<Int8Array>
  /** Why the last text of the background work failed, if it did. */
  failure(): VivimError | undefined
  /** Call it when the model's files have changed. */
  reset(): void
}

export const statusOfFailure = ({ code, detail, message }: VivimError): MeaningStatus => ({
  state: 'failed',
  error: { code, text: detail ?? message },
})

const PAUSE_MS = 100
/** Indexing advances after this many pauses, however busy the user is. */
const MAX_PAUSES = 50
const MAX_QUERIES_PER_ACCOUNT = 8

export function createVectorIndexer({ accounts }: ContextWith<'accounts'>, deps: IndexerDeps): VectorIndexer {
  const { model, sources, workPolicy, isBusy, onStored } = deps
  const inBackground = createLock()
  const inTurn = createLocks()
  const waiting = new Map<Did, number>()
  const paused = new Set<Did>()
  /** The library's and the posts' search ask for the same text. The key has the account, so that timing reveals nobody's query. */
  const recent = new LRUCache<string, Int8Array>({ max: 16, ttl: 10_000, ttlAutopurge: true })
  let failure: VivimError | undefined

  async function giveWay(signal: AbortSignal): Promise<void> {
    for (let pauses = 0; pauses < MAX_PAUSES && (foreground.isBusy() || isBusy() || waiting.size > 0); pauses++)
      await setTimeout(PAUSE_MS, undefined, { signal })
  }
  async function embed(text: string): Promise<Uint8Array> {
    try {
      const vector = new Uint8Array(text ? await model.run(text) : [])
      failure = undefined
      return vector
    } catch (error) {
      if (isVivimError(error, 'model-damaged', 'model-failed')) failure = error
      throw error
    }
  }

  return {
    async run(account, signal, resume) {
      async function mayContinue(): Promise<boolean> {
        if (signal.aborted || paused.has(account) || !accounts().some(({ did }) => did === account)) return false
        if (workPolicy.allows('maintenance')) return failure?.code !== 'model-damaged' && (await model.isInstalled())
        paused.add(account)
        void workPolicy.when('maintenance', signal).then(() => paused.delete(account) && resume())
        return false
      }
      for (let isDone = false; !isDone;) {
        isDone = true
        for (const source of await sources())
          for (const step of (await mayContinue()) ? await source.pending(account) : []) {
            const ran = await inBackground(async () => {
              await giveWay(signal)
              return (await mayContinue()) && (await step(embed).then(() => true))
            })
            if (!ran) return
            isDone = false
            onStored()
          }
      }
    },
    async embedQuery(account, text, signal) {
      const before = waiting.get(account) ?? 0
      if (before >= MAX_QUERIES_PER_ACCOUNT) throw new VivimError('too-many-requests')
      waiting.set(account, before + 1)
      try {
        return await inTurn(account, async () => {
          throwIfCancelled(signal)
          const key = `${account} ${text}`
          const vector = recent.get(key) ?? (await model.run(text))
          recent.set(key, vector)
          return vector
        })
      } finally {
        const left = (waiting.get(account) ?? 1) - 1
        if (left > 0) waiting.set(account, left)
        else waiting.delete(account)
      }
    },
    failure: () => failure,
    reset() {
      failure = undefined
      recent.clear()
    },
  }
}
