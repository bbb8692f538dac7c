/**
 * All that an assistant's tool reads of one conversation. It is looked up once, and each of its messages is decrypted once.
 * Invariant: a passage that the user edited is given as edited. What is stored about a conversation comes from its original text, so an
 * edited conversation uses none of it.
 */
import { LRUCache } from 'lru-cache'
import type { Message } from '../../contract/content.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { MessageId } from '../../contract/ids.ts'
import { type Library, type OpenPath, pathIn, TITLE_WITHIN, type VisibleConversation } from '../conversations/index.ts'
import { type Edits, editedLibrary, editsIn, titleAsEdited } from '../notes/index.ts'
import { type AssistantText, type ExcerptSource, excerptSourceOf } from '../redaction/index.ts'
import { isComplete, readFacts, type SessionFacts, type SessionTurns, summaryFrom } from './facts.ts'
import type { FactsCache } from './facts-cache.ts'
import { type StoredCredentials, storedCredentials } from './stored-credentials.ts'
import type { Summary } from './summary.ts'

/** It holds the messages that it has read, so do not keep it. */
export interface OpenSession {
  readonly shown: VisibleConversation
  /** Undefined if the user has edited nothing. */
  readonly edits: Edits | undefined
  title(): Promise<string>
  extra(): ReturnType<Library['extra']>
  facts(): Promise<SessionFacts>
  /** Undefined if they would have to be read first. */
  knownFacts(): Promise<SessionFacts | undefined>
  turns(): Promise<SessionTurns>
  summary(): Promise<Summary>
  /** The path through a message, or the active one. */
  path(through?: MessageId): Promise<OpenPath>
  /** The same path without the user's edits. It is only for finding credentials and the ids of units. */
  storedPath(through?: MessageId): Promise<OpenPath>
  /** Undefined if they would have to be found first. */
  knownCredentials(): Promise<StoredCredentials | undefined>
  /** For the assistant's filter: the known credentials, or else that path. */
  excerptSource(through?: MessageId): Promise<ExcerptSource | StoredCredentials>
  /** The stored texts of `keys`, or else those of `check`, which are then stored until the session changes. */
  checked(keys: readonly string[], check: () => Promise<AssistantText[]>): Promise<AssistantText[]>
}

/** `library` for one conversation at one version. */
function decodingOnce(library: Library): Library {
  const decoded = new Map<string, Message | undefined>()
  return {
    ...library,
    async messagesAt(tree, entries) {
      const missing = entries.filter(({ id }) => !decoded.has(id))
      const messages = await library.messagesAt(tree, missing)
      for (const [at, { id }] of missing.entries()) decoded.set(id, messages[at])
      return entries.map(({ id }) => decoded.get(id))
    },
  }
}

export function createSessionOpener(shared: Library, cache: FactsCache) {
  /** An agent searches several times in a row, and finds the same sessions. The size is in characters. */
  const sources = new LRUCache<string, ExcerptSource>({
    maxSize: 32_000_000,
    sizeCalculation: ({ texts, labels }) => texts.reduce((sum, { length }) => sum + 30 + length, 1 + 60 * labels.length),
    ttl: MINUTE,
    ttlAutopurge: true,
    updateAgeOnGet: true,
  })

  const editedFacts = new LRUCache<string, Awaited<ReturnType<typeof readFacts>>>({ max: 20, ttl: MINUTE, ttlAutopurge: true })

  async function open(shown: VisibleConversation): Promise<OpenSession> {
    const { account, row, head } = shown
    const edits = await editsIn(shared, shown)
    const stored = decodingOnce(shared)
    const library = edits ? editedLibrary(stored, shown, edits) : stored
    const storedPath: OpenSession['path'] = (through) => pathIn(stored, shown, through)
    async function path(through?: MessageId): Promise<OpenPath> {
      const opened = await pathIn(library, shown, through)
      return edits ? { ...opened, key: `${opened.key}/${edits.stamp}` } : opened
    }
    const factsKey = `${account.id}/${row.id}/${row.version}/${edits?.stamp}`
    async function readEdited(): ReturnType<typeof readFacts> {
      const read = editedFacts.get(factsKey) ?? (await readFacts(library, shown, undefined))
      editedFacts.set(factsKey, read)
      return read
    }
    const turns = async (): Promise<SessionTurns> =>
      edits ? (await readEdited()).turns : await cache.of(shown, 'turns', library)
    let checked: Map<string, AssistantText> | undefined
    let credentials: Promise<StoredCredentials | undefined> | undefined
    async function knownCredentials(): Promise<StoredCredentials | undefined> {
      if (!edits) credentials ??= storedCredentials(shared, shown)
      return await credentials
    }
    return {
      knownCredentials,
      shown,
      edits,
      path,
      storedPath,
      turns,
      async title() {
        if (!edits || !head.title) return head.title ?? ''
        const start = async (of: OpenSession['path']) => await (await of()).messages(0, TITLE_WITHIN)
        return titleAsEdited(head.title, await start(storedPath), await start(path))
      },
      extra: () => library.extra(shown),
      facts: async () => (edits ? (await readEdited()).facts : await cache.of(shown, 'facts', library)),
      knownFacts: async () => (edits ? editedFacts.get(factsKey)?.facts : (await cache.known(account.did, [row], 'facts'))[0]),
      summary: async () => summaryFrom(await turns(), head.registers.project?.[0]?.id),
      async excerptSource(through) {
        const known = await knownCredentials()
        if (known) return known
        const { key, messages } = await path(through)
        const kept = sources.get(key)
        if (kept) return kept
        // An edit may have removed the label of a password that recurs.
        const all = [...(edits ? await (await storedPath(through)).messages() : []), ...(await messages())]
        const source = excerptSourceOf(all)
        if (isComplete(all)) sources.set(key, source)
        return source
      },
      async checked(keys, check) {
        if (edits) return await check()
        checked ??= (await cache.known(account.did, [row], 'checked'))[0]
        const kept = keys.flatMap((key) => checked?.get(key) ?? [])
        if (kept.length === keys.length) return kept
        const made = await check()
        checked = new Map([...(checked ?? []), ...made.map((text, at) => [keys[at] ?? '', text] as const)])
        await cache.keep(shown, { checked })
        return made
      },
    }
  }
  function release(): void {
    sources.clear()
    editedFacts.clear()
  }
  return { open, release }
}
