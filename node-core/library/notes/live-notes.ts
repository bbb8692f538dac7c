/** Manages one room per open note, created for the first client and closed after the last leaves. */

import * as Y from 'yjs'
import type { liveNotes } from '../../contract/api/library/live-notes.ts'
import { VivimError } from '../../contract/errors.ts'
import { type Did, fromBase32, type NoteId } from '../../contract/ids.ts'
import type { Call, Handlers, Input } from '../../contract/method.ts'
import type { Change } from '../../log/append.ts'
import type { RandomBytes } from '../../ports/clock.ts'
import type { KeysOf } from '../../ports/sealer.ts'
import type { Reader } from '../../ports/storage.ts'
import type { AsyncQueue } from '../../util/async-queue.ts'
import type { AccountRef, ScopedCall } from '../conversations/index.ts'
import { noteName } from '../conversations/index.ts'
import { openRoom, type Room, type RoomDeps } from './live-room.ts'
import type { RoomMessage } from './live-updates.ts'
import { noteReads } from './reads.ts'

export interface LiveNoteDeps extends Pick<RoomDeps, 'after' | 'onError'> {
  reader: Reader
  keysOf: KeysOf
  accountOf(did: Did): AccountRef
  append(account: number, changes: readonly Change[]): Promise<unknown>
  random: RandomBytes
  /** The session's display name, if any. */
  nameOf(caller: Caller): string | null
}
type Caller = Pick<Call<(typeof liveNotes)['notes.follow']>, 'account' | 'session'>
export interface LiveNotes {
  readonly handlers: Handlers<typeof liveNotes>
  /** Error: `not-found` if the note is outside the scope. Ask before each message, in either direction. */
  requireOpen(call: ScopedCall, note: NoteId): Promise<void>
  /**
   * Joins a note's room. Replica nodes pass their state `vector`.
   * Errors: `not-found`; `unavailable` during a library rebuild.
   */
  join(
    caller: Caller,
    note: NoteId,
    vector?: Uint8Array,
  ): Promise<{ peer: string; room: Room; letters: AsyncQueue<RoomMessage>; leave(): void }>
  /** Reports notes that local clients open and close. Returns an unsubscribe function. */
  watch(account: number, watcher: Watcher): () => void
  /** Signals that an account's log has new events. */
  touched(account: number): void
  /** Saves pending edits. Edits that fail are reported to `onError` and kept. */
  settle(): Promise<void>
  /** Saves pending edits and closes all rooms. */
  close(): Promise<void>
}
export interface Watcher {
  /** May be called repeatedly for an open note. The watcher can join the room with the id `peer`. */
  opened(note: NoteId, room: Room, peer: string): void
  closed(note: NoteId): void
}
const emptyUpdate = Y.encodeStateAsUpdate(new Y.Doc())

interface OpenNote {
  readonly note: NoteId
  readonly account: number
  readonly name: Uint8Array
  readonly room: Room
  /** The row's ordinal, which changes on every write. Undefined if there is no row. */
  ordinal: number | undefined
  looking: Promise<void>
  /** Whether a reload is queued but has not started. */
  waits: boolean
}

export function createLiveNotes({ reader, keysOf, accountOf, append, random, nameOf, after, onError }: LiveNoteDeps): LiveNotes {
  const { read, find, ...notes } = noteReads({ reader, keysOf })
  const rooms = new Map<string, Promise<OpenNote>>()
  const leaving = new Set<Promise<void>>()
  const watchers = new Map<Watcher, number>()
  const newPeer = (): string => Buffer.from(random(16)).toString('base64url')
  const watching = (account: number): Watcher[] => [...watchers].flatMap(([one, of]) => (of === account ? [one] : []))
  const keyOf = (account: AccountRef, note: NoteId): string => `${account.id}/${note}`

  async function open(account: AccountRef, note: NoteId): Promise<OpenNote> {
    const name = noteName(keysOf(account.id), fromBase32(note))
    const stored = await find(account.id, name)
    const { id, target, edits } = stored
    const room = openRoom({
      state: stored.update,
      save: (updates) =>
        append(account.id, [
          {
            type: 'library.note-written',
            parts: updates.map((update) => ({ note: id, target, update, ...(edits && { edits }) })),
          },
        ]),
      after,
      onError,
    })
    return { note, account: account.id, name, room, ordinal: stored.ordinal, looking: Promise.resolve(), waits: false }
  }
  /** The room of a note that is open. Errors: `not-found`, `unavailable`, `conflict`. */
  const roomOf = async (account: AccountRef, note: NoteId): Promise<Room> => {
    const found = await rooms.get(keyOf(account, note))
    if (found) return found.room
    await find(account.id, noteName(keysOf(account.id), fromBase32(note)))
    throw new VivimError('conflict', 'The note is not open. Subscribe to it first.')
  }
  /** Joins a note's room, opening it if needed. Errors: `not-found`, `unavailable`. */
  async function enter(account: AccountRef, note: NoteId, join: (room: Room) => AsyncQueue<RoomMessage>) {
    const key = keyOf(account, note)
    for (;;) {
      const opening = rooms.getOrInsertComputed(key, () => open(account, note))
      try {
        const held = await opening
        // Pick up events appended while the room was opening.
        await look(held)
        if (held.room.isEnded()) throw new VivimError('not-found')
        // Retry if the last client left and closed the room in the meantime.
        if (rooms.get(key) === opening) return { held, letters: join(held.room) }
      } catch (error) {
        if (rooms.get(key) === opening) rooms.delete(key)
        throw error
      }
    }
  }
  async function leave(account: AccountRef, note: NoteId, { room }: OpenNote, peer: string): Promise<void> {
    const left = room.leave(peer)
    if (!room.isOpenHere()) for (const watcher of watching(account.id)) watcher.closed(note)
    await left
    const key = keyOf(account, note)
    const held = await rooms.get(key)?.catch(() => undefined)
    if (held?.room === room && room.isEmpty()) rooms.delete(key)
  }

  /** Reloads a note from storage. Calls made while a reload is queued share that reload. */
  function look(open: OpenNote): Promise<void> {
    if (open.waits) return open.looking
    open.waits = true
    open.looking = open.looking
      .catch(() => {})
      .then(async () => {
        open.waits = false
        const { note, isDeleted, isRemade } = await read(open.account, open.name)
        if (isDeleted) open.room.end()
        else if (!isRemade && note?.ordinal !== open.ordinal) {
          open.ordinal = note?.ordinal
          // If a revocation voided the stored note, the next save writes the room's full state.
          open.room.take(note?.update ?? emptyUpdate)
        }
      })
    return open.looking
  }

  const join: LiveNotes['join'] = async (caller, note, vector) => {
    const account = accountOf(caller.account)
    const peer = newPeer()
    const side = vector ? 'follower' : 'here'
    const { held, letters } = await enter(account, note, (room) => room.join(peer, side, nameOf(caller), vector))
    const { room } = held
    if (side === 'here') for (const watcher of watching(account.id)) watcher.opened(note, room, newPeer())
    return {
      peer,
      room,
      letters,
      leave() {
        const left = leave(account, note, held, peer)
        leaving.add(left)
        void left.finally(() => leaving.delete(left))
      },
    }
  }

  const requireOpen: LiveNotes['requireOpen'] = ({ account, scope }, note) => {
    const { id } = accountOf(account)
    return notes.requireOpen(id, noteName(keysOf(id), fromBase32(note)), scope)
  }

  return {
    join,
    requireOpen,
    watch(account, watcher) {
      watchers.set(watcher, account)
      for (const opening of rooms.values())
        void opening.then(
          (held) => {
            const isMeant = held.account === account && held.room.isOpenHere() && watchers.has(watcher)
            if (isMeant) watcher.opened(held.note, held.room, newPeer())
          },
          () => {},
        )
      return () => void watchers.delete(watcher)
    },
    handlers: {
      async *'notes.follow'({ note }, call) {
        await requireOpen(call, note)
        const { letters, leave: left } = await join(call, note)
        try {
          for await (const letter of letters.read(call.signal)) {
            await requireOpen(call, note)
            yield letter
          }
        } finally {
          left()
        }
      },
      async 'notes.change'(input, call) {
        await requireOpen(call, input.note)
        await applyChange(await roomOf(accountOf(call.account), input.note), input)
        return {}
      },
      async 'notes.point'({ note, peer, caret }, call) {
        await requireOpen(call, note)
        const room = await roomOf(accountOf(call.account), note)
        room.point(peer, caret)
        return {}
      },
    },
    touched(account) {
      for (const opening of rooms.values())
        void opening.then((held) => (held.account === account ? look(held) : undefined)).catch(onError)
    },
    async settle() {
      for (const opening of rooms.values()) await opening.then(({ room }) => room.settleAll()).catch(onError)
    },
    async close() {
      for (const opening of rooms.values()) await opening.then(({ room }) => room.close()).catch(onError)
      await Promise.all(leaving)
    },
  }
}

/** Applies a `notes.change` request to a room. */
export async function applyChange(
  room: Room,
  { peer, update, save }: Pick<Input<(typeof liveNotes)['notes.change']>, 'peer' | 'update' | 'save'>,
): Promise<void> {
  if (update !== undefined) room.change(peer, Buffer.from(update, 'base64url'))
  if (save === true) await room.settle(peer)
}
