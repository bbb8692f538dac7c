/** A note as a collaborative Yjs document. Local edits are sent immediately. */

import * as Y from 'yjs'
import { liveNotes, OFFLINE_PEER } from '../../../node-core/contract/api/library/live-notes.ts'
import { backoff } from '../../../node-core/contract/backoff.ts'
import { isVivimError } from '../../../node-core/contract/errors.ts'
import type { NoteId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import { splitTextUpdate } from '../../../node-core/text/split.ts'
import { textName } from '../../../node-core/text/yjs-update.ts'
import { fromBase64url, toBase64url } from '../../base64url.ts'
import type { Client } from '../../client.ts'
import { pause } from '../../waiting.ts'

type NoteStreamEvent = Output<(typeof liveNotes)['notes.follow']>
/** Another editor's presence. */
export type PeerPresence = Extract<NoteStreamEvent, { event: 'seen' }>['data']
/** A caret position in wire format. */
export type Caret = PeerPresence['caret']

export interface LiveState {
  /** `away`: offline, so edits are sent on reconnect. `gone`: the note was deleted. */
  readonly link: 'open' | 'away' | 'gone'
  readonly others: readonly PeerPresence[]
}
export interface LiveText {
  readonly text: Y.Text
  readonly state: LiveState
  subscribe(changed: () => void): () => void
  point(caret: Caret): void
  /** Resolves once all edits are on the node's disk or queued offline. Rejects otherwise. */
  save(): Promise<void>
  /** Sends or queues remaining edits and closes. If both fail, calls `waits` and keeps retrying while the page is open. */
  close(waits?: () => void): Promise<void>
}

const FROM_NODE = 'node'
const retryDelays = { first: 500, most: 15_000 }
/** Byte length of an empty Yjs update. */
const EMPTY = 2
/** Limits save retries caused by reconnects. */
const maxAttempts = 4

/**
 * Opens a note. `network` emits `offline` and `online`, like a window.
 * Errors: `not-found`; `unavailable` if offline and the note is not cached.
 */
export async function openLiveText(
  { call, listen }: Pick<Client, 'call' | 'listen'>,
  note: NoteId,
  network: EventTarget,
): Promise<LiveText> {
  const doc = new Y.Doc()
  const stopping = new AbortController()
  const listeners = new Set<() => void>()
  const others = new Map<string, PeerPresence>()
  let state: LiveState = { link: 'away', others: [] }
  let peer: string | undefined
  let stream = new AbortController()
  let caret: Caret = null
  let unsent: Uint8Array[] = []
  let sending: Promise<void> | undefined
  const text = doc.getText(textName)
  /** Whether there are undelivered edits, and the text last delivered to the node or outbox. */
  let written = false
  let given = ''
  const isOwed = (): boolean => written && text.toString() !== given
  /** Resolved when a stream opened or ended. */
  let turned = Promise.withResolvers<void>()
  const turn = (): void => {
    turned.resolve()
    turned = Promise.withResolvers()
  }
  /** Aborted to skip the wait before the next stream. */
  let waiting = new AbortController()

  const become = (link = state.link): void => {
    state = { link, others: [...others.values()] }
    for (const listener of listeners) listener()
  }
  const has = (words: string): void => {
    given = words
    if (unsent.length === 0) written = false
  }
  /** Sends edits one request at a time, batching those made in between. */
  const send = (): Promise<void> => {
    sending ??= (async () => {
      while (unsent.length > 0 && peer !== undefined) {
        const update = unsent.length === 1 ? (unsent[0] as Uint8Array) : Y.mergeUpdates(unsent)
        unsent = []
        const words = text.toString()
        await call(liveNotes['notes.change'], { note, peer, update: toBase64url(update) })
        has(words)
      }
    })().finally(() => {
      sending = undefined
    })
    return sending
  }
  /** On failure, reconnect. The node's state vector then reveals lost updates. */
  const sendOrReopen = (): void => void send().catch(() => stream.abort())
  doc.on('update', (update: Uint8Array, origin: unknown) => {
    if (origin === FROM_NODE) return
    unsent.push(update)
    written = true
    sendOrReopen()
  })

  const read = (letter: NoteStreamEvent): void => {
    switch (letter.event) {
      case 'changed':
        Y.applyUpdate(doc, fromBase64url(letter.data.update), FROM_NODE)
        return
      case 'opened': {
        // Opened from the offline cache. Edits are queued on save.
        if (letter.data.peer === OFFLINE_PEER) {
          if (isFresh) given = text.toString()
          isFresh = false
          return
        }
        peer = letter.data.peer
        others.clear()
        for (const other of letter.data.others) others.set(other.peer, other)
        const lacking = Y.encodeStateAsUpdate(doc, fromBase64url(letter.data.vector))
        unsent = lacking.length > EMPTY && !isFresh ? [lacking] : []
        if (isFresh) given = text.toString()
        isFresh = false
        sendOrReopen()
        turn()
        if (caret) point(caret)
        become('open')
        return
      }
      case 'seen':
        others.set(letter.data.peer, letter.data)
        become()
        return
      case 'left':
        others.delete(letter.data.peer)
        become()
        return
      case 'deleted':
        stopping.abort()
        become('gone')
        return
      case 'saved':
      case 'unsaved':
        return
    }
  }
  let isFresh = true
  const point = (next: Caret): void => {
    caret = next
    if (peer !== undefined) call(liveNotes['notes.point'], { note, peer, caret: next }).catch(() => {})
  }

  const opened = Promise.withResolvers<void>()
  const follow = async (): Promise<void> => {
    for (let failures = 1; !stopping.signal.aborted; failures++) {
      stream = new AbortController()
      const signal = AbortSignal.any([stream.signal, stopping.signal])
      try {
        for await (const letter of listen(liveNotes['notes.follow'], { note }, signal)) {
          read(letter)
          if (letter.event !== 'opened') continue
          if (peer !== undefined) failures = 1
          opened.resolve()
        }
      } catch (error) {
        opened.reject(error)
        if (isVivimError(error, 'not-found')) {
          stopping.abort()
          become('gone')
        }
      }
      peer = undefined
      others.clear()
      // Wake waiters even if there will be no next stream.
      turn()
      if (stopping.signal.aborted) return
      become('away')
      waiting = new AbortController()
      const skip = AbortSignal.any([waiting.signal, stopping.signal])
      await pause(backoff(retryDelays, failures), skip, { events: network, type: 'online' })
    }
  }
  // A dropped connection can take minutes to time out.
  network.addEventListener('offline', () => stream.abort(), { signal: stopping.signal })
  const following = follow()
  await opened.promise.catch((error: unknown) => {
    stopping.abort()
    throw error
  })

  // Prompt only for unsaved offline edits. Online edits are already being sent.
  const ask = (event: Event): void => {
    if (state.link === 'away' && isOwed()) event.preventDefault()
  }
  network.addEventListener('beforeunload', ask, { signal: stopping.signal })
  // Phones kill background tabs without `beforeunload`.
  const keep = (): void => {
    if (state.link === 'away' && isOwed()) void save().catch(() => {})
  }
  network.addEventListener('visibilitychange', keep, { signal: stopping.signal })

  /** Sends the whole document, because the offline layer does not know what the stream delivered. */
  const handOver = async (): Promise<void> => {
    const words = text.toString()
    for (const update of splitTextUpdate(Y.encodeStateAsUpdate(doc)))
      await call(liveNotes['notes.change'], { note, peer: OFFLINE_PEER, update: toBase64url(update), save: true })
    if (text.toString() === words) unsent = []
    has(words)
  }
  const saveBy = async (open: string | undefined): Promise<void> => {
    if (open !== undefined)
      try {
        await send()
        if (peer === open) return void (await call(liveNotes['notes.change'], { note, peer, save: true }))
      } catch (error) {
        if (!isVivimError(error, 'unavailable')) throw error
      }
    await handOver()
  }
  const save = async (): Promise<void> => {
    for (let tries = 1; ; tries++) {
      const open = peer
      try {
        return await saveBy(open)
      } catch (error) {
        // The node no longer knows this stream. Reconnect and retry.
        if (!isVivimError(error, 'conflict') || tries === maxAttempts || stopping.signal.aborted) throw error
        if (peer !== open) continue
        const next = turned.promise
        stream.abort()
        waiting.abort()
        await next
      }
    }
  }

  return {
    text,
    get state() {
      return state
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    point,
    save,
    async close(waits) {
      await send().catch(() => {})
      for (let reported = false; isOwed() && !stopping.signal.aborted; reported = true) {
        const next = turned.promise
        const failed = await save().then(
          () => undefined,
          (error: unknown) => error,
        )
        if (failed === undefined || isVivimError(failed, 'not-found', 'unauthenticated', 'session-expired', 'forbidden')) break
        if (!reported) waits?.()
        await next
      }
      stopping.abort()
      await following
    },
  }
}
