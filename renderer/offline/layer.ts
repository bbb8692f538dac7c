/**
 * What a device holds, and how it and its node come together again. Loaded by devices alone.
 *
 * Invariant: reading goes back to the node only after what was written here has reached it, so that nobody's own words
 * vanish from the screen for a moment.
 */
import { decode } from '@ipld/dag-cbor'
import { z } from 'zod'
import { accounts } from '../../node-core/contract/api/account.ts'
import { conversations } from '../../node-core/contract/api/conversations.ts'
import { isVivimError } from '../../node-core/contract/errors.ts'
import type { ConversationId, Did } from '../../node-core/contract/ids.ts'
import type { Method } from '../../node-core/contract/method.ts'
import { fromBase64url } from '../base64url.ts'
import type { Client } from '../client.ts'
import { type PairedDevice, sign } from '../device/key.ts'
import { answersOf, isFirstPage, keptAsTheyCome } from './answers.ts'
import { append } from './append.ts'
import { attemptsOf } from './attempts.ts'
import { type Intent, isChange, type Shown, type Signer } from './chain.ts'
import { openDatabase } from './database.ts'
import { exchange, exchangeLock, heldChannel } from './exchange.ts'
import { patience, withFallback } from './fallback.ts'
import { budgetOf, countHeld, type Figures } from './figures.ts'
import { heldOf } from './held.ts'
import { patient } from './in-time.ts'
import { keepUp } from './keep.ts'
import { outboxOf, type Refused } from './outbox.ts'
import { writesOf } from './writes.ts'

export interface LayerDeps {
  readonly base: Client
  readonly device: PairedDevice
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
  readonly storage: StorageManager
  readonly locks: LockManager
  /** Asks the browser to send what waits even when the page is closed, where it can. */
  readonly sendLater: () => void
  /** Whether something was held here before. */
  readonly before: boolean
  /** Called whenever the figures changed; `content` where what is held did. */
  readonly told: (figures: Figures, content: boolean) => void
}
export interface Layer {
  readonly client: Client
  /** The device that signs. */
  readonly device: Did
  /** Tries at once whether the node answers. */
  retry(): void
  /** Gives a refused change another try. */
  again(refused: Refused): Promise<void>
  forget(refused: Refused): Promise<void>
  /** What was written here and is nowhere else. */
  unsent(): Promise<Shown[]>
  /** Asks the browser to keep what is held. */
  persist(): Promise<void>
  close(): void
}

/** One page brings what is to be held at a time. */
const keepLock = 'vivim-held-keep'

export async function openLayer(parts: LayerDeps): Promise<Layer> {
  const { base, device, now, random, storage, locks, sendLater, before, told } = parts
  const database = await openDatabase(random)
  const held = heldOf(database)
  const outbox = outboxOf(database, held)
  const signer: Signer = { ...device, sign: (bytes) => sign(device, 'event', bytes) }
  const closing = new AbortController()
  const channel = new BroadcastChannel(heldChannel)
  const call = patient(base.call)
  const read = new Map<ConversationId, number>()
  let away = false
  /** Whether the node has answered since it last did not. */
  let heard = false
  /** Whether notes that stand on their own may be others by now: nobody knows that of what happened before. */
  let notesOld = true

  const tell = async (content: boolean) => {
    if (closing.signal.aborted) return
    told({ ...(await countHeld(held, outbox, storage)), away, evicted: before && database.fresh }, content)
  }
  const tellAll = async (content: boolean) => {
    if (!closing.signal.aborted) channel.postMessage(content)
    await tell(content)
  }
  channel.onmessage = ({ data }: MessageEvent<boolean>) => {
    // Who sends what waits while no page does reads others' events too, and brings nothing.
    notesOld ||= data
    void tell(data)
  }
  const locked = <T>(name: string, signal: AbortSignal, work: () => Promise<T>): Promise<T> =>
    locks.request(name, { signal }, work)

  /** Gives and takes what changed. */
  const meet = async (signal: AbortSignal) => {
    let back = false
    const done = await locked(exchangeLock, signal, async () => {
      const exchanged = await exchange({ call, held, outbox, signer, now, random, signal })
      // Before anybody else has the lock: who writes behind this exchange knows by it whether to ask for another.
      back = away
      away = false
      return exchanged
    }).catch((error: unknown) => {
      // It may have read of some that changed, and does not say so any more.
      notesOld = true
      throw error
    })
    notesOld ||= done.notes
    if (back || done.sent + done.refused > 0) await tellAll(back)
  }
  /** Brings what is to be held. */
  const keep = async (signal: AbortSignal) => {
    const kept = new Set((await outbox.waiting()).map(({ shown }) => shown.conversation))
    const readNow = new Map(read)
    const notes = notesOld
    notesOld = false
    let changed = true
    try {
      changed = await locked(keepLock, signal, async () =>
        keepUp({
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
      // Also where it ended early: some of it may be here.
      if (changed) await tellAll(false)
    }
    for (const [id, at] of readNow) if (read.get(id) === at) read.delete(id)
    for (const [method, name] of keptAsTheyCome) await held.setGlobal(name, await call(method, {}, signal))
  }
  const attempt = async (asked: AbortSignal): Promise<boolean> => {
    const signal = AbortSignal.any([closing.signal, asked])
    try {
      // What is written here waits for an exchange to end: none begins with a node that may say nothing.
      if (!heard) await call(accounts['account.get'], {}, signal)
      heard = true
      await meet(signal)
      await keep(signal)
      return true
    } catch (error) {
      if (isVivimError(error, 'unavailable')) {
        leave()
        return false
      }
      if (signal.aborted) return false
      // The node answers, if only that it has no room: it is read from again, and what waits is tried later.
      const was = away
      away = false
      if (was) void tellAll(true)
      return false
    }
  }
  const attempts = attemptsOf(attempt)
  const leave = () => {
    heard = false
    // While it is away an attempt is always to come or under way: what fails meanwhile neither hastens nor ends one.
    if (away) return
    away = true
    attempts.soon()
    void tell(false)
  }

  const appendNext = (intents: readonly Intent[]) => {
    // An exchange to whose node the way was lost meanwhile is given up, and begun anew behind this.
    const waited = setTimeout(attempts.now, patience)
    return locked(exchangeLock, closing.signal, () => append({ outbox, signer, now, random }, intents)).finally(() =>
      clearTimeout(waited),
    )
  }
  const here = new Map(answersOf(held))
  if (mayWrite(device))
    for (const [method, write] of writesOf({ account: device.account, held, append: appendNext, now, random }))
      here.set(method, async (input) => {
        const answer = await write(input)
        // It waited for an exchange that brought the node back: nothing else would send it.
        if (!away) attempts.now()
        sendLater()
        // What is nowhere else must not go when the disk fills; most browsers decide without asking.
        void storage.persist().catch(() => false)
        await tellAll(true)
        return answer
      })
  const answered = (method: Method, input: unknown, answer: unknown) => {
    const name = keptAsTheyCome.get(method)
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
      ...{ base, held, here, answered },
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

/** Whether the device's grant lets it write; the node says so at the latest. */
function mayWrite({ grant }: PairedDevice): boolean {
  if (grant === undefined) return true
  return granted.safeParse(decode(fromBase64url(grant))).data?.capabilities.includes('write') ?? false
}
