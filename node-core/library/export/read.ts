/** Reads conversations for export in small batches, skipping corrupt data. */

import { recordReader } from '../../base/records/index.ts'
import type { Conversation, Message } from '../../contract/content.ts'
import { ignoreErrors } from '../../contract/errors.ts'
import type { EventTarget } from '../../contract/events.ts'
import { splitMessageId, toBase32 } from '../../contract/ids.ts'
import type { ExportedPersonal } from '../../contract/library/export.ts'
import { isOpen } from '../../contract/scope.ts'
import { splitPartId, starred as starredPassages } from '../bookmarks/index.ts'
import type { AccountRef, ConversationTree, Library, TreeEntry } from '../conversations/index.ts'
import { keptNotesHolder, loadStamps, openNote, type ScopedAccount, taggingsIn, textIn } from '../conversations/index.ts'

type Target = Pick<EventTarget, 'message' | 'unit'>

/** Messages per batch. */
const STEP = 32

/** Loads a conversation's messages. Can be iterated repeatedly. */
export interface MessageReader {
  /** Yields messages in the order of `entries`, skipping unreadable ones. */
  each(entries: readonly TreeEntry[]): AsyncIterable<[entry: TreeEntry, message: Message]>
  /** Number of unreadable messages so far. */
  readonly lost: number
}

/** Stands for a long message whose file is damaged or has not synced. */
const isPlaceholder = (message: Message | undefined): boolean =>
  message?.parts.some((part) => part.type === 'unknown' && part.kind === 'awaited' && part.raw === null) ?? false

/** Short conversations are cached. Long ones are re-read for each output file. */
export function messageReader(library: Library, tree: ConversationTree): MessageReader {
  const kept = tree.entries.length <= STEP ? new Map<TreeEntry, Message>() : undefined
  const lost = new Set<string>()

  async function read(entries: readonly TreeEntry[]): Promise<(Message | undefined)[]> {
    const known = entries.map((entry) => kept?.get(entry))
    if (known.every((message) => message !== undefined)) return known
    const messages = (await readOrEach(library, tree, entries)).map((message) => (isPlaceholder(message) ? undefined : message))
    entries.forEach((entry, n) => {
      const message = messages[n]
      if (!message) lost.add(entry.id)
      else kept?.set(entry, message)
    })
    return messages
  }
  return {
    async *each(entries) {
      for (let at = 0; at < entries.length; at += STEP) {
        const some = entries.slice(at, at + STEP)
        const messages = await read(some)
        for (const [n, entry] of some.entries()) {
          const message = messages[n]
          if (message) yield [entry, message]
        }
      }
    },
    get lost() {
      return lost.size
    },
  }
}

/** Reads a batch, falling back to single reads so that a corrupt chunk loses only its own messages. */
async function readOrEach(
  library: Library,
  tree: ConversationTree,
  entries: readonly TreeEntry[],
): Promise<(Message | undefined)[]> {
  const together = await ignoreCorrupt(library.messages(tree, entries))
  // A short result means a chunk was erased. Single reads identify the affected messages.
  if (together?.length === entries.length) return together
  const alone: (Message | undefined)[] = []
  for (const entry of entries) alone.push((await ignoreCorrupt(library.messages(tree, [entry])))?.[0])
  return alone
}

/** Returns undefined for corrupt or missing data. Rethrows other errors. */
export const ignoreCorrupt = <T>(reading: Promise<T>): Promise<T | undefined> =>
  reading.catch(ignoreErrors('seal-broken', 'storage-corrupt', 'event-chunks', 'event-schema', 'blob-not-found'))

/** The imported fields of a {@link Conversation}, without its messages. */
export async function fieldsOf(
  library: Library,
  tree: ConversationTree,
  messages: MessageReader,
): Promise<Omit<Conversation, 'messages'>> {
  const { registers } = tree.head
  const { title, created, updated, model, project, archived, starred, tags, current, inferred } = registers
  const stamps = await loadStamps(library.reader, tree.account.id, tree.row.id)
  const asOf = Math.max(...Object.values(registers).map(([, n]) => stamps.get(n)?.updated ?? 0))
  const extra = await ignoreCorrupt(library.extra(tree))
  const shownAt = current && tree.entries.find((entry) => entry.id === current[0])
  let currentId: string | undefined
  if (shownAt) for await (const [, message] of messages.each([shownAt])) currentId = message.id
  return {
    source: tree.source,
    key: tree.head.key,
    ...(title && { title: title[0] }),
    ...(created && { created: created[0] }),
    ...(updated && { updated: updated[0] }),
    ...(updated && asOf > updated[0] && { asOf }),
    ...(model && { model: model[0] }),
    ...(project && { project: project[0] }),
    ...(archived && { archived: archived[0] }),
    ...(starred && { starred: starred[0] }),
    ...(tags && { tags: tags[0] }),
    ...(currentId !== undefined && { current: currentId }),
    ...(inferred && { inferred: inferred[0] }),
    // Safe cast: the value was parsed from JSON and stored unchanged.
    ...(extra && { extra: extra as NonNullable<Conversation['extra']> }),
  }
}

/** The user's edits, tags, notes and stars on a conversation, or undefined if there are none. */
export async function personalOf(
  library: Library,
  tree: ConversationTree,
  messages: MessageReader,
): Promise<ExportedPersonal | undefined> {
  const { account, row, head } = tree
  const { title, archived, starred } = head.edits
  const edits = {
    ...(title?.value != null && { title: title.value }),
    ...(archived?.value != null && { archived: archived.value }),
    ...(starred?.value != null && { starred: starred.value }),
  }
  const taggings = await taggingsIn(library, account, row.id)
  const written = await notesOf(library, account, row.id)
  const passages = await starsOf(library, tree)
  if (Object.keys(edits).length + taggings.length + written.length + passages.length === 0) return undefined

  const providerIds = await providerIdsOf(tree, messages, [
    ...[...taggings, ...written].map(({ target }) => target),
    ...passages.flatMap(({ parts }) => parts),
  ])
  /** Undefined if the target message no longer exists. */
  const place = (target: Target | null): { message?: string; unit?: number } | undefined => {
    if (!target?.message) return {}
    const message = providerIds.get(target.message.toHex())
    return message === undefined ? undefined : { message, ...(target.unit !== undefined && { unit: target.unit }) }
  }
  const tags = taggings.flatMap(({ target, tag }) => {
    const at = place(target)
    return at ? [{ ...at, tag }] : []
  })
  const notes = written.flatMap(({ target, note }) => {
    const at = place(target)
    return at ? [{ ...at, ...note }] : []
  })
  const stars = passages.flatMap(({ parts, time }) => {
    const [first, ...rest] = parts.flatMap((part) => {
      const at = place(part)
      return at?.message === undefined ? [] : [{ ...at, message: at.message }]
    })
    return first ? [{ ...first, rest, time }] : []
  })
  tags.sort((a, b) => order(`${a.message ?? ''}\0${a.unit ?? -1}\0${a.tag}`, `${b.message ?? ''}\0${b.unit ?? -1}\0${b.tag}`))
  return {
    conversation: { source: tree.source, key: head.key },
    ...(Object.keys(edits).length > 0 && { edits }),
    tags,
    notes,
    ...(stars.length > 0 && { stars }),
  }
}

/** A conversation's starred passages, the latest first. */
async function starsOf(
  { reader, keysOf }: Library,
  { account, id }: ConversationTree,
): Promise<{ parts: Target[]; time: number }[]> {
  const records = recordReader({ reader, account: account.id, keys: () => keysOf(account.id) })
  return (await records.all(starredPassages, id)).map(({ value: { target, rest, time } }) => ({
    time,
    parts: [target, ...rest]
      .map(splitPartId)
      .map(({ message, index }) => ({ message: splitMessageId(message).message, ...(index !== undefined && { unit: index }) })),
  }))
}

/** Notes not attached to a conversation. */
export async function standaloneNotes(library: Library, account: ScopedAccount): Promise<ExportedPersonal['notes']> {
  const visible = await account.scope()
  const holders = [0, ...(await keptNotesHolder(library, account.id))].filter((local) => isOpen(visible, local))
  return (await Promise.all(holders.map((local) => notesOf(library, account, local)))).flat().map(({ note }) => note)
}

interface NoteRow {
  name: Uint8Array
  created: number
  updated: number
  sealed: Uint8Array
}

/** A conversation's notes, oldest first. `local` 0 selects standalone notes. */
async function notesOf(
  library: Library,
  account: AccountRef,
  local: number,
): Promise<{ target: EventTarget | null; note: ExportedPersonal['notes'][number] }[]> {
  const rows = await library.reader.all<NoteRow>(
    'SELECT name, created, updated, sealed FROM note WHERE account = ? AND conversation = ? AND deleted = 0',
    [account.id, local],
  )
  const notes = rows.map(({ name, created, updated, sealed }) => {
    const { id, target, update, edits, fromDeleted } = openNote(account.id, library.keysOf(account.id), name, sealed)
    return {
      target,
      note: {
        id: toBase32(id),
        text: textIn(update),
        created,
        updated,
        ...(edits && { edits }),
        ...(fromDeleted && { fromDeleted }),
      },
    }
  })
  return notes.sort(({ note: a }, { note: b }) => a.created - b.created || order(a.id, b.id))
}

/** Maps the targeted messages' internal ids to provider ids. */
async function providerIdsOf(
  tree: ConversationTree,
  messages: MessageReader,
  targets: readonly (Target | null)[],
): Promise<Map<string, string>> {
  const wanted = new Set(targets.flatMap((target) => (target?.message ? [target.message.toHex()] : [])))
  const found = new Map<string, string>()
  const entries = tree.entries.filter(({ id }) => wanted.has(id))
  for await (const [entry, message] of messages.each(entries)) found.set(entry.id, message.id)
  return found
}

const order = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)
