/** Reads exports and sessions with the importers, and gives each conversation's texts as redaction gets them. */

import { isIncluded } from '../../../node-core/contract/social/share-choices.ts'
import type { Field } from '../../../node-core/library/redaction/field.ts'
import { importInto } from '../../kit/store/importing.ts'
import { type TestStore, testStore } from '../../kit/store/store.ts'

/** What a share holds by default. */
async function chatOf(store: TestStore, conversation: string, title: string): Promise<Field[]> {
  const units = []
  for (let cursor: string | null | undefined; cursor !== null;) {
    const page = await store.call('conversations.units', { conversation, cursor, limit: 200 })
    units.push(...page.items)
    cursor = page.next
  }
  const heads = new Map(units.toReversed().map((unit) => [unit.message, unit]))
  const shared = units.filter((unit) => unit.text && isIncluded(unit, heads.get(unit.message) ?? unit, {}))
  const fields = shared.map(
    ({ text, role, message, language }, order): Field => ({
      text,
      language,
      order,
      continues: message === shared[order - 1]?.message,
      voice: role === 'assistant' || role === 'tool' ? role : 'user',
    }),
  )
  return [{ text: title, isTitle: true }, ...fields]
}

export async function realChats(folder: string): Promise<Field[][]> {
  await using store = await testStore()
  await importInto(store, folder)
  const chats: Field[][] = []
  for (let cursor: string | null | undefined; cursor !== null;) {
    const page = await store.call('conversations.list', { cursor, limit: 200 })
    for (const { id, title } of page.items) chats.push(await chatOf(store, id, title ?? ''))
    cursor = page.next
  }
  return chats
}
