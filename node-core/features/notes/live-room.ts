/**
 * One note that is open: the document as all who have it open see it, and what each of them has written that is not in
 * the log yet. What one writes goes to the others at once, and into the log after a rest, as one event. Other nodes of the
 * person have it open as well: what they bring is in their logs, and comes into this one's from there.
 */
import * as Y from 'yjs'
import { VivimError } from '../../contract/errors.ts'
import { cutUpdate } from '../../text/split.ts'
import { textName } from '../../text/update.ts'
import { changed, lengthIn, textOf, withGround } from './live-updates.ts'
import { type Letter, letterBox } from './message-queue.ts'

/** A write is in the log after so many milliseconds in which its writer wrote nothing, and at the latest after so many. */
export const pace = { rest: 2000, work: 10_000, again: 10_000 } as const
/** UTF-16 code units that a note may grow to while it is open; a page stops its person far below. */
const LONGEST = 200_000
/** Of so many at another node it is shown where they are. */
const MOST_SEEN = 32

/** Who has a note open: somebody at this node, a node that follows this one, or one that this one follows. */
export type Side = 'here' | 'follower' | 'followed'
/**
 * Whether those of one side are told who of another is where: this goes up to a node that is followed and down to its
 * followers, and no further, so that it never comes round. What is written goes everywhere: it is new but once.
 */
const isTold = (to: Side, from: Side): boolean => to === 'here' || from === 'here' || (to === 'follower' && from === 'follower')

/** Where one is in the text. */
export type Seen = Extract<Letter, { event: 'seen' }>['data']
export interface RoomDeps {
  /** The document's state as the log has it. */
  state: Uint8Array
  /** Puts updates into the log as one event. */
  save(updates: readonly Uint8Array[]): Promise<unknown>
  /** Runs something later; answers how to call it off. */
  after(milliseconds: number, run: () => void): () => void
  onError(error: unknown): void
}
interface Writer {
  readonly side: Side
  readonly letters: ReturnType<typeof letterBox>
  /** Itself; of another node those at it. */
  readonly seen: Map<string, Seen>
  /** What is not in the log yet, in the order in which it was written. */
  pending: Uint8Array[]
  /** How many changes came, and how many are in the log. */
  came: number
  saved: number
  cancelTimer: (() => void)[]
  saving: Promise<void>
}

export function openRoom({ state, save, after, onError }: RoomDeps) {
  const writers = new Map<string, Writer>()
  let logged = state
  let leaving = 0
  let ended = false
  const tell = (letter: Letter, but?: unknown): void => {
    for (const writer of writers.values()) if (writer !== but) writer.letters.put(letter)
  }
  const tellOf = (from: Writer, letter: Letter): void => {
    for (const writer of writers.values()) if (writer !== from && isTold(writer.side, from.side)) writer.letters.put(letter)
  }
  const stateOf = (): Uint8Array => (made ? Y.encodeStateAsUpdate(made) : logged)
  let made: Y.Doc | undefined
  /** Made when something changes first: who only opens the note is sent what the log has. */
  const docOf = (): Y.Doc => {
    if (made) return made
    const doc = new Y.Doc({ gc: true })
    Y.applyUpdate(doc, logged)
    doc.on('update', (update: Uint8Array, origin: unknown) => {
      const writer = origin as Writer | null
      if (writer?.side === 'here') writer.pending.push(update)
      if (writers.size > (writer ? 1 : 0)) for (const letter of changed(update)) tell(letter, writer)
    })
    made = doc
    return doc
  }
  const find = (peer: string): Writer => {
    const writer = writers.get(peer)
    if (!writer) throw new VivimError('conflict', 'This stream is not open: follow the note again.')
    return writer
  }
  const see = (writer: Writer, seen: Seen): void => {
    if (writer.seen.size >= MOST_SEEN && !writer.seen.has(seen.peer)) return
    writer.seen.set(seen.peer, seen)
    tellOf(writer, { event: 'seen', data: seen })
  }
  const calm = (writer: Writer): void => {
    for (const cancelTimer of writer.cancelTimer.splice(0)) cancelTimer()
  }

  /** Puts what one has written into the log, behind what of it is on its way. Rejects where it could not be; it is kept then. */
  function settle(writer: Writer): Promise<void> {
    calm(writer)
    writer.saving = writer.saving
      .catch(() => {})
      .then(async () => {
        const { pending, came } = writer
        if (pending.length > 0) {
          writer.pending = []
          try {
            const written = pending.length === 1 ? (pending[0] as Uint8Array) : Y.mergeUpdates(pending)
            const whole = withGround(written, logged, docOf())
            await save(cutUpdate(whole))
            logged = Y.mergeUpdates([logged, whole])
          } catch (error) {
            writer.pending = [...pending, ...writer.pending]
            throw error
          }
        }
        if (came === writer.saved) return
        writer.saved = came
        writer.letters.put({ event: 'saved', data: { count: came } })
      })
    return writer.saving
  }
  function settleLater(writer: Writer): void {
    const later = () =>
      void settle(writer).catch((error: unknown) => {
        onError(error)
        writer.letters.put({ event: 'unsaved', data: { code: error instanceof VivimError ? error.code : 'internal' } })
        calm(writer)
        writer.cancelTimer = [after(pace.again, later)]
      })
    const [rest, work] = writer.cancelTimer
    rest?.()
    writer.cancelTimer = [after(pace.rest, later), work ?? after(pace.work, later)]
  }

  return {
    /**
     * Opens the note for one more; its letters begin with the state, or what of it is not in `vector`. `name`: what somebody
     * at this node is called.
     */
    join(peer: string, side: Side, name: string | null, vector?: Uint8Array) {
      const letters = letterBox()
      const writer: Writer = {
        side,
        letters,
        seen: new Map(side === 'here' ? [[peer, { peer, name, caret: null }]] : []),
        pending: [],
        came: 0,
        saved: 0,
        cancelTimer: [],
        saving: Promise.resolve(),
      }
      const whole = stateOf()
      for (const letter of changed(vector ? Y.diffUpdate(whole, vector) : whole)) letters.put(letter)
      const others = [...writers.values()].flatMap((other) => (isTold(side, other.side) ? [...other.seen.values()] : []))
      letters.put({ event: 'opened', data: { peer, vector: textOf(Y.encodeStateVectorFromUpdate(whole)), others } })
      writers.set(peer, writer)
      return letters
    },
    /** Applies a change. Errors: `bad-request` for what is no update of a text, `conflict` where something before it is missing. */
    change(peer: string, update: Uint8Array): void {
      const writer = find(peer)
      const doc = docOf()
      if (doc.getText(textName).length + lengthIn(update) > LONGEST)
        throw new VivimError('bad-request', 'The note would be too long.')
      Y.applyUpdate(doc, update, writer)
      if (writer.side === 'here') {
        writer.came++
        settleLater(writer)
      }
      const { store } = doc
      if (store.pendingStructs || store.pendingDs) {
        store.pendingStructs = null
        store.pendingDs = null
        throw new VivimError('conflict', 'Something before this change is missing: follow the note again.')
      }
    },
    /** Errors: `conflict`, and what saving answers. */
    settle: (peer: string): Promise<void> => settle(find(peer)),
    /** Puts what each has written so far into the log. */
    async settleAll(): Promise<void> {
      for (const writer of writers.values()) await settle(writer)
    },
    point(peer: string, caret: Seen['caret']): void {
      const writer = find(peer)
      const self = writer.seen.get(peer)
      if (self) see(writer, { ...self, caret })
    },
    /** Another node says where somebody at it is. */
    see: (peer: string, seen: Seen): void => see(find(peer), seen),
    /** Another node says that somebody at it has left the note. */
    lose(peer: string, gone: string): void {
      const writer = find(peer)
      if (writer.seen.delete(gone)) tellOf(writer, { event: 'left', data: { peer: gone } })
    },
    /** Takes in what came into the log from elsewhere. */
    take(update: Uint8Array): void {
      logged = update
      Y.applyUpdate(docOf(), update)
    },
    /** One is gone: what it wrote goes into the log now, or as soon as the log takes it. */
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
        await new Promise<void>((resolve) => after(pace.again, resolve))
      }
      leaving--
    },
    /** The node stops: all that was written goes into the log, or is told to `onError`. */
    async close(): Promise<void> {
      ended = true
      const last = [...writers.values()]
      writers.clear()
      for (const writer of last) writer.letters.end()
      await Promise.all(last.map((writer) => settle(writer).catch(onError)))
    },
    /** The note is gone: nothing of it is written any more. */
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
    /** Says what of the document is held here. */
    vector: (): Uint8Array => Y.encodeStateVectorFromUpdate(stateOf()),
    /** Whether somebody at this node has it open. */
    isOpenHere: (): boolean => [...writers.values()].some(({ side }) => side === 'here'),
    isEmpty: (): boolean => writers.size === 0 && leaving === 0,
  }
}
export type Room = ReturnType<typeof openRoom>
