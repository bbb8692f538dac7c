/** All that an assistant's tool reads of one conversation. It is looked up once, and each of its messages is decrypted once. */
import { LRUCache } from 'lru-cache'
import type { Message } from '../../contract/content.ts'
import { MINUTE } from '../../contract/durations.ts'
import type { MessageId } from '../../contract/ids.ts'
import { type Library, type OpenPath, pathIn, type VisibleConversation } from '../conversations/index.ts'
import { type AssistantText, type ExcerptSource, excerptSourceOf } from '../redaction/index.ts'
import { isComplete, type SessionFacts, summaryFrom } from './facts.ts'
import type { FactsCache } from './facts-cache.ts'
import { type StoredCredentials, storedCredentials } from './stored-credentials.ts'
import type { Summary } from './summary.ts'

/** It holds the messages that it has read, so do not keep it. */
export interface OpenSession {
  readonly shown: VisibleConversation
  extra(): ReturnType<Library['extra']>
  facts(): Promise<SessionFacts>
  /** Undefined if they would have to be read first. */
  knownFacts(): Promise<SessionFacts | undefined>
  summary(): Promise<Summary>
  /** The path through a message, or the active one. */
  path(through?: MessageId): Promise<OpenPath>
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

  function open(shown: VisibleConversation): OpenSession {
    const { account, row, head } = shown
    const library = decodingOnce(shared)
    const path: OpenSession['path'] = (through) => pathIn(library, shown, through)
    let checked: Map<string, AssistantText> | undefined
    let credentials: Promise<StoredCredentials | undefined> | undefined
    function knownCredentials(): Promise<StoredCredentials | undefined> {
      credentials ??= storedCredentials(shared, shown)
      return credentials
    }
    return {
      knownCredentials,
      shown,
      path,
      extra: () => library.extra(shown),
      facts: () => cache.of(shown, 'facts', library),
      knownFacts: async () => (await cache.known(account.did, [row], 'facts'))[0],
      summary: async () => summaryFrom(await cache.of(shown, 'turns', library), head.registers.project?.[0]?.id),
      async excerptSource(through) {
        const known = await knownCredentials()
        if (known) return known
        const { key, messages } = await path(through)
        const kept = sources.get(key)
        if (kept) return kept
        const all = await messages()
        const source = excerptSourceOf(all)
        if (isComplete(all)) sources.set(key, source)
        return source
      },
      async checked(keys, check) {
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
  return { open, release: (): void => sources.clear() }
}
