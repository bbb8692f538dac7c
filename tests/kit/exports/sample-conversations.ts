/** Two fixed conversations for the phone tests, and the node's notes on them. */
import type { Message } from '../../../node-core/contract/content.ts'
import type { Machine } from '../nodes/machine.ts'
import type { PlainHttp } from '../nodes/plain-http.ts'
import { writeOwnExport } from './own-export.ts'

const message = (id: string, parent: string | null, role: Message['role'], words: string, time: number): Message => ({
  id,
  parent,
  role,
  time,
  parts: [{ type: 'text', text: words }],
})
const talks = {
  bread: [
    message('q', null, 'user', 'Why does my dough collapse?', 2000),
    message('a', 'q', 'assistant', 'Lower the hydration.\n\nThen bake it, crème brûlée style.', 3000),
  ],
  moon: [
    message('q', null, 'user', 'Why do we see one side of the moon?', 4000),
    message('a', 'q', 'assistant', 'Tides slowed its spin.', 5000),
  ],
}

export type SampleConversation = keyof typeof talks

/** Imports both, and returns their ids. */
export async function importSamples(machine: Machine): Promise<Record<SampleConversation, string>> {
  const talk = (key: SampleConversation) => ({ key, title: `About ${key}`, created: 1000, messages: talks[key] })
  await machine.done(['import', await writeOwnExport(machine.folder, talk('bread'), talk('moon'))])
  const { items } = (await machine.done(['list', '--json'])).json()
  const idOf = (key: SampleConversation): string => items.find(({ title }: { title: string }) => title === `About ${key}`).id
  return { bread: idOf('bread'), moon: idOf('moon') }
}

/** The node's notes on a conversation, sorted by text. */
export const notesOn = async (http: PlainHttp, target: string): Promise<string[]> =>
  (await http.json('notes.list', { target })).items.map(({ text }: { text: string }) => text).sort()
