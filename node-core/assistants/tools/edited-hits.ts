/** Corrects search hits in passages that the user edited. The index holds the original text. */
import type { Api } from '../../contract/api/index.ts'
import { type MessageId, unitIdOf } from '../../contract/ids.ts'
import type { Output } from '../../contract/method.ts'
import { searchTextOf, unitsOf } from '../../library/conversations/index.ts'
import { type AssistantFilter, filterEdited } from '../../library/redaction/index.ts'
import type { OpenSession } from '../../library/sessions/index.ts'
import { matchesText } from '../../text/search/occurrences.ts'
import { parseQuery, type Query } from '../../text/search/query.ts'
import { snippet } from '../../text/search/snippet.ts'

export type Hit = Output<Api['search.find']>['items'][number]
type Passage = Pick<Hit, 'kind' | 'message'>

/** A passage's text before and after its edits, and the unit with the query's words. Undefined if it has no edit. */
async function versionsOf(session: OpenSession, { kind, message }: Passage, query: Query, filter: AssistantFilter) {
  if (kind === 'title') {
    const [before, after] = [session.shown.head.title ?? '', await session.title()]
    return before === after ? undefined : { before, after: (await filter.excerpts([after], session.excerptSource))[0] ?? '' }
  }
  if (kind !== 'message' || !message || !session.edits?.has(message)) return undefined
  const messagesOn = async (path: OpenSession['path'], through: MessageId) => await (await path(through)).messages()
  const stored = await messagesOn(session.storedPath, message)
  // The whole text is filtered before a snippet is cut from it.
  const edited = await filterEdited(filter, stored, await messagesOn(session.path, message))
  const [before, after] = [stored, edited].map((all) => all.find(({ id }) => id === message) ?? { parts: [] })
  if (!before || !after) return undefined
  const found = unitsOf(after).find(({ text }) => query.required.some((clause) => matchesText(text, clause)))
  const unit = unitIdOf(message, unitsOf(after).length === unitsOf(before).length ? (found?.index ?? 0) : 0)
  return { before: searchTextOf(before), after: searchTextOf(after), unit }
}

/** Undefined if the hit matched text that the user removed. Even a hit without a snippet would confirm a guess at that text. */
export async function hitAsEdited(
  session: OpenSession,
  hit: Hit,
  typed: string,
  filter: AssistantFilter,
): Promise<Hit | undefined> {
  if (!session.edits) return hit
  const query = parseQuery(typed, { forms: true })
  const passages = await Array.fromAsync([hit, ...(hit.also ?? [])], (passage) => versionsOf(session, passage, query, filter))
  const hasWord = (text: string, clause: Query['required'][number]): boolean =>
    snippet(text, { required: [clause], excluded: [] }).marks.length > 0
  const lostWord = passages.some(
    (one) => one && query.required.some((clause) => hasWord(one.before, clause) && !hasWord(one.after, clause)),
  )
  const [own] = passages
  if (lostWord || !own) return lostWord ? undefined : hit
  const { corrected: _, ...rest } = hit
  return { ...rest, ...(own.unit && { unit: own.unit }), snippet: { text: snippet(own.after, query).text, marks: [] } }
}
