/** Offline writes: queues signed events and updates the cache immediately. */
import type { z } from 'zod'
import { bulk } from '../../node-core/contract/api/library/bulk.ts'
import { conversations } from '../../node-core/contract/api/library/conversations.ts'
import { liveNotes } from '../../node-core/contract/api/library/live-notes.ts'
import { notes } from '../../node-core/contract/api/library/notes.ts'
import { snippets } from '../../node-core/contract/api/library/snippets.ts'
import type { EventTarget } from '../../node-core/contract/events.ts'
import {
  type ConversationId,
  type Did,
  fromBase32,
  type MessageId,
  messagePattern,
  type NoteId,
  splitMessageId,
  splitUnitId,
  toBase32,
  type UnitId,
  unitPattern,
} from '../../node-core/contract/ids.ts'
import { snippetPart } from '../../node-core/contract/library/snippet.ts'
import type { Method, Output } from '../../node-core/contract/method.ts'
import { initialNoteUpdates } from '../../node-core/text/initial-update.ts'
import { splitTextUpdate } from '../../node-core/text/split.ts'
import { fromBase64url, toBase64url } from '../base64url.ts'
import { type CachedConversation, type CacheKey, type Head, type Note, type OfflineCache, standaloneKey } from './cache.ts'
import { findNote } from './cached-note.ts'
import { encoded, type Intent } from './chain.ts'
import { applyNoteUpdate, mergeNoteUpdates } from './note-document.ts'
import { conversationOf, notCached, type OfflineHandler } from './reads.ts'
import { cachedSnippet, snippetId } from './snippet.ts'

export interface WriteDeps {
  readonly account: Did
  readonly held: OfflineCache
  /** Signs changes and queues them in the outbox. */
  readonly append: (intents: readonly Intent[]) => Promise<void>
  readonly now: () => number
  readonly random: (length: number) => Uint8Array<ArrayBuffer>
}
type TargetId = ConversationId | MessageId | UnitId

/** Builds the offline write handlers. Other methods, such as deletion, need the node. */
export function createWriteHandlers({ account, held, append, now, random }: WriteDeps): ReadonlyMap<Method, OfflineHandler> {
  const writes = new Map<Method, OfflineHandler>()
  const add = <M extends Method>(method: M, write: (input: z.output<M['input']>) => Promise<Output<M>>) =>
    writes.set(method, async (input) => await write(method.input.parse(input) as z.output<M['input']>))

  const headOf = async (id: ConversationId): Promise<Head> => {
    const head = await held.part(id, 'head')
    if (!head) throw notCached()
    return head
  }
  /** Builds an event target. The conversation must be cached. */
  const targetOf = async (id: TargetId): Promise<EventTarget> => {
    const { incarnation } = await headOf(conversationOf(id))
    return { ...partsOf(id), ...(incarnation > 0 ? { incarnation } : {}) }
  }

  // Idempotent, because the node may already have this note if only its response was lost.
  add(notes['notes.create'], async ({ id: given, target, text }) => {
    const holder = target ? conversationOf(target) : standaloneKey
    const on = target ? await targetOf(target) : null
    // Refuse a note that could not be displayed, since it would appear lost.
    if (!(await held.part(holder, 'notes'))) throw notCached()
    const id = given ?? (toBase32(random(16)) as NoteId)
    const note = fromBase32(id)
    const updates = initialNoteUpdates(id, text)
    await append([
      {
        type: 'library.note-written',
        parts: updates.map((update) => encoded({ note, target: on, update })),
        shown: { kind: 'note', conversation: target ? conversationOf(target) : '', text },
      },
    ])
    const written: Note = { id, target: target ?? null, text, revision: 'waits', created: now(), updated: now() }
    await cacheNote(held, holder, written, mergeNoteUpdates(updates))
    return written
  })

  // Receives an open editor's document. Idempotent.
  add(liveNotes['notes.change'], async ({ note, update, save }) => {
    // Individual keystrokes stay in the editor until it saves or closes.
    if (update === undefined || save !== true) throw notCached()
    const found = await findNote(held, note)
    const after = applyNoteUpdate(found.state, fromBase64url(update))
    if (!after) throw notCached()
    if (after.added) {
      const target = found.note.target && (await targetOf(found.note.target))
      const bytes = fromBase32(note)
      await append([
        {
          type: 'library.note-written',
          parts: splitTextUpdate(after.added).map((one) => encoded({ note: bytes, target, update: one })),
          shown: { kind: 'note', conversation: found.holder === standaloneKey ? '' : found.holder, text: after.text },
        },
      ])
      await cacheNote(held, found.holder, { ...found.note, text: after.text, updated: now() }, after.state)
    }
    return {}
  })

  add(snippets['library.capture'], async ({ key = toBase32(random(16)), ...written }) => {
    const name = snippetId(account, key)
    const conversation = toBase32(name) as ConversationId
    const known = await held.part(conversation, 'head')
    if (known) return known
    const time = now()
    const target = { conversation: name }
    await append([
      {
        type: 'library.conversations-imported',
        parts: [encoded(snippetPart(name, key, written, time))],
        shown: { kind: 'snippet', conversation, text: written.title ?? written.text },
      },
      ...written.tags.map(
        (tag): Intent => ({
          type: 'library.tagged',
          parts: [encoded({ target, tag, on: true })],
          shown: { kind: 'tag', conversation, text: tag },
        }),
      ),
    ])
    const whole = cachedSnippet(name, key, written, time)
    await held.put(whole, time)
    return whole.head
  })

  const tag = async (target: TargetId, name: string, on: boolean) => {
    const conversation = conversationOf(target)
    const value = { target: await targetOf(target), tag: name, on }
    const shown = { kind: on ? 'tag' : 'untag', conversation, text: name } as const
    await append([{ type: 'library.tagged', parts: [encoded(value)], shown }])
    const made = { target, tag: name, time: now() }
    const same = (one: string) => one.toLowerCase() === name.toLowerCase()
    await held.change(conversation, 'tags', (tags) => [
      ...(on ? [made] : []),
      ...tags.filter((one) => one.target !== target || !same(one.tag)),
    ])
    const left = (await held.part(conversation, 'tags')) ?? []
    await held.change(conversation, 'head', (head) => ({ ...head, tags: tagsShown(head, left, name) }))
    return made
  }
  add(notes['tags.add'], ({ target, tag: name }) => tag(target, name, true))
  add(notes['tags.remove'], async ({ target, tag: name }) => {
    await tag(target, name, false)
    return {}
  })

  async function edit({
    conversation,
    title,
    archived,
    starred,
  }: z.output<(typeof conversations)['conversations.edit']['input']>) {
    const head = await headOf(conversation)
    // Only the node knows the imported values, so reverting to them needs a connection.
    if (title === null || archived === null || starred === null) throw notCached()
    const fields = {
      ...(title !== undefined ? { title } : {}),
      ...(archived !== undefined ? { archived } : {}),
      ...(starred !== undefined ? { starred } : {}),
    }
    const value = { conversation: fromBase32(conversation), incarnation: head.incarnation, ...fields }
    const shown = { kind: 'edit', conversation, text: title ?? head.title ?? '' } as const
    await append([{ type: 'library.conversation-edited', parts: [encoded(value)], shown }])
    const after: Head = { ...head, ...fields }
    await held.change(conversation, 'head', () => after)
    return after
  }
  add(conversations['conversations.edit'], edit)

  add(bulk['conversations.tag'], async ({ conversations: ids, tag: name, on, preview }) => {
    const heads = await Promise.all([...new Set(ids)].map(headOf))
    const changed = heads
      .filter(({ tags }) => tags.some((one) => one.toLowerCase() === name.toLowerCase()) !== on)
      .map(({ id }) => id)
    for (const id of preview ? [] : changed) await tag(id, name, on)
    return { changed, missing: 0, widened: [] }
  })
  add(bulk['conversations.archive'], async ({ conversations: ids, archived }) => {
    const heads = await Promise.all([...new Set(ids)].map(headOf))
    const changed = heads.filter((head) => head.archived !== archived).map(({ id }) => id)
    for (const conversation of changed) await edit({ conversation, archived })
    return { changed, missing: 0 }
  })
  return writes
}

async function cacheNote(held: OfflineCache, holder: CacheKey, note: Note, state: Uint8Array): Promise<void> {
  await held.change(holder, 'documents', (all) => ({ ...all, [note.id]: toBase64url(state) }))
  await held.change(holder, 'notes', (all) => [note, ...all.filter(({ id }) => id !== note.id)])
}

/** A conversation's listed tags after `changed` was added to or removed from one of its targets. */
function tagsShown(head: Head, left: CachedConversation['tags'], changed: string): string[] {
  const same = (tag: string): boolean => tag.toLowerCase() === changed.toLowerCase()
  const others = head.tags.filter((tag) => !same(tag))
  return left.some(({ tag }) => same(tag)) ? [...others, changed] : others
}

function partsOf(id: TargetId): Omit<EventTarget, 'incarnation'> {
  const conversation = fromBase32(conversationOf(id))
  if (unitPattern.test(id)) {
    const { message, index } = splitUnitId(id as UnitId)
    return { conversation, message: splitMessageId(message).message, unit: index }
  }
  return messagePattern.test(id) ? { conversation, message: splitMessageId(id as MessageId).message } : { conversation }
}
