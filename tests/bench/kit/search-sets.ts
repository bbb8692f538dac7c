/** The data sets of `search-quality`: a library, and queries with the conversations that answer them. */
import { readdir, readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { z } from 'zod'
import { type Dialogues, readDialogues } from './dialogues.ts'
import remembered from './remembered-queries.json' with { type: 'json' }
import { readArchivedChats, vagueQuestions } from './vague-set.ts'

export interface SearchSet extends Dialogues {
  /** Whether the node imports the folder itself. `conversations` then serve only the baselines. */
  isSessions?: boolean
}

/** Recognises the set by its files. */
export async function readSearchSet(folder: string): Promise<SearchSet> {
  const files = (await readdir(folder, { recursive: true })).sort().map((name) => join(folder, name))
  const sessions = files.filter((file) => file.endsWith('.jsonl'))
  const chats = files.find((file) => /^sharegpt.*\.json$/i.test(basename(file)))
  const archived = files.filter((file) => file.endsWith('.md'))
  if (chats && archived.length > 0) return await readVague(chats, archived)
  return sessions.length > 0 ? await readErrors(sessions) : chats ? await readChats(chats) : await readDialogues(folder)
}

const CHATS = 2000
const VAGUE_CHATS = 500
const chatPiece = z.object({ id: z.string(), conversations: z.array(z.object({ from: z.string(), value: z.string() })) })

/** ShareGPT splits a long chat into pieces with the ids `ID_0`, `ID_14` and so on. Its chats have no titles. */
async function readShareGpt(file: string): Promise<SearchSet['conversations']> {
  const pieces = z.array(chatPiece).parse(JSON.parse(await readFile(file, 'utf8')))
  return [...Map.groupBy(pieces, ({ id }) => id.replace(/_\d+$/, ''))].map(([id, ofChat]) => ({
    id,
    title: '',
    messages: ofChat
      .flatMap(({ conversations }) => conversations)
      .map(({ from, value }) => ({ role: from === 'human' ? 'user' : 'assistant', content: value })),
  }))
}

/** The queries are model-written. A title of one unknown word gives search no hint. */
async function readChats(file: string): Promise<SearchSet> {
  const titleOf = (id: string): string => `xc${Buffer.from(id).toString('hex')}x`
  return {
    conversations: (await readShareGpt(file)).slice(0, CHATS).map((chat) => ({ ...chat, title: titleOf(chat.id) })),
    questions: Object.entries(remembered).map(([id, text]) => ({ text, answeredIn: [id] })),
  }
}

async function readVague(chats: string, archived: readonly string[]): Promise<SearchSet> {
  const conversations = [...(await readShareGpt(chats)).slice(CHATS, CHATS + VAGUE_CHATS), ...(await readArchivedChats(archived))]
  return { conversations, questions: vagueQuestions(conversations) }
}

const wordings: ((error: string) => string)[] = [
  (error) => `how did we fix ${error}`,
  (error) => `I'm getting ${error} again, what was the solution last time?`,
  (error) => `${error} have we seen this before?`,
  (error) => `remind me what caused ${error} and which change solved it`,
  (error) => `why does the build say ${error}`,
  (error) => `find the session where I debugged ${error} a few weeks ago`,
  (error) => `wie haben wir ${error} behoben?`,
]
const ERROR = /error|fail|fatal|panic|undefined|cannot|not found|denied|invalid|unknown|no such/i
const ERRORS_PER_SESSION = 2
const MAX_SESSIONS_WITH_ERROR = 3

const texts = z.union([z.string(), z.array(z.object({ text: z.string().default('') }))]).default('')
const block = z.object({
  text: z.string().default(''),
  content: texts,
  input: z.unknown().optional(),
  is_error: z.boolean().optional(),
})
const record = z.object({ message: z.object({ content: z.union([z.string(), z.array(block)]) }) })

function contentOf(line: string) {
  try {
    return record.parse(JSON.parse(line)).message.content
  } catch {
    // Not a message, or a damaged line.
    return []
  }
}

function blocksOf(line: string): { text: string; failed: boolean }[] {
  const content = contentOf(line)
  if (typeof content === 'string') return [{ text: content, failed: false }]
  return content.map(({ text, content: result, input, is_error }) => ({
    text: text + (JSON.stringify(input) ?? '') + (typeof result === 'string' ? result : result.map((one) => one.text).join('\n')),
    failed: is_error === true,
  }))
}

/**
 * Claude Code sessions, named by their ids, such as those that the developers of `entireio/cli` publish. An error is a line of a
 * failed command that few sessions have.
 */
async function readErrors(files: readonly string[]): Promise<SearchSet> {
  const sessions = []
  for (const file of files) {
    const blocks = (await readFile(file, 'utf8')).split('\n').flatMap(blocksOf)
    sessions.push({ key: basename(file, '.jsonl'), blocks, whole: blocks.map(({ text }) => text).join('\n') })
  }
  const errors = new Map<string, string[]>()
  for (const { blocks } of sessions) {
    const lines = blocks.flatMap(({ text, failed }) => (failed && text.startsWith('Exit code') ? text.split('\n') : []))
    const before = errors.size
    for (const line of new Set(lines.map((one) => one.trim()))) {
      if (errors.size - before === ERRORS_PER_SESSION) break
      if (line.length < 25 || line.length > 160 || !ERROR.test(line)) continue
      const having = sessions.filter(({ whole }) => whole.includes(line)).map(({ key }) => key)
      if (having.length <= MAX_SESSIONS_WITH_ERROR) errors.set(line, having)
    }
  }
  return {
    isSessions: true,
    conversations: sessions.map(({ key, blocks }) => ({
      id: key,
      title: key,
      messages: blocks.map(({ text }) => ({ role: 'assistant', content: text })),
    })),
    questions: [...errors].map(([error, answeredIn], at) => ({
      text: wordings[at % wordings.length]?.(error) ?? error,
      answeredIn,
    })),
  }
}
