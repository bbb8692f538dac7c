/** WebSocket channel for live note editing. One connection can have several notes open. */

import { noteMessage } from '../../contract/api/library/live-notes.ts'
import { VivimError } from '../../contract/errors.ts'
import type { NoteId } from '../../contract/ids.ts'
import { API_TOKEN_SESSION } from '../../contract/method.ts'
import type { ScopeOf } from '../../contract/scope.ts'
import type { ChannelHandler, LiveChannel, LiveLink } from '../../ports/live.ts'
import type { ScopedCall } from '../conversations/index.ts'
import { applyChange, type LiveNotes } from './live-notes.ts'
import type { Room } from './live-room.ts'
import type { RoomMessage } from './live-updates.ts'
import { parseStateVector } from './live-updates.ts'

/** Maximum open notes per connection. */
const MAX_OPEN_NOTES = 32

export const noteChannel = (notes: LiveNotes, scopeOf: ScopeOf): LiveChannel => ({
  type: 'note',
  capability: 'read',
  open(link) {
    const { account, session } = link.caller
    return openEndpoint(notes, link, session.startsWith(API_TOKEN_SESSION) ? { account, scope: scopeOf(account, {}) } : undefined)
  },
})

interface Subscription {
  peer: string
  room: Room
  stop(): void
}

/** `limited` is set for a token. */
function openEndpoint(notes: LiveNotes, link: LiveLink, limited: ScopedCall | undefined): ChannelHandler {
  const { caller, signal } = link
  const followed = new Map<NoteId, Subscription>()
  let sent = Promise.resolve()

  /** A token's messages keep their order while its scope is checked. It leaves a note that was closed. */
  function send(note: NoteId, payload: object, id?: number): void {
    if (limited)
      sent = sent
        .then(() => notes.requireOpen(limited, note))
        .then(() => link.send(payload, id))
        .catch(() => followed.get(note)?.stop())
    else link.send(payload, id)
  }

  async function follow(note: NoteId, vector: string | undefined): Promise<void> {
    if (followed.has(note)) throw new VivimError('conflict', 'The note is open on this connection already.')
    if (followed.size >= MAX_OPEN_NOTES) throw new VivimError('too-many-requests', 'Too many notes are open on this connection.')
    const { peer, room, letters, leave } = await notes.join(
      caller,
      note,
      vector === undefined ? undefined : parseStateVector(vector),
    )
    followed.set(note, { peer, room, stop: letters.end })
    letters.deliver(
      (letter) => send(note, withNoteId(note, letter)),
      () => {
        if (followed.get(note)?.peer === peer) followed.delete(note)
        signal.removeEventListener('abort', letters.end)
        leave()
      },
    )
    if (signal.aborted) letters.end()
    else signal.addEventListener('abort', letters.end, { once: true })
  }

  return {
    async receive(payload, id) {
      const parsed = noteMessage.safeParse(payload)
      if (!parsed.success) throw new VivimError('bad-request')
      const { data } = parsed
      const { note } = data
      if (limited) await notes.requireOpen(limited, note)
      if (data.do === 'follow') return follow(note, data.vector)
      const open = followed.get(note)
      if (!open) throw new VivimError('conflict', 'The note is not open. Subscribe to it first.')
      const { room, peer } = open
      if (data.do === 'leave') open.stop()
      else if (!caller.capabilities.includes('write')) throw new VivimError('forbidden')
      else if (data.do === 'point') room.point(peer, data.caret)
      else if (data.do === 'see') room.see(peer, data.seen)
      else if (data.do === 'lose') room.lose(peer, data.peer)
      else await applyChange(room, { ...data, peer })
      if (id !== undefined) send(note, {}, id)
    },
  }
}

/** All connections share one message object, so it is encoded only once. */
const known = new WeakMap<RoomMessage, object>()
function withNoteId(note: NoteId, letter: RoomMessage): object {
  return known.getOrInsertComputed(letter, () => ({ note, ...letter }))
}
