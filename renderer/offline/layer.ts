/**
 * Coordinates the offline cache and sync. Loaded only by paired browsers.
 * Invariant: reads switch back to the node only after local writes reach it, so the user's changes never briefly disappear.
 */
import { decode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { accounts } from '../../node-core/contract/api/account.ts'
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId, Did } from '../../node-core/contract/ids.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { fromBase64url } from '../base64url.ts'
import type { Client } from '../client.ts'
import { type PairedDevice, sign } from '../device/key.ts'
import { append } from './append.ts'
import { createOfflineCache } from './cache.ts'
import { type ChangeSummary, type Intent, isChange, type Signer } from './chain.ts'
import { openDatabase } from './database.ts'
import { cacheChannel, exchange, exchangeLock } from './exchange.ts'
import { fallbackTimeoutMs, withFallback } from './fallback.ts'
import { createOutbox, type RejectedChange } from './outbox.ts'
import { cachedVerbatim, createReadHandlers, isFirstPage } from './reads.ts'
import { refreshCache } from './refresh.ts'
import { budgetOf, type CacheStats, readCacheStats } from './stats.ts'
import { createSyncScheduler } from './sync-scheduler.ts'
import { withRequestTimeout } from './timeout.ts'
import { createWriteHandlers } from './writes.ts'

export interface LayerDeps {
  readonly base: Client
  readonly device: PairedDevice
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
  readonly storage: StorageManager
  readonly locks: LockManager
  /** Requests a background sync, which can run after the page closes. */
  readonly sendLater: () => void
  /** Whether a cache existed before. */
  readonly before: boolean
  /** Called when statistics change. `content` is true if cached data changed too. */
  readonly onStats: (figures: CacheStats, content: boolean) => void
}
export interface Layer {
  readonly client: Client
  /** The device that signs. */
  readonly device: Did
  /** Tries to reach the node now. */
  retry(): void
  /** Gives a refused change another try. */
  again(refused: RejectedChange): Promise<void>
  forget(refused: RejectedChange): Promise<void>
  /** Changes that exist only in this browser. */
  unsent(): Promise<ChangeSummary[]>
  /** Requests persistent storage. */
  persist(): Promise<void>
  close(): void
}

/** Ensures that one tab refreshes the cache at a time. */
const refreshLock = 'vivim-held-keep'

export async function openLayer(parts: LayerDeps): Promise<Layer> {
  const { base, device, now, random, storage, locks, sendLater, before, onStats } = parts
  const database = await openDatabase(random)
  const held = createOfflineCache(database)
  const outbox = createOutbox(database, held)
  const signer: Signer = { ...device, sign: (bytes) => sign(device, 'event', bytes) }
  const closing = new AbortController()
  const channel = new BroadcastChannel(cacheChannel)
  const call = withRequestTimeout(base.call)
  const read = new Map<ConversationId, number>()
  let away = false
  /** Whether the node has responded since the last failure. */
  let reachable = false
  /** Whether standalone notes may be stale. Assumed at startup. */
  let notesOld = true

  const tell = async (content: boolean) => {
    if (closing.signal.aborted) return
    onStats({ ...(await readCacheStats(held, outbox, storage)), away, evicted: before && database.fresh }, content)
  }
  const tellAll = async (content: boolean) => {
    if (!closing.signal.aborted) channel.postMessage(content)
    await tell(content)
  }
  channel.onmessage = ({ data }: MessageEvent<boolean>) => {
    // Background sync consumes remote events without refreshing the cache.
    notesOld ||= data
    void tell(data)
  }
  const locked = <T>(name: string, signal: AbortSignal, work: () => Promise<T>): Promise<T> =>
    locks.request(name, { signal }, work)

  /** Syncs with the node. */
  const meet = async (signal: AbortSignal) => {
    let back = false
    const done = await locked(exchangeLock, signal, async () => {
      const exchanged = await exchange({ call, held, outbox, signer, now, random, signal })
      // Update inside the lock, so the next writer knows whether to request another sync.
      back = away
      away = false
      return exchanged
    }).catch((error: unknown) => {
      // The failed sync may have consumed note changes.
      notesOld = true
      throw error
    })
    notesOld ||= done.notes
    if (back || done.sent + done.refused > 0) await tellAll(back)
  }
  /** Refreshes the cache. */
  const keep = async (signal: AbortSignal) => {
    const kept = new Set((await outbox.waiting()).map(({ shown }) => shown.conversation))
    const readNow = new Map(read)
    const notes = notesOld
    notesOld = false
    let changed = true
    try {
      changed = await locked(refreshLock, signal, async () =>
        refreshCache({
          call,
          listen: base.listen,
          held,
          budget: await budgetOf(storage),
          kept,
          read: readNow,
          notes,
          signal,
        }),
      )
    } catch (error) {
      notesOld ||= notes
      throw error
    } finally {
      // Notify on failure too, since some entries may have been stored.
      if (changed) await tellAll(false)
    }
    for (const [id, at] of readNow) if (read.get(id) === at) read.delete(id)
    for (const [method, name] of cachedVerbatim) await held.setGlobal(name, await call(method, {}, signal))
  }
  const attempt = async (asked: AbortSignal): Promise<boolean> => {
    const signal = AbortSignal.any([closing.signal, asked])
    try {
      // A sync blocks local writes, so first check that the node responds.
      if (!reachable) await call(accounts['account.get'], {}, signal)
      reachable = true
      await meet(signal)
      await keep(signal)
      return true
    } catch (error) {
      if (isVivimError(error, 'unavailable')) {
        leave()
        return false
      }
      if (signal.aborted) return false
      // The node responded, though with an error such as a full disk. Resume reading from it and retry the outbox later.
      const was = away
      away = false
      if (was) void tellAll(true)
      return false
    }
  }
  const attempts = createSyncScheduler(attempt)
  const leave = () => {
    reachable = false
    // While offline, an attempt is always scheduled or running. Further failures do not affect it.
    if (away) return
    away = true
    attempts.soon()
    void tell(false)
  }

  const appendNext = (intents: readonly Intent[]) => {
    // If a stalled sync holds the lock, abort it and restart after this write.
    const waited = setTimeout(attempts.now, fallbackTimeoutMs)
    return locked(exchangeLock, closing.signal, () => append({ outbox, signer, now, random }, intents)).finally(() =>
      clearTimeout(waited),
    )
  }
  const here = new Map(createReadHandlers(held))
  if (mayWrite(device))
    for (const [method, write] of createWriteHandlers({ account: device.account, held, append: appendNext, now, random }))
      here.set(method, async (input) => {
        const answer = await write(input)
        // The node came back while this write waited for the lock, so trigger its sync.
        if (!away) attempts.now()
        sendLater()
        // Protect unsynced changes from eviction. Most browsers do not prompt for this.
        void storage.persist().catch(() => false)
        await tellAll(true)
        return answer
      })
  const answered = (method: Method, input: unknown, answer: unknown) => {
    const name = cachedVerbatim.get(method)
    if (name && isFirstPage(input)) void held.setGlobal(name, answer).catch(() => {})
    if (method !== conversations['conversations.get']) return
    const id = conversations['conversations.get'].input.safeParse(input).data?.conversation
    if (!id) return
    const fresh = !read.has(id)
    read.set(id, now())
    void held.use(id, now())
    if (fresh) attempts.whenQuiet()
  }
  await tell(false)
  attempts.soon()
  return {
    client: withFallback({
      base,
      held,
      here,
      answered,
      isAway: () => away,
      missed: leave,
      listening: () => away && attempts.now(),
      changed: attempts.whenQuiet,
    }),
    device: device.did,
    retry: attempts.now,
    async again({ id, intent }) {
      await appendNext([intent])
      await outbox.forget(id)
      await tellAll(false)
      attempts.now()
    },
    async forget({ id }) {
      await outbox.forget(id)
      await tellAll(false)
    },
    async unsent() {
      const [waiting, refused] = [await outbox.waiting(), await outbox.refused()]
      return [...waiting, ...refused].filter(isChange).map(({ shown }) => shown)
    },
    async persist() {
      await storage.persist()
      await tell(false)
    },
    close() {
      closing.abort()
      attempts.close()
      channel.close()
      database.close()
    },
  }
}

const granted = z.looseObject({ capabilities: z.array(z.string()) })

/** Whether the device's grant allows writes. The node has the final say. */
function mayWrite({ grant }: PairedDevice): boolean {
  if (grant === undefined) return true
  return granted.safeParse(decode(fromBase64url(grant))).data?.capabilities.includes('write') ?? false
}
