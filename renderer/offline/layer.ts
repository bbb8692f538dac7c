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
import { everything } from '../../node-core/contract/subjects.ts'
import { fromBase64url } from '../base64url.ts'
import type { Client } from '../client.ts'
import { type PairedDevice, sign } from '../device/key.ts'
import { append } from './append.ts'
import { createOfflineCache } from './cache.ts'
import { type Intent, isChange, type Signer } from './chain.ts'
import { openDatabase } from './database.ts'
import { cacheChannel, exchange, exchangeLock } from './exchange.ts'
import { fallbackTimeoutMs, withFallback } from './fallback.ts'
import { eachInParallel } from './in-parallel.ts'
import { createOutbox, type RejectedChange } from './outbox.ts'
import { cachedVerbatim, createReadHandlers, isFirstPage } from './reads.ts'
import { refreshCache } from './refresh.ts'
import { createSocial } from './social/social.ts'
import { budgetOf, type CacheStats, readCacheStats, socialBudgetOf } from './stats.ts'
import { createSyncScheduler } from './sync-scheduler.ts'
import { withRequestTimeout } from './timeout.ts'
import { createWriteHandlers } from './writes.ts'

export interface LayerDeps {
  readonly base: Client
  readonly device: PairedDevice
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
  /** WebKitGTK has none. */
  readonly storage: StorageManager | undefined
  readonly locks: LockManager
  /** Requests a background sync, which can run after the page closes. */
  readonly sendLater: () => void
  /** Whether older conversations are kept too, and not only the newest, the starred and the opened. The default is true. */
  readonly keepsAll?: () => boolean
  readonly onOpenFailure?: (error: unknown) => void
  /** Whether a cache existed before. */
  readonly before: boolean
  /** Called when statistics change. `content` is true if cached data changed too. `figures` is missing until they can be read. */
  readonly onStats: (figures: CacheStats | undefined, content: boolean) => void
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
  /** Gives a refused message, reply or other action another try. */
  resend(action: string): Promise<void>
  discard(action: string): Promise<void>
  /** Changes that exist only in this browser. */
  unsent(): Promise<{ text: string }[]>
  /** Requests persistent storage. */
  persist(): Promise<void>
  close(): void
}

/** Ensures that one tab refreshes the cache at a time. */
const refreshLock = 'vivim-held-keep'
/** The time of the last contact is stored at most this often, in milliseconds. */
const contactPrecisionMs = 30_000
/** How soon the node counts as away at the start, if it was away the last time. */
const startPatienceMs = 1500

export async function openLayer(parts: LayerDeps): Promise<Layer> {
  const { base, device, now, random, storage, locks, sendLater, keepsAll = () => true, before, onStats } = parts
  const database = await openDatabase(random, parts.onOpenFailure)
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
  const capabilities = capabilitiesOf(device)
  let lastContact = (await held.global('contact')) as number | undefined
  /** Until the node has answered or failed to, screens get the copy. A new device has none. */
  let opening = lastContact !== undefined
  let hasShownCopy = false
  let hasCopied = false
  const takesCopyFirst = (): boolean => {
    hasShownCopy ||= opening
    return opening
  }
  /** Reads go to the node from now on. Returns whether screens must read again. */
  const readFromNode = (): boolean => {
    const isBack = away || hasShownCopy
    away = opening = hasShownCopy = false
    return isBack
  }
  const noteContact = () => {
    if (Math.abs(now() - (lastContact ?? 0)) < contactPrecisionMs) return
    lastContact = now()
    void held.setGlobal('contact', lastContact).catch(() => {})
  }
  const withChanges = async () => new Set((await outbox.waiting()).map(({ shown }) => shown.conversation))

  let figures: Awaited<ReturnType<typeof readCacheStats>> | undefined
  const tell = async (content: boolean): Promise<void> => {
    if (closing.signal.aborted) return
    figures = await social
      .stats()
      .then((stats) => readCacheStats(held, outbox, storage, stats))
      // The database may be closed for a moment. The screens must still learn of the change.
      .catch(() => figures)
    if (!closing.signal.aborted)
      onStats(
        figures && { ...figures, away, opening, hasCopied, lastContact, capabilities, evicted: before && database.fresh },
        content,
      )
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
      back = readFromNode()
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
    const status = await call(accounts['status.get'], {}, signal)
    const kept = await withChanges()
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
          total: keepsAll() ? status.account.conversations : undefined,
          signal,
        }),
      )
      changed ||= !hasCopied
      hasCopied = true
    } catch (error) {
      notesOld ||= notes
      throw error
    } finally {
      // Notify on failure too, since some entries may have been stored.
      if (changed) await tellAll(false)
    }
    for (const [id, at] of readNow) if (read.get(id) === at) read.delete(id)
    await eachInParallel(cachedVerbatim, async ([method, name]) => held.setGlobal(name, await call(method, {}, signal)))
  }
  /** Whether social changes may have gone unannounced since the copies were last checked. */
  let mayHaveMissed = true
  const syncSocial = async (signal: AbortSignal): Promise<boolean> => {
    const allSent = await social.send(signal)
    if (mayHaveMissed) social.refreshAll()
    mayHaveMissed = false
    return allSent
  }
  const attempt = async (asked: AbortSignal): Promise<boolean> => {
    const signal = AbortSignal.any([closing.signal, asked])
    try {
      // A sync blocks local writes, so first check that the node responds.
      if (!reachable) await call(accounts['account.get'], {}, signal)
      if (!reachable) await database.pieces.delete('g/away')
      mayHaveMissed ||= !reachable
      reachable = true
      noteContact()
      if (opening && (await outbox.waiting()).length === 0 && !away) await tell(readFromNode())
      await meet(signal).catch(async (error: unknown) => {
        // A library that cannot sync must not hold up messages or revocations.
        if (!signal.aborted && !isVivimError(error, 'unavailable')) await syncSocial(signal)
        throw error
      })
      const allSent = await syncSocial(signal)
      await keep(signal)
      return allSent
    } catch (error) {
      if (isVivimError(error, 'unavailable')) {
        leave()
        return false
      }
      if (signal.aborted) return false
      // The node responded, though with an error such as a full disk. Resume reading from it and retry the outbox later.
      if (readFromNode()) void tellAll(true)
      return false
    }
  }
  const attempts = createSyncScheduler(attempt)
  const leave = () => {
    reachable = false
    // While offline, an attempt is always scheduled or running. Further failures do not affect it.
    if (away) return
    away = true
    opening = false
    void held.setGlobal('away', true).catch(() => {})
    attempts.soon()
    void tell(false)
  }

  const queued = (): void => {
    // The node may have come back during the write.
    if (!away) attempts.now()
    sendLater()
    // Protect unsynced changes from eviction. Most browsers do not prompt for this.
    void storage?.persist().catch(() => false)
  }
  const social = createSocial({
    base,
    database,
    held,
    locks,
    capabilities,
    now,
    random,
    queued,
    closing: closing.signal,
    budget: () => socialBudgetOf(storage),
    isAway: () => away,
    takesCopyFirst,
    missed: leave,
    tell: tellAll,
    async shrinkLibrary() {
      const size = (await held.rows()).reduce((sum, row) => sum + row.size, 0)
      return (await held.makeRoom(size / 2, await withChanges())).length > 0
    },
  })

  const add: typeof outbox.add = (...event) => social.withRoom(() => outbox.add(...event))
  const appendNext = (intents: readonly Intent[]) => {
    // If a stalled sync holds the lock, abort it and restart after this write.
    const waited = setTimeout(attempts.now, fallbackTimeoutMs)
    return locked(exchangeLock, closing.signal, () =>
      append({ outbox: { ...outbox, add }, signer, now, random }, intents),
    ).finally(() => clearTimeout(waited))
  }
  const here = new Map(createReadHandlers(held, social.search))
  if (capabilities.includes('write'))
    for (const [method, write] of createWriteHandlers({ account: device.account, held, append: appendNext, now, random }))
      here.set(method, async (input) => {
        const answer = await write(input)
        queued()
        await tellAll(true)
        return answer
      })
  const answered = (method: Method, input: unknown, answer: unknown) => {
    noteContact()
    const name = cachedVerbatim.get(method)
    if (name && isFirstPage(input)) void held.setGlobal(name, answer).catch(() => {})
    if (method !== conversations['conversations.get']) return
    const id = conversations['conversations.get'].input.safeParse(input).data?.conversation
    if (!id) return
    const fresh = !read.has(id)
    read.set(id, now())
    void held.use(id, now()).catch(() => {})
    if (fresh) attempts.whenQuiet()
  }
  await social.start()
  // Requests to a sleeping computer hang, and a screen that has its copy sends none that could time out.
  const patienceMs = (await held.global('away')) ? startPatienceMs : fallbackTimeoutMs
  const patience = setTimeout(() => opening && !reachable && leave(), patienceMs)
  await tell(false)
  if (opening) attempts.now()
  else attempts.soon()
  return {
    client: social.wrap(
      withFallback({
        base,
        held,
        here,
        answered,
        isAway: () => away,
        takesCopyFirst,
        missed: leave,
        listening: () => (away ? attempts.now() : social.refreshAll()),
        changed({ types, subjects = everything }) {
          if (types.length > 0) attempts.whenQuiet()
          social.changed(subjects)
        },
      }),
    ),
    resend: social.resend,
    discard: social.discard,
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
      const written = (await social.stats()).unsent.filter(({ text }) => text !== '')
      return [...[...waiting, ...refused].filter(isChange).map(({ shown }) => shown), ...written]
    },
    async persist() {
      await storage?.persist()
      await tell(false)
    },
    close() {
      closing.abort()
      clearTimeout(patience)
      attempts.close()
      channel.close()
      database.close()
    },
  }
}

const granted = z.looseObject({ capabilities: z.array(z.string()) })

function capabilitiesOf({ grant }: PairedDevice): readonly string[] {
  if (grant === undefined) return ['read', 'write', 'share']
  return granted.safeParse(decode(fromBase64url(grant))).data?.capabilities ?? []
}
