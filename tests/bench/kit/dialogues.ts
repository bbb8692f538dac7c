/** Reads the LoCoMo and REALTALK data sets: long dialogues in numbered sessions, with questions that name their evidence. */
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'

export interface Dialogues {
  /** One for each session, in a format that the node imports. */
  conversations: { id: string; title: string; messages: { role: 'user' | 'assistant'; content: string }[] }[]
  /** `answeredIn` holds ids. */
  questions: { text: string; answeredIn: string[]; kind?: string }[]
}

/** LoCoMo's questions that have no answer. */
const UNANSWERABLE = 5

const dialogue = z.looseObject({
  speaker_a: z.string().optional(),
  name: z.object({ speaker_1: z.string() }).optional(),
  qa: z.array(z.object({ question: z.string(), category: z.number(), evidence: z.array(z.string()).default([]) })),
})
const session = z.array(z.object({ speaker: z.string(), text: z.string().optional(), clean_text: z.string().optional() }))

export async function readDialogues(folder: string): Promise<Dialogues> {
  const found: Dialogues = { conversations: [], questions: [] }
  const files = (await readdir(folder, { recursive: true })).filter((name) => name.endsWith('.json')).sort()
  for (const [index, file] of files.entries()) {
    const { qa, speaker_a, name, ...fields } = dialogue.parse(JSON.parse(await readFile(join(folder, file), 'utf8')))
    // One word that occurs in no question, so that a title gives search no hint.
    const titleOf = (number: string): string => `xd${index}xs${Number(number)}x`
    const user = speaker_a ?? name?.speaker_1
    for (const [field, value] of Object.entries(fields)) {
      if (!/^session_\d+$/.test(field)) continue
      const title = titleOf(field.slice('session_'.length))
      const messages = session.parse(value).map(({ speaker, text, clean_text }) => ({
        role: speaker === user ? ('user' as const) : ('assistant' as const),
        content: text ?? clean_text ?? '',
      }))
      if (messages.length > 0) found.conversations.push({ id: title, title, messages })
    }
    for (const { question, category, evidence } of qa) {
      // Evidence such as D3:12 names a session and a turn.
      const answeredIn = evidence.flatMap((turns) => turns.match(/(?<=D)\d+(?=:)/g) ?? []).map(titleOf)
      if (category !== UNANSWERABLE && answeredIn.length > 0) found.questions.push({ text: question, answeredIn })
    }
  }
  if (found.questions.length === 0) throw new Error(`${folder} holds no dialogue with questions.`)
  return found
}
