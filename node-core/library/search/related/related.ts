/** Finds the conversations on the same subject as a conversation or a text. The index and the vectors name candidates, and their texts decide. */

import { setImmediate } from 'node:timers/promises'
import { MAX_RELATED } from '../../../contract/api/social/related.ts'
import { roles } from '../../../contract/content.ts'
import type { ConversationId } from '../../../contract/ids.ts'
import { isOpen, type Visible } from '../../../contract/scope.ts'
import { documentRoles } from '../../../ports/documents.ts'
import type { MatchedDocument } from '../../../ports/search-results.ts'
import type { Clause } from '../../../text/search/query.ts'
import type { FindDeps } from '../find.ts'
import type { Hit } from '../matching/score.ts'
import { cosineOf } from '../meaning/closeness.ts'
import { isCopy, type Profile, profileOf, type Similarity, type Stems, similarityOf } from './similarity.ts'

export interface RelatedInput extends Pick<Visible, 'open'> {
  subject: { conversation: ConversationId } | { text: string }
  /** Texts to compare with the subject, instead of the library. */
  texts?: readonly string[]
  /** That of the vectors. Undefined without the search model. */
  revision?: string | undefined
}
export interface RelatedOutput {
  /** The subject's most telling words, with their weights. */
  words: { word: string; weight: number }[]
  conversations: (Similarity & { conversation: NonNullable<MatchedDocument['conversation']>; time: number | null })[]
  /** One for each of the input's `texts`. Undefined if it is not related. */
  texts: (Similarity | undefined)[]
}
/** `account` is the local id. Error: `not-found` for an unknown conversation. */
export type FindRelated = (account: number, input: RelatedInput, signal: AbortSignal) => Promise<RelatedOutput>

/** Tool output says what an agent read, not what the conversation is about. */
export const talk: ReadonlySet<number> = new Set([roles.indexOf('user'), roles.indexOf('assistant'), documentRoles.title])
const WORDS_ASKED = 12
/** Candidates by words alone, and by words and by meaning each if the subject has a vector. */
const CANDIDATES = { alone: 8, each: 4 }
/** A candidate with a lower cosine is seldom related, and is not read. */
const MIN_COSINE = { byMeaning: 0.83, byWords: 0.75 }
/** A long conversation is judged by its first and last messages, and a long text by its two ends. */
const MESSAGES_READ = 60
const CHARACTERS_READ = 60_000

export const endsOf = (text: string): string =>
  text.length <= CHARACTERS_READ ? text : `${text.slice(0, CHARACTERS_READ / 2)}\n${text.slice(-CHARACTERS_READ / 2)}`

export function createFindRelated({ indexOf, texts, vectors }: FindDeps): FindRelated {
  return async (account, { subject, open, texts: others, revision }, signal) => {
    const index = indexOf(account)
    const language = await index.language()
    // Texts on one subject share many words.
    const stems: Stems = new Map()
    const rarities = new Map<string, number>()
    async function rarityOf(words: readonly string[]): Promise<number[]> {
      const unknown = words.filter((word) => !rarities.has(word))
      const values = await index.rarities(unknown)
      for (const [at, word] of unknown.entries()) rarities.set(word, values[at] ?? 0)
      return words.map((word) => rarities.get(word) ?? 0)
    }
    async function profile(text: string): Promise<Profile> {
      await setImmediate(undefined, { signal })
      return await profileOf(endsOf(text), language, rarityOf, stems)
    }
    async function read(hits: readonly Hit[]) {
      const all = hits.filter(({ role }) => talk.has(role))
      const ends = all.length <= MESSAGES_READ ? all : [...all.slice(0, MESSAGES_READ / 2), ...all.slice(-MESSAGES_READ / 2)]
      const documents = (await texts.documents(account, ends)).flatMap((document) => document ?? [])
      return { last: documents.at(-1), profile: await profile(documents.map(({ text }) => text).join('\n')) }
    }

    const isSubject = ('conversation' in subject && (await texts.allowed(account, subject))) || (() => false)
    const own = 'text' in subject ? await profile(subject.text) : (await read(await index.documentsOf(isSubject))).profile
    const found: RelatedOutput = { words: [...own.words.values()], conversations: [], texts: [] }
    if (others) {
      for (const text of others) found.texts.push(similarityOf(own, await profile(text)))
      return found
    }

    const allowed = await texts.allowed(account, {})
    const required = found.words
      .slice(0, WORDS_ASKED)
      .map(({ word }): Clause => ({ kind: 'word', term: word, prefix: false, typos: 0 }))
    const conversation = (id: number): boolean => id > 0 && isOpen({ open }, id) && !isSubject(id) && (allowed?.(id) ?? true)
    const stored = revision ? await vectors.of(account, revision) : []
    const ownVector = stored.find((one) => isSubject(one.conversation))?.vector
    const cosines = new Map(
      ownVector &&
        stored.filter((one) => conversation(one.conversation)).map((one) => [one.conversation, cosineOf(ownVector, one.vector)]),
    )
    const limit = ownVector ? CANDIDATES.each : CANDIDATES.alone
    const byMeaning = [...cosines].filter(([, cosine]) => cosine >= MIN_COSINE.byMeaning).sort((a, b) => b[1] - a[1])
    const options = { limit, partial: limit, orNearest: true, roles: talk, conversation }
    const byWords = (await index.conversations({ required, excluded: [] }, options, signal)).hits.map((hit) => hit.conversation)
    const chosen: Profile[] = []
    const candidates = new Set([...byMeaning.slice(0, limit).map(([id]) => id), ...byWords])
    const hits = await index.documentsOf((id) => candidates.has(id))
    for (const candidate of candidates) {
      const cosine = cosines.get(candidate)
      if (cosine !== undefined && cosine < MIN_COSINE.byWords) continue
      const { last, profile: other } = await read(hits.filter((hit) => hit.conversation === candidate))
      const similarity = similarityOf(own, other, cosine)
      if (!similarity || !last?.conversation || chosen.some((earlier) => isCopy(earlier, other))) continue
      chosen.push(other)
      found.conversations.push({ ...similarity, conversation: last.conversation, time: last.time })
    }
    found.conversations.sort((a, b) => b.score - a.score).splice(MAX_RELATED)
    return found
  }
}
