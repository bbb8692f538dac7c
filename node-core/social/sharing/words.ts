/** What an account redacts from every share: its own list of words, and perhaps all personal details. */
import { z } from 'zod'
import { defineCollection, either } from '../../base/records/index.ts'
import type { Did } from '../../contract/ids.ts'
import type { SharingDeps } from './deps.ts'

const redactedWords = defineCollection<string[]>({
  name: 'sharing.words',
  source: 'none',
  subject: 'account',
  schema: z.array(z.string()),
  merge: (older, newer) => [...new Set([...older, ...newer])],
})

export async function wordsOf({ context }: SharingDeps, account: Did): Promise<string[]> {
  const { cached, get } = context.records(account)
  return [...((await cached([redactedWords], 'self', () => get(redactedWords, 'self'))) ?? [])]
}

export const setWords = ({ context }: SharingDeps, account: Did, words: readonly string[]): Promise<void> =>
  context.records(account).update((batch) => batch.put(redactedWords, 'self', [...new Set(words)]))

const hidingPersonal = defineCollection<boolean>({
  name: 'sharing.hide-personal',
  source: 'none',
  subject: 'account',
  schema: z.boolean(),
  merge: either,
})

export const hidesPersonal = async ({ context }: SharingDeps, account: Did): Promise<boolean> =>
  (await context.records(account).get(hidingPersonal, 'self')) ?? false

export const setHidesPersonal = ({ context }: SharingDeps, account: Did, hides: boolean): Promise<void> =>
  context.records(account).update((batch) => batch.put(hidingPersonal, 'self', hides))
