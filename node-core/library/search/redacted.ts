/** Removes credentials from the texts that an assistant's search reads. */
import { hash } from 'node:crypto'
import { LRUCache } from 'lru-cache'
import type { MatchedDocument, RemoveCredentials } from '../../ports/search-results.ts'

const CACHE_CHARACTERS = 4_000_000
const ENTRY_CHARACTERS = 100

/** Loaded on first use, so that the search thread starts without it. */
let redaction: Promise<typeof import('../redaction/index.ts')> | undefined

/** The secrets without a label in a document. They are found by reading, so no index needs to know of them. */
export async function bareSecretsOf({ exchange }: MatchedDocument): Promise<string[]> {
  redaction ??= import('../redaction/index.ts')
  const { bareSecretsIn, dependsOnEarlier } = await redaction
  return exchange && dependsOnEarlier(exchange.message) ? bareSecretsIn([...(await exchange.earlier()), exchange.message]) : []
}

/** `removeCredentials` with a cache, which holds only the texts that changed. */
export function cachedRemoval(): RemoveCredentials {
  const changes = new LRUCache<string, (string | undefined)[]>({
    maxSize: CACHE_CHARACTERS,
    sizeCalculation: (texts) => texts.reduce((sum, text) => sum + (text?.length ?? 1), ENTRY_CHARACTERS),
  })
  return async (texts, bare = []) => {
    const key = hash('sha256', `${JSON.stringify(bare)}${texts.map(({ length }) => length)} ${texts.join('')}`, 'base64')
    redaction ??= import('../redaction/index.ts')
    const changed =
      changes.get(key) ??
      (await (await redaction).removeCredentials(texts, bare)).map((text, at) => (text === texts[at] ? undefined : text))
    changes.set(key, changed)
    return texts.map((text, at) => changed[at] ?? text)
  }
}
