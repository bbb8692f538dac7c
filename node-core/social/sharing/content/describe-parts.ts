/** Describes the parts that a user has collected, and suggests a heading for each. Nothing here is sent unless the caller passes it on. */

import { MAX_HEADING_LENGTH, type PartDescription } from '../../../contract/api/social/shares.ts'
import type { Message } from '../../../contract/content.ts'
import { ignoreErrors } from '../../../contract/errors.ts'
import type { ConversationId, MessageId, UnitId } from '../../../contract/ids.ts'
import { assistantName, sharedModel } from '../../../contract/library/assistant-name.ts'
import { withoutMarkers } from '../../../contract/library/inline-markers.ts'
import { isWeakTitle } from '../../../contract/library/title.ts'
import { decoded } from '../../../contract/method.ts'
import { isSaid } from '../../../contract/social/turns.ts'
import { TITLE_WITHIN } from '../../../library/conversations/index.ts'
import { clip } from '../rules/excerpt.ts'
import { questionIn } from '../rules/titles-follow-text.ts'
import { type AccountCall, conversationOf, type LibraryReads, selectUnits } from './select.ts'
import { titleWithin } from './title.ts'

const excerpt = { characters: 400, units: 20 }
/** How far to look back from a passage for its prompt. */
const UNITS_BEFORE = 200
/** A short follow-up such as “Thanks, make it shorter” does not say what its answer is about. Only English ones are recognized. */
const refersBack =
  /^(?:thanks?|yes|no|ok(?:ay)?|sounds|perfect|great|brilliant|and|also)\b|\b(?:it|this|that|these|those|them|him|her|again|more|other)\b/i

const SHORT_FOLLOW_UP = 60
/** The prompt as a share would hold it: with the user's edits, and without what a program added. */
async function questionOf(library: LibraryReads, call: AccountCall, prompt: MessageId): Promise<string | undefined> {
  const selected = await selectUnits(library, call, { items: [prompt] }).catch(ignoreErrors('too-large'))
  const words = selected?.shared.flat().filter(({ file, kind }) => !file && kind !== 'code') ?? []
  return questionIn(words.map(({ text }) => text).join('\n'))
}

/** A title that quotes a message is not suggested, because it may be cut, and the message may be edited or left out. */
async function independentTitle(
  library: LibraryReads,
  call: AccountCall,
  { id, title, edited }: { id: ConversationId; title: string | null; edited: { title?: boolean | undefined } },
): Promise<string | undefined> {
  if (!title || title.length > MAX_HEADING_LENGTH) return undefined
  if (edited.title) return title
  if (isWeakTitle(title) || /(?:…|\.{3})$/.test(title)) return undefined
  return await titleWithin(title, [], async () => {
    const page = await library['conversations.messages']({ conversation: id, limit: TITLE_WITHIN }, call)
    // The API's messages hold the stored parts.
    return decoded(page).items as unknown as Message[]
  })
}

async function describePart(library: LibraryReads, call: AccountCall, item: PartDescription['item']): Promise<PartDescription> {
  const conversation = conversationOf(item)
  const [, key, index] = item.split('-')
  const leaf = key ? (`${conversation}-${key}` as MessageId) : undefined
  const chat = decoded(await library['conversations.get']({ conversation }, call))
  const read = async (page: { start?: UnitId | MessageId | undefined; at?: number; limit: number }) =>
    decoded(await library['conversations.units']({ conversation, leaf, ...page }, call))
  const { items: own, offset } = await read({ start: leaf && (item as UnitId | MessageId), limit: excerpt.units })
  const at = Math.max(0, offset + 1 - UNITS_BEFORE)
  const leading = leaf ? (await read({ at, limit: offset + 1 - at })).items : own
  const prompts = leading.filter(({ first, role, hidden, folded }) => first && role === 'user' && !hidden && !folded)
  const from = prompts.at(leaf ? -1 : 0)?.message

  async function suggestion(): Promise<string | undefined> {
    const question = from && (await questionOf(library, call, from))
    const isVague = question && prompts.length > 1 && question.length < SHORT_FOLLOW_UP && refersBack.test(question)
    if (leaf && question && !isVague) return question
    return (await independentTitle(library, call, chat)) ?? question
  }
  const said = own.filter((unit) => isSaid(unit) && (index ? unit.id === item : !leaf || unit.message === leaf))
  const model = leaf ? leading.find(({ message }) => message === leaf)?.model : own.find((unit) => unit.model)?.model
  const assistant = leaf && own[0]?.role === 'user' ? undefined : sharedModel(chat.source, model)
  const texts = said.map(({ text }) => withoutMarkers(text.slice(0, 4 * excerpt.characters)).trim())
  return {
    item,
    conversation,
    title: chat.title,
    source: chat.source,
    assistant: assistant && assistantName(assistant),
    text: clip(texts.join('\n\n').trim(), excerpt.characters),
    heading: (!chat.private && (await suggestion())) || '',
    from,
    private: chat.private || undefined,
  }
}

/** Leaves out the items that do not exist, or that the caller may not read. */
export async function describeParts(
  library: LibraryReads,
  call: AccountCall,
  items: readonly PartDescription['item'][],
): Promise<PartDescription[]> {
  const described: PartDescription[] = []
  for (const item of items) {
    const found = await describePart(library, call, item).catch(ignoreErrors('not-found', 'private-conversation'))
    if (found) described.push(found)
  }
  return described
}
