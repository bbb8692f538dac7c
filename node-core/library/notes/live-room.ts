/**
 * An open note: the shared document and each client's unsaved edits. Edits are broadcast immediately and saved as one event
 * after a debounce. Edits from the user's other nodes are saved there and reach this log through sync.
 */

import * as Y from 'yjs'
import { VivimError } from '../../contract/errors.ts'
import { splitTextUpdate } from '../../text/split.ts'
import { textName } from '../../text/yjs-update.ts'
import { type AsyncQueue, createAsyncQueue } from '../../util/async-queue.ts'
import { createLock, type Lock } from '../../util/lock.ts'
import { encodeBase64Url, lengthDelta, type RoomMessage, updateMessages, withDependencies } from './live-updates.ts'

const MAX_QUEUED_MESSAGES = 2000

/** In milliseconds: the save debounce (`rest`), the maximum save delay (`work`) and the retry delay (`again`). */
export const saveDelays = { rest: 2000, work: 10_000, again: 10_000 } as const
/** Maximum length of an open note, in UTF-16 code units. The UI enforces a much lower limit. */
const MAX_NOTE_LENGTH = 200_000
/** Maximum cursors tracked per remote node. */
const MAX_REMOTE_CURSORS = 32

/** A participant: a local client, a downstream replica (`follower`) or an upstream node (`followed`). */
export type Side = 'here' | 'follower' | 'followed'
/**
 * Whether presence is forwarded between two sides. It travels to an upstream node and that node's replicas only, to prevent
 * loops. Edits go everywhere, because duplicates are not rebroadcast.
 */
const forwardsPresence = (to: Side, from: Side): boolean =>
  to === 'here' || from === 'here' || (to === 'follower' && from === 'follower')

/** A participant's cursor. */
export type NotePresence = Extract<RoomMessage, { event: 'seen' }>['data']
export interface RoomDeps {
  /** The stored document state. */
  state: Uint8Array
  /** Appends updates to the log as one event. */
  save(updates: readonly Uint8Array[]): Promise<unknown>
  /** Schedules `run` and returns a cancel function. */
  after(milliseconds: number, run: () => void): () => void
  onError(error: unknown): void
}
interface Writer {
  readonly side: Side
  readonly letters: AsyncQueue<RoomMessage>
  /** A local client's own cursor, or the cursors of a remote node's clients. */
  readonly seen: Map<string, NotePresence>
  /** Unsaved updates, in order. */
  pending: Uint8Array[]
  /** Number of changes received. `saved` counts those in the log. */
  receivedAt: number
  saved: number
  cancelTimer: (() => void)[]
  readonly saving: Lock
}

export function openRoom({ state, save, after, onError }: RoomDeps) {
  const writers = new Map<string, Writer>()
  let logged = state
  let leaving = 0
  let ended = false
  const tell = (letter: RoomMessage, but?: unknown): void => {
    for (const writer of writers.values()) if (writer !== but) writer.letters.put(letter)
  }
  const tellOf = (from: Writer, letter: RoomMessage): void => {
    for (const writer of writers.values())
      if (writer !== from && forwardsPresence(writer.side, from.side)) writer.letters.put(letter)
  }
  const stateOf = (): Uint8Array => (made ? Y.encodeStateAsUpdate(made) : logged)
  let made: Y.Doc | undefined
  /** Created on the first change. Until then, clients are sent the stored state. */
  const docOf = (): Y.Doc => {
    if (made) return made
    const doc = new Y.Doc({ gc: true })
    Y.applyUpdate(doc, logged)
    doc.on('update', (update: Uint8Array, origin: unknown) => {
      const writer = origin as Writer | null
      if (writer?.side === 'here') writer.pending.push(update)
      if (writers.size > (writer ? 1 : 0)) for (const letter of updateMessages(update)) tell(letter, writer)
    })
    made = doc
    return doc
  }
  const find = (peer: string): Writer => {
    const writer = writers.get(peer)
    if (!writer) throw new VivimError('conflict', 'This stream is closed. Reopen the note.')
    return writer
  }
  const see = (writer: Writer, seen: NotePresence): void => {
    if (writer.seen.size >= MAX_REMOTE_CURSORS && !writer.seen.has(seen.peer)) return
    writer.seen.set(seen.peer, seen)
    tellOf(writer, { event: 'seen', data: seen })
  }
  const calm = (writer: Writer): void => {
    for (const cancelTimer of writer.cancelTimer.splice(0)) cancelTimer()
  }

  /** Saves a writer's pending updates after any save in progress. On failure, keeps them and rejects. */
  function settle(writer: Writer): Promise<void> {
    calm(writer)
    return writer.saving(async () => {
      const { pending, receivedAt } = writer
      if (pending.length > 0) {
        writer.pending = []
        try {
          const written = pending.length === 1 ? (pending[0] as Uint8Array) : Y.mergeUpdates(pending)
          const whole = withDependencies(written, logged, docOf())
          await save(splitTextUpdate(whole))
          logged = Y.mergeUpdates([logged, whole])
        } catch (error) {
          writer.pending = [...pending, ...writer.pending]
          throw error
        }
      }
      if (receivedAt === writer.saved) return
      writer.saved = receivedAt
      writer.letters.put({ event: 'saved', data: { count: receivedAt } })
    })
  }
  function settleLater(writer: Writer): void {
    const later = () =>
      void settle(writer).catch((error: unknown) => {
        onError(error)
        writer.letters.put({ event: 'unsaved', data: { code: error instanceof VivimError ? error.code : 'internal' } })
        calm(writer)
        writer.cancelTimer = [after(saveDelays.again, later)]
      })
    const [rest, work] = writer.cancelTimer
    rest?.()
    writer.cancelTimer = [after(saveDelays.rest, later), work ?? after(saveDelays.work, later)]
  }

  return {
    /**
     * Adds a participant. Its queue starts with the full state, or the diff from `vector`. `name` is a local client's
     * display name.
     */
    join(peer: string, side: Side, name: string | null, vector?: Uint8Array) {
      // A client that falls further behind must rejoin.
      const letters = createAsyncQueue<RoomMessage>(MAX_QUEUED_MESSAGES, 'end')
      const writer: Writer = {
        side,
        letters,
        seen: new Map(side === 'here' ? [[peer, { peer, name, caret: null }]] : []),
        pending: [],
        receivedAt: 0,
        saved: 0,
        cancelTimer: [],
        saving: createLock(),
      }
      const whole = stateOf()
      for (const letter of updateMessages(vector ? Y.diffUpdate(whole, vector) : whole)) letters.put(letter)
      const others = [...writers.values()].flatMap((other) =>
        forwardsPresence(side, other.side) ? [...other.seen.values()] : [],
      )
      letters.put({ event: 'opened', data: { peer, vector: encodeBase64Url(Y.encodeStateVectorFromUpdate(whole)), others } })
      writers.set(peer, writer)
      return letters
    },
    /** Applies an update. Errors: `bad-request` if it is invalid, `conflict` if it depends on missing updates. */
    change(peer: string, update: Uint8Array): void {
      const writer = find(peer)
      const doc = docOf()
      if (doc.getText(textName).length + lengthDelta(update) > MAX_NOTE_LENGTH)
        throw new VivimError('bad-request', 'The note would be too long.')
      Y.applyUpdate(doc, update, writer)
      if (writer.side === 'here') {
        writer.receivedAt++
        settleLater(writer)
      }
      const { store } = doc
      if (store.pendingStructs || store.pendingDs) {
        store.pendingStructs = null
        store.pendingDs = null
        throw new VivimError('conflict', 'An earlier change is missing. Reopen the note.')
      }
    },
    /** Errors: `conflict`, errors from `save`. */
    settle: (peer: string): Promise<void> => settle(find(peer)),
    /** Saves every writer's pending updates. */
    async settleAll(): Promise<void> {
      for (const writer of writers.values()) await settle(writer)
    },
    point(peer: string, caret: NotePresence['caret']): void {
      const writer = find(peer)
      const self = writer.seen.get(peer)
      if (self) see(writer, { ...self, caret })
    },
    /** Records the cursor of a client on another node. */
    see: (peer: string, seen: NotePresence): void => see(find(peer), seen),
    /** Records that a client on another node has left. */
    lose(peer: string, gone: string): void {
      const writer = find(peer)
      if (writer.seen.delete(gone)) tellOf(writer, { event: 'left', data: { peer: gone } })
    },
    /** Merges the latest stored state into the room. */
    take(update: Uint8Array): void {
      // The document must start from the earlier state, or nobody would be told of the change.
      Y.applyUpdate(docOf(), update)
      logged = update
    },
    /** Removes a participant and saves its pending updates, retrying on failure. */
    async leave(peer: string): Promise<void> {
      const writer = writers.get(peer)
      if (!writer) return
      writers.delete(peer)
      for (const gone of writer.seen.keys()) tellOf(writer, { event: 'left', data: { peer: gone } })
      if (writer.side !== 'here') return
      leaving++
      for (;;) {
        const error: unknown = await settle(writer).then(
          () => undefined,
          (cause: unknown) => cause ?? 'failed',
        )
        if (error !== undefined) onError(error)
        if (error === undefined || ended) break
        await new Promise<void>((resolve) => after(saveDelays.again, resolve))
      }
      leaving--
    },
    /** Saves all pending updates at shutdown. Failures go to `onError`. */
    async close(): Promise<void> {
      ended = true
      const last = [...writers.values()]
      writers.clear()
      for (const writer of last) writer.letters.end()
      await Promise.all(last.map((writer) => settle(writer).catch(onError)))
    },
    /** Closes the room of a deleted note and discards pending updates. */
    end(): void {
      ended = true
      for (const writer of writers.values()) {
        calm(writer)
        writer.pending = []
        writer.letters.put({ event: 'deleted', data: {} })
        writer.letters.end()
      }
      writers.clear()
    },
    isEnded: (): boolean => ended,
    /** The document's state vector. */
    vector: (): Uint8Array => Y.encodeStateVectorFromUpdate(stateOf()),
    /** Whether a local client has the note open. */
    isOpenHere: (): boolean => [...writers.values()].some(({ side }) => side === 'here'),
    isEmpty: (): boolean => writers.size === 0 && leaving === 0,
  }
}
export type Room = ReturnType<typeof openRoom>
