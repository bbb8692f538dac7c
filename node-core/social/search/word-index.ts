/** The index of chat messages and people. They are short, so each row holds its text and its distinct words. */
import type { ContextWith } from '../../base/feature.ts'
import { createIndexer, type Indexed, type Indexer } from './indexer.ts'
import { createRows } from './rows.ts'
import type { SearchSource } from './source.ts'
import { termsOf } from './terms.ts'

/** Only this many characters of a document are searched. */
const MAX_TEXT = 500_000

interface Head {
  id: string
  time: number
  terms: string
}
export type IndexedWords = Indexed<SearchSource, Head>
export type WordIndex = Indexer<SearchSource, Head>

/** By group in memory: the distinct words of its documents, also of deleted ones. `terms` has the form of a document's. */
const vocabularies = new WeakMap<object, { words: Set<string>; terms: string }>()
export const vocabularyOf = (group: object): string => vocabularies.get(group)?.terms ?? ''

function addToVocabulary(group: object, { terms }: Head): void {
  const vocabulary = vocabularies.getOrInsertComputed(group, () => ({ words: new Set(['']), terms: ' ' }))
  for (const word of terms.split(' ')) {
    if (vocabulary.words.has(word)) continue
    vocabulary.words.add(word)
    vocabulary.terms += `${word} `
  }
}

export const createWordIndex = (
  context: ContextWith<'accounts' | 'onCommit' | 'scheduler' | 'storage'>,
  sources: readonly SearchSource[],
): WordIndex =>
  createIndexer<SearchSource, Head, { head: Head; body: string; length: number }>(context, {
    task: 'indexing messages',
    parts: sources.map((source) => ({ source, ...createRows<Head>(context, source.collection, 'record') })),
    charactersPerStep: 200_000,
    keyOf: ({ id }) => id,
    sizeOf: ({ terms }) => terms.length,
    onLoaded: addToVocabulary,
    async read(account, { source }, entry) {
      const document = source.document(account, entry)
      if (!document?.text) return undefined
      const body = document.text.slice(0, MAX_TEXT).toWellFormed()
      return { head: { id: document.id, time: document.time, terms: termsOf(body) }, body, length: body.length }
    },
    async write(account, part, drafts) {
      await context.writer.execute([...drafts].map(([value, cells]) => part.insertion(account, value, cells)))
      return [...drafts].flatMap(([{ key }, cells]) => (cells ? { ...cells.head, part, row: key } : []))
    },
  })
