/**
 * Keeps the cached conversations decrypted in memory while the user searches, so that each keystroke does not decrypt them again.
 * Invariant: each search first compares them with the cache's rows, so it finds nothing that was changed or deleted, also in another tab.
 */
import type { ConversationId } from '../../node-core/contract/ids.ts'
import type { Clause } from '../../node-core/text/search/query.ts'
import { Tokenizer } from '../../node-core/text/search/tokenize.ts'
import type { Head, Note, OfflineCache, Unit } from './cache.ts'

/** Beyond this many characters, only a conversation's terms are kept, and its text is decrypted when they match. */
const MAX_CHARACTERS = 16_000_000
const IDLE_MS = 5 * 60_000

export interface SearchedMessage extends Pick<Unit, 'message' | 'role' | 'time'> {
  /** Its units' texts, each on a new line. */
  readonly text: string
  readonly units: readonly { id: Unit['id']; start: number }[]
}
export interface Texts {
  readonly messages: readonly SearchedMessage[]
  readonly notes: readonly Note[]
}
export interface SearchedConversation {
  readonly head: Head
  /** Undefined if its title, messages and notes cannot have all of `clauses`. */
  textsWith(clauses: readonly Clause[]): Promise<Texts | undefined>
}

const tokenizer = new Tokenizer()
const decoder = new TextDecoder()

/** The different terms of the texts, each between line breaks. */
function termsOf(texts: readonly string[]): string {
  const terms = new Map<number, string>()
  for (const text of texts) {
    tokenizer.open(text)
    for (let count = tokenizer.fill(); count > 0; count = tokenizer.fill())
      for (let at = 0; at < count; at++) {
        const [from = 0, to = 0] = [tokenizer.from[at], tokenizer.to[at]]
        // The hash has only 32 bits. With the length and the first byte, two terms of one conversation almost never share a key.
        const key = ((tokenizer.hash[at] ?? 0) * 256 + (to - from)) * 256 + (tokenizer.bytes[from] ?? 0)
        if (!terms.has(key)) terms.set(key, decoder.decode(tokenizer.bytes.subarray(from, to)))
      }
  }
  return `\n${[...terms.values()].join('\n')}\n`
}

function mayHave(terms: string, clause: Clause): boolean {
  const has = (term: string, prefix = false): boolean => terms.includes(prefix ? `\n${term}` : `\n${term}\n`)
  return (
    (clause.kind === 'word' ? [clause] : clause.parts).every(({ term, prefix }) => has(term, prefix)) ||
    (clause.forms ?? []).some((form) => has(form)) ||
    (clause.or ?? []).some((other) => mayHave(terms, other))
  )
}

function messagesOf(units: readonly Unit[]): SearchedMessage[] {
  const messages: { -readonly [Key in keyof SearchedMessage]: SearchedMessage[Key] }[] = []
  for (const { id, message, role, time, text } of units) {
    const last = messages.at(-1)
    if (last?.message !== message) messages.push({ message, role, time, text, units: [{ id, start: 0 }] })
    else [last.units, last.text] = [[...last.units, { id, start: last.text.length + 1 }], `${last.text}\n${text}`]
  }
  return messages
}

type Kept = SearchedConversation & { readonly version: string | undefined; characters: number }

/** Returns a function that gives the cached conversations, unordered. */
export function createSearchedTexts(held: Pick<OfflineCache, 'rows' | 'part'>): () => Promise<SearchedConversation[]> {
  let kept = new Map<ConversationId, Kept>()
  let timer: ReturnType<typeof setTimeout> | undefined
  const room = (): number => [...kept.values()].reduce((left, { characters }) => left - characters, MAX_CHARACTERS)

  async function readTexts(id: ConversationId): Promise<Texts> {
    const [path, notes = []] = await Promise.all([held.part(id, 'path'), held.part(id, 'notes')])
    return { messages: messagesOf(path?.units ?? []), notes }
  }

  function conversationOf(head: Head, version: string | undefined): Kept {
    let terms: string | undefined
    let texts: Texts | undefined
    const conversation: Kept = {
      head,
      version,
      characters: 0,
      async textsWith(clauses) {
        let read = texts
        if (terms === undefined) {
          read = await readTexts(head.id)
          const all = [head.title ?? '', ...[...read.messages, ...read.notes].map(({ text }) => text)]
          terms = termsOf(all)
          const characters = all.reduce((sum, { length }) => sum + length, 0)
          if (characters <= room()) [texts, conversation.characters] = [read, characters]
        }
        const known = terms
        return clauses.every((clause) => mayHave(known, clause)) ? (read ?? (await readTexts(head.id))) : undefined
      },
    }
    return conversation
  }

  return async () => {
    clearTimeout(timer)
    timer = setTimeout(() => kept.clear(), IDLE_MS)
    const current = (await held.rows()).map(async ({ id, version }): Promise<[ConversationId, Kept][]> => {
      const known = kept.get(id)
      // A conversation that was changed on this device has no version until it is fetched again.
      if (known && version !== undefined && known.version === version) return [[id, known]]
      const head = await held.part(id, 'head')
      return head ? [[id, conversationOf(head, version)]] : []
    })
    kept = new Map((await Promise.all(current)).flat())
    return [...kept.values()]
  }
}
