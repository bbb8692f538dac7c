/** What an account redacts from every share: its own list of words, perhaps all personal details, and which names are the user's own. */
import { z } from 'zod'
import { type Collection, defineCollection, either } from '../../../base/records/index.ts'
import { MAX_NAME_ANSWERS, type NameAnswer, nameAnswer } from '../../../contract/api/social/shares.ts'
import type { Did } from '../../../contract/ids.ts'
import type { StoreServices } from './services.ts'

const redactedWords = defineCollection<string[]>({
  name: 'sharing.words',
  source: 'none',
  subject: 'account',
  schema: z.array(z.string()),
  merge: (older, newer) => [...new Set([...older, ...newer])],
  repeated: 'merged',
})

export async function wordsOf({ context }: Pick<StoreServices, 'context'>, account: Did): Promise<string[]> {
  const { cached, get } = context.records(account)
  return [...((await cached([redactedWords], 'self', () => get(redactedWords, 'self'))) ?? [])]
}

export const setWords = ({ context }: Pick<StoreServices, 'context'>, account: Did, words: readonly string[]): Promise<void> =>
  context.records(account).update((batch) => batch.put(redactedWords, 'self', [...new Set(words)]))

const hidingPersonal = defineCollection<boolean>({
  name: 'sharing.hide-personal',
  source: 'none',
  subject: 'account',
  schema: z.boolean(),
  merge: either,
  repeated: 'merged',
})

export const hidesPersonal = async ({ context }: Pick<StoreServices, 'context'>, account: Did): Promise<boolean> =>
  (await context.records(account).get(hidingPersonal, 'self')) ?? false

export const setHidesPersonal = ({ context }: Pick<StoreServices, 'context'>, account: Did, hides: boolean): Promise<void> =>
  context.records(account).update((batch) => batch.put(hidingPersonal, 'self', hides))

/** The later answer about a name replaces the earlier one. When the list is full, the oldest “no” is forgotten first. */
function withAnswers(older: readonly NameAnswer[], newer: readonly NameAnswer[]): NameAnswer[] {
  const all = [...new Map([...older, ...newer].map((answer) => [answer.name.toLowerCase(), answer])).values()]
  return all.sort((a, b) => Number(a.isOwn) - Number(b.isOwn)).slice(-MAX_NAME_ANSWERS)
}

const nameAnswers: Collection<NameAnswer[]> = defineCollection<NameAnswer[]>({
  name: 'sharing.own-names',
  source: 'none',
  subject: 'account',
  schema: z.array(nameAnswer),
  merge: withAnswers,
  async repeated(batch, key, later) {
    const own = later.filter(({ isOwn }) => isOwn)
    if (own.length > 0) batch.put(nameAnswers, key, withAnswers((await batch.get(nameAnswers, key)) ?? [], own))
    return undefined
  },
})

export async function nameAnswersOf({ context }: Pick<StoreServices, 'context'>, account: Did): Promise<NameAnswer[]> {
  const { cached, get } = context.records(account)
  return [...((await cached([nameAnswers], 'self', () => get(nameAnswers, 'self'))) ?? [])]
}

export const answerOwnName = (
  { context }: Pick<StoreServices, 'context'>,
  account: Did,
  answers: readonly NameAnswer[],
): Promise<void> =>
  context.records(account).update(async (batch) => {
    batch.put(nameAnswers, 'self', withAnswers((await batch.get(nameAnswers, 'self')) ?? [], answers))
  })
