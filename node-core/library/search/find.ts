/** Answers `search.find` for the library. */

import { setImmediate } from 'node:timers/promises'
import type { search } from '../../contract/api/library/search.ts'
import { roles } from '../../contract/content.ts'
import type { ConversationId } from '../../contract/ids.ts'
import { withoutCutWord } from '../../contract/library/title.ts'
import type { Input, Output } from '../../contract/method.ts'
import type { Visible } from '../../contract/scope.ts'
import { documentRoles } from '../../ports/documents.ts'
import type { KnownCredentials, MatchedDocument, MatchSource, RemoveCredentials } from '../../ports/search-results.ts'
import { valuesOf, withoutPositions } from '../../text/found-credentials.ts'
import { parseQuery, type Query } from '../../text/search/query.ts'
import { type Snippet, snippet } from '../../text/search/snippet.ts'
import { cursorOf, invalidCursor, parseCursor } from './cursor.ts'
import { type Asked, hasMostWords, type List, type Listed, listConversations, listMessages } from './lists.ts'
import type { Hit, SearchIndex, SearchOptions } from './matching/search.ts'
import type { ReadTexts } from './matching/secrets.ts'
import { closeTo, MAX_CLOSE, type Vector } from './meaning/closeness.ts'
import type { Hit as FusedHit } from './meaning/source.ts'
import type { StoredVectors } from './meaning/stored.ts'
import { bareSecretsOf, cachedRemoval } from './redacted.ts'
import { withoutRepeats } from './repeats.ts'
import { conversationFilter, tagHits, withDerivedTitles } from './tags.ts'
import { languageOf } from './text/languages.ts'
import { questionOf, withSequence } from './text/question.ts'
import { REMOVED } from './text/visible.ts'

export interface FindDeps {
  indexOf(account: number): SearchIndex
  texts: MatchSource
  vectors: StoredVectors
}

export type FindInput = Input<(typeof search)['search.find']> &
  Pick<Visible, 'open'> & {
    /** Finds the conversations that are close to this vector, instead of those with the words. */
    close?: { query: Vector; revision: string }
  }
export type FindOutput = Output<(typeof search)['search.find']>
/** `account` is the local id. */
export type Find = (account: number, input: FindInput, signal: AbortSignal) => Promise<FindOutput>

/** Characters of a message scanned for a snippet. */
const SNIPPET_FROM = 200_000
/** Hits to load together. Other searches run between batches. */
const HITS_PER_BATCH = 25
/** Passages shown beside a conversation's best one, with its title. */
const MAX_ALSO = 3

async function redactedText(document: MatchedDocument, remove: RemoveCredentials, known?: KnownCredentials): Promise<string> {
  const parts = document.whole?.()
  const whole = parts?.texts ?? [document.text]
  const redacted = known?.positions
    ? withoutPositions(whole, known.positions)
    : await remove(whole, [...(await bareSecretsOf(document)), ...valuesOf(known?.secrets ?? [])])
  return parts ? parts.textFrom(redacted) : (redacted[0] ?? '')
}

export function createFind({ indexOf, texts, vectors }: FindDeps): Find {
  const remove = cachedRemoval()
  async function withoutCredentials(document: MatchedDocument, known?: KnownCredentials): Promise<MatchedDocument> {
    const { conversation } = document
    const [title = null] = conversation?.title ? await remove([conversation.title], valuesOf(known?.secrets ?? [])) : []
    return {
      ...document,
      conversation: conversation && { ...conversation, title },
      text: await redactedText(document, remove, known),
    }
  }

  /** Each hit is checked by itself. Otherwise what is removed from one would depend on which others the query reached. */
  const readerFor =
    (account: number, signal: AbortSignal): ReadTexts =>
    async (hits, context = []) => {
      await setImmediate(undefined, { signal })
      const stored = (await texts.credentials?.(account, hits)) ?? []
      // Without a context, the caller only asks whether anything was removed.
      if (context.length === 0 && hits.every((_, at) => stored[at]?.positions?.length === 0))
        return hits.map(() => ({ text: '', redacted: '' }))
      const others: string[] = []
      const known: string[] = []
      for (const document of context.length > 0 ? await texts.documents(account, context) : []) {
        others.push(...(document?.whole?.().texts ?? [document?.text ?? '']))
        if (document) known.push(...(await bareSecretsOf(document)))
      }
      const withContext: RemoveCredentials = (own, bare = []) => remove([...own, ...others], [...bare, ...known])
      const read = []
      for (const [at, document] of (await texts.documents(account, hits)).entries()) {
        let redacted = document ? await redactedText(document, withContext, stored[at]) : ''
        // No rule knows half a password. A harmless word is still found in the message that the title came from.
        if (document && hits[at]?.role === documentRoles.title) redacted = withoutCutWord(document.text, redacted, REMOVED)
        read.push(document && { text: document.text, redacted })
      }
      return read
    }

  async function viewsOf(
    account: number,
    hits: readonly Listed[],
    withoutSecrets: boolean,
    signal: AbortSignal,
    isScoreSafe = !withoutSecrets,
  ) {
    const items: FusedHit[] = []
    const linkCopies = new Set<ConversationId | undefined>()
    for (let first = 0; first < hits.length; first += HITS_PER_BATCH) {
      if (first > 0) await setImmediate(undefined, { signal })
      const batch = hits.slice(first, first + HITS_PER_BATCH)
      const places = batch.flatMap((hit) => [hit, ...(hit.also?.slice(0, MAX_ALSO) ?? [])])
      const documents = new Map<Hit | undefined, MatchedDocument | undefined>()
      const stored = withoutSecrets ? await texts.credentials?.(account, places) : undefined
      for (const [at, document] of (await texts.documents(account, places)).entries())
        documents.set(places[at], document && withoutSecrets ? await withoutCredentials(document, stored?.[at]) : document)
      for (const hit of batch) {
        const document = documents.get(hit)
        if (!document) continue
        if (document.isLinkCopy) linkCopies.add(document.conversation?.id)
        const { query, nearest, score, passages } = hit
        const others = (hit.also ?? []).flatMap((other) => documents.get(other) ?? [])
        items.push({
          conversation: document.conversation,
          time: document.time,
          ...passageOf(document, query),
          ...(others.length > 0 && {
            also: others.map((other) => passageOf(other, query)).map(({ corrected: _, ...rest }) => rest),
          }),
          // By words, both are computed from more documents than were read.
          ...(isScoreSafe ? { score, ...(passages && { passages }) } : { score: 0 }),
          ...(nearest && { nearest }),
          ...(hit.isStrong && { isStrong: true }),
        })
      }
    }
    return linkCopies.size > 0 ? withoutRepeats(items, linkCopies) : items
  }

  async function closeHits(
    account: number,
    { query, revision }: NonNullable<FindInput['close']>,
    isWanted: SearchOptions['conversation'],
  ) {
    const all = await vectors.of(account, revision)
    return closeTo(query, isWanted ? all.filter(({ conversation }) => isWanted(conversation)) : all)
      .slice(0, MAX_CLOSE)
      .map(({ item: { conversation, message }, cosine }): Listed => {
        const place = message ?? { ordinal: 0, role: documentRoles.tags }
        return { conversation, ...place, time: 0, score: cosine, query: { required: [], excluded: [] } }
      })
  }

  return async (account, input, signal) => {
    const {
      q,
      prefix,
      nearest = false,
      perConversation,
      withoutSecrets = false,
      cursor,
      limit,
      open,
      close,
      meaning,
      ...filters
    } = input
    const { kind, role, model, from, to, order, ...others } = filters
    if (close) {
      const isWanted = await conversationFilter(texts, account, { ...others, model, from, to }, parseQuery(q), open)
      const items = await viewsOf(account, await closeHits(account, close, isWanted), withoutSecrets, signal, true)
      return { items, next: null, total: items.length }
    }
    const index = indexOf(account)
    const typed = parseQuery(q, { lastIsPrefix: prefix, forms: true })
    const language = languageOf(typed, await index.language())
    const position = cursor && parseCursor(cursor)
    // These lists are ranked again from their start for each page, so their cursor is only a number.
    const skipped = perConversation || withoutSecrets ? (position ?? 0) : undefined
    if (typeof skipped === 'object') throw invalidCursor()

    const options: SearchOptions = {
      limit: (skipped ?? 0) + limit,
      order: order === 'newest' ? 'newest' : 'best',
      conversation: await conversationFilter(texts, account, { ...others, model }, typed, open),
      ...documentFilter(filters, typed),
      ...(withoutSecrets && { read: readerFor(account, signal) }),
    }
    const query = await index.withStemForms(typed, language)
    const stored: Asked = {
      index,
      options,
      nearest,
      signal,
      query,
      tagged: await tagHits(texts, account, withoutSecrets ? typed : query, options),
      async question() {
        const question = questionOf(typed, language)
        return question && withSequence(await index.withStemForms(question, language), q, language)
      },
    }
    // Other searches find a derived title's words in its prompt. Only the index can keep a credential from matching.
    const isByTitle = options.roles?.size === 1 && options.roles.has(documentRoles.title) && !withoutSecrets
    const asked = isByTitle ? await withDerivedTitles(texts, account, stored) : stored
    const list: List = perConversation
      ? await listConversations(asked)
      : await listMessages(asked, skipped === undefined ? position : undefined)
    const next = skipped === undefined || list.next === undefined ? list.next : options.limit
    const hits = list.hits.slice(skipped)
    const marked = meaning ? hits.map((hit) => ({ ...hit, isStrong: hasMostWords(hit) })) : hits
    const items = await viewsOf(account, marked, withoutSecrets, signal)
    return {
      items,
      next: next === undefined ? null : cursorOf(next),
      total: list.total && list.total - (hits.length - items.length),
      ...(list.nearest && { nearest: true }),
    }
  }
}

/** The filters that the index applies to single documents. */
export function documentFilter(
  { kind, role, model, from, to }: Pick<FindInput, 'kind' | 'role' | 'model' | 'from' | 'to'>,
  { inTitle }: Query,
) {
  const wanted = wantedRoles(kind, role)
  const titles = new Set<number>([documentRoles.title])
  return {
    roles: inTitle ? (wanted?.intersection(titles) ?? titles) : wanted,
    models: model && new Set(model),
    from: from && Math.ceil(from / 1000),
    to: to && Math.ceil(to / 1000),
  }
}

/** Maps kind and role filters to index role numbers. Undefined if neither is set. */
function wantedRoles(kinds: FindInput['kind'], ofMessages: FindInput['role']): ReadonlySet<number> | undefined {
  if (!kinds && !ofMessages) return undefined
  const wanted = new Set<number>()
  for (const kind of kinds ?? ['message'])
    if (kind === 'message') for (const one of ofMessages ?? roles) wanted.add(roles.indexOf(one))
    else wanted.add(documentRoles[kind])
  if (wanted.has(roles.indexOf('assistant'))) wanted.add(documentRoles.toolUse).add(documentRoles.mostlyToolUse)
  return wanted
}

function passageOf(document: MatchedDocument, query: Query) {
  const { kind, message, note, role, text } = document
  const piece = snippet(text.slice(0, SNIPPET_FROM), query)
  const unit = document.unitWith(excerptOf(piece))
  return {
    kind,
    ...(message ? { message } : {}),
    ...(unit ? { unit } : {}),
    ...(note ? { note } : {}),
    role,
    snippet: { text: piece.text, marks: piece.marks.map(([from, to]): [number, number] => [from, to]) },
    ...(piece.corrected && { corrected: piece.corrected }),
  }
}

/** The snippet line with the first highlight, used to locate the matching unit. A removed credential ends it like a line break. */
function excerptOf({ text, marks }: Snippet): string {
  const lines = text.replaceAll(REMOVED, '\n'.repeat(REMOVED.length))
  const [from, to] = marks[0] ?? [0, 0]
  const start = lines.lastIndexOf('\n', from) + 1
  const end = lines.indexOf('\n', to)
  return lines.slice(start, end === -1 ? lines.length : end).replace(/^…|…$/g, '')
}
