/** Relays live note edits and cursors between this node and the nodes it replicates. */

import { z } from 'zod'
import { noteId } from '../../contract/api/fields.ts'
import { liveNotes, type noteMessage } from '../../contract/api/library/live-notes.ts'
import { backoff } from '../../contract/backoff.ts'
import type { NoteId } from '../../contract/ids.ts'
import type { ReplicationChannel, ReplicationHandler, ReplicationLink } from '../../ports/live.ts'
import type { LiveNotes } from './live-notes.ts'
import type { Room, RoomDeps } from './live-room.ts'
import type { RoomMessage } from './live-updates.ts'
import { encodeBase64Url, parseStateVector } from './live-updates.ts'

/** Exponential backoff, in milliseconds, for resubscribing after the other node rejects a subscription or message. */
export const retryDelays = { first: 250, most: 30_000 } as const

export const replicatedNotes = (notes: Pick<LiveNotes, 'watch'>, after: RoomDeps['after']): ReplicationChannel => ({
  type: 'note',
  open: (link) => openEndpoint(notes, after, link),
})

const roomMessageSchema = z.object({ note: noteId }).and(liveNotes['notes.follow'].output)
type Message = z.input<typeof noteMessage>
interface Subscription {
  readonly room: Room
  /** The other node's peer id in the room. */
  readonly peer: string
  /** Request id on this note's messages, echoed in rejections. Undefined while unsubscribed. */
  id: number | undefined
  failures: number
  cancelTimer(): void
}

function openEndpoint(notes: Pick<LiveNotes, 'watch'>, after: RoomDeps['after'], link: ReplicationLink): ReplicationHandler {
  const followed = new Map<NoteId, Subscription>()
  const say = (message: Message, id?: number): void => link.send(message, id)

  const follow = (note: NoteId, one: Subscription): void => {
    const { room, peer } = one
    if (room.isEnded()) return
    const vector = room.vector()
    room.join(peer, 'followed', null, vector)
    one.id = link.number()
    say({ do: 'follow', note, vector: encodeBase64Url(vector) }, one.id)
  }
  const part = (note: NoteId, one: Subscription): void => {
    one.cancelTimer()
    one.id = undefined
    void one.room.leave(one.peer)
    say({ do: 'leave', note })
  }
  const followAgain = (note: NoteId, one: Subscription): void => {
    part(note, one)
    one.cancelTimer = after(backoff(retryDelays, ++one.failures), () => follow(note, one))
  }
  /** Forwards a local room event to the other node. */
  const tell = (note: NoteId, { id }: Subscription, { event, data }: RoomMessage): void => {
    if (event === 'changed') say({ do: 'change', note, update: data.update }, id)
    else if (event === 'opened') for (const seen of data.others) say({ do: 'see', note, seen }, id)
    else if (event === 'seen') say({ do: 'see', note, seen: data }, id)
    else if (event === 'left') say({ do: 'lose', note, peer: data.peer }, id)
  }
  /** Applies the other node's event to the local room. */
  const onMessage = (note: NoteId, one: Subscription, { event, data }: RoomMessage): void => {
    const { room, peer } = one
    if (event === 'changed') room.change(peer, Buffer.from(data.update, 'base64url'))
    else if (event === 'seen') room.see(peer, data)
    else if (event === 'left') room.lose(peer, data.peer)
    else if (event === 'opened') {
      // Rejoin with the other node's state vector, to send it the updates it lacks.
      void room.leave(peer)
      const letters = room.join(peer, 'followed', null, parseStateVector(data.vector))
      letters.deliver(
        (letter) => tell(note, one, letter),
        () => {},
      )
      for (const seen of data.others) room.see(peer, seen)
    }
  }

  const stop = notes.watch(link.account, {
    opened(note, room, peer) {
      if (followed.has(note)) return
      const one: Subscription = { room, peer, id: undefined, failures: 0, cancelTimer() {} }
      followed.set(note, one)
      follow(note, one)
    },
    closed(note) {
      const one = followed.get(note)
      if (!one) return
      followed.delete(note)
      part(note, one)
    },
  })
  link.signal.addEventListener(
    'abort',
    () => {
      stop()
      for (const [note, one] of followed) part(note, one)
    },
    { once: true },
  )

  return {
    receive(payload) {
      const { success, data } = roomMessageSchema.safeParse(payload)
      const one = success ? followed.get(data.note) : undefined
      if (!success || one?.id === undefined || one.room.isEnded()) return
      try {
        onMessage(data.note, one, data)
      } catch {
        // The merged note is too long, or an earlier update is missing.
        followAgain(data.note, one)
      }
    },
    refused(id) {
      for (const [note, one] of followed) if (one.id === id) followAgain(note, one)
    },
  }
}
