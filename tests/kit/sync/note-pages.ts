/** Simulated pages with an open note, without a browser. Each holds the document and sends its edits. */

import * as Y from 'yjs'
import type { NoteId } from '../../../node-core/contract/ids.ts'
import { capabilities } from '../../../node-core/contract/method.ts'
import { everything } from '../../../node-core/contract/owner-scope.ts'
import type { LiveNotes } from '../../../node-core/library/notes/live-notes.ts'
import type { RoomMessage } from '../../../node-core/library/notes/live-updates.ts'
import type { TestStore } from '../store/store.ts'

const bytes = (text: string): Uint8Array => Buffer.from(text, 'base64url')
const text64 = (update: Uint8Array): string => Buffer.from(update).toString('base64url')

/** A user's call for the store's account. */
export const callOf = (store: TestStore, signal: AbortSignal) => ({
  caller: 'session' as const,
  capabilities: [...capabilities],
  account: store.account.did,
  scope: everything,
  signal,
})
/** Lets pending work finish. Every step of it is a promise in this process. */
export const settled = async (): Promise<void> => {
  for (let n = 0; n < 50; n++) await new Promise((resolve) => setImmediate(resolve))
}

/** Opens a note as a page does. `client`: its number in the document. */
export async function notePage(store: TestStore, live: LiveNotes, note: NoteId, client: number) {
  const doc = new Y.Doc()
  doc.clientID = client
  const shared = doc.getText('note')
  const received: RoomMessage[] = []
  let gone = new AbortController()
  let peer = ''
  let reading: Promise<void> = Promise.resolve()
  const outgoing: Uint8Array[] = []
  const send = async (): Promise<void> => {
    for (let update = outgoing.shift(); update; update = outgoing.shift())
      if (peer)
        await live.handlers['notes.change']({ note, peer, update: text64(update) }, callOf(store, gone.signal)).catch(() => {})
  }
  doc.on('update', (update: Uint8Array, origin: unknown) => {
    if (origin === 'heard') return
    outgoing.push(update)
    void send()
  })
  const self = {
    doc,
    shared,
    received,
    get peer() {
      return peer
    },
    async connect(): Promise<void> {
      gone = new AbortController()
      const { signal } = gone
      const ready = Promise.withResolvers<void>()
      const letters = await live.handlers['notes.follow']({ note }, callOf(store, signal))
      reading = (async () => {
        for await (const letter of letters) {
          received.push(letter)
          if (letter.event === 'changed') Y.applyUpdate(doc, bytes(letter.data.update), 'heard')
          if (letter.event !== 'opened') continue
          peer = letter.data.peer
          outgoing.push(Y.encodeStateAsUpdate(doc, bytes(letter.data.vector)))
          await send()
          ready.resolve()
        }
      })()
      await Promise.race([ready.promise, reading])
    },
    async disconnect(): Promise<void> {
      peer = ''
      outgoing.length = 0
      gone.abort()
      await reading
    },
    save: (update?: Uint8Array) =>
      live.handlers['notes.change'](
        { note, peer, save: true, ...(update ? { update: text64(update) } : {}) },
        callOf(store, gone.signal),
      ),
  }
  await self.connect()
  return self
}
