/**
 * Records the folders that a session worked in, and the sessions that it copies. It reads only what the readers keep, so it also
 * works on a stored conversation.
 */

import { posix, win32 } from 'node:path'
import type { Conversation, Json, JsonObject, Part } from '../../contract/content.ts'
import { MAX_FOLDERS, type StatedFolders } from '../../contract/library/origins.ts'
import { uploadOf } from '../../contract/library/uploads.ts'
import { commandInput, folderIn } from '../../text/tools/inputs.ts'
import { isCopy } from './formats/codex/copies.ts'
import { obj, objects, text } from './formats/fields.ts'
import { projectAt, put } from './formats/message-builders.ts'
import { workOf } from './steps.ts'

const MAX_PATH_LENGTH = 1000
const MAX_ORIGINALS = 16
/** Only the start of a command is searched: the rest of a long one is a script or a file's content. */
const MAX_COMMAND_LENGTH = 2000

/** A path without variables or wildcards. */
const literalPath = /(?:"([^"$`\n]+)"|'([^'\n]+)'|([^\s;&|)"'$`*-][^\s;&|)"'$`*]*)(?![^\s;&|)]))/.source
/** These options make one command run in another folder. */
const runsIn = /(?:git|make|go|pnpm) +-C +|(?:npm +--prefix|pnpm +--dir|(?:yarn|bun) +--cwd|uv +--directory)[ =]/.source
const changeOfFolder = new RegExp(
  String.raw`(?:^|[;&(\n]) *(?:(?:cd|pushd|Set-Location) +(?:/d +)?|(${runsIn}))${literalPath}`,
  'g',
)
const homeFolder = /^(?:[A-Za-z]:)?[\\/](?:(?:home|Users)[\\/][^\\/]+|root(?![^\\/]))/
const isAbsolute = (path: string): boolean => /^(?:[A-Za-z]:)?[\\/]/.test(path)

function resolved(path: string, from: string | undefined): string | undefined {
  if (isAbsolute(path)) return path
  if (from === undefined || !isAbsolute(from)) return undefined
  const { join } = from.startsWith('/') ? posix : win32
  if (!path.startsWith('~')) return join(from, path)
  const home = homeFolder.exec(from)?.[0]
  return home && join(home, path.slice(1))
}

/** Sorted, so that reading a session whole and reading it as it grows give the same list. */
export const listFolders = (folders: Iterable<string>, project: string | undefined): string[] =>
  [...new Set(folders)]
    .filter((folder) => folder !== project)
    .sort()
    .slice(0, MAX_FOLDERS + 1)

interface Command {
  command: string
  folder?: string | undefined
}

/** An unknown tool counts too if its input has a command or a folder, because a missed folder would leave a session open. */
function commandsOf(part: Part): Command[] {
  const stated = part.steps?.filter((step) => step.kind === 'shell') ?? []
  if (stated.length > 0 || part.type !== 'tool-call') return stated
  const step = commandInput(obj(part.input))
  return [step?.kind === 'shell' ? step : { command: '', folder: folderIn(part.input) }]
}

function foldersIn({ messages, project, extra }: Conversation, { paths = [] }: StatedFolders): Set<string> {
  const folders = new Set<string>()
  let current = project?.id
  function add(path: Json | undefined, from = current): string | undefined {
    const folder = typeof path === 'string' && path !== '' ? resolved(path, from)?.slice(0, MAX_PATH_LENGTH) : undefined
    if (folder) folders.add(folder)
    return folder
  }
  function addRecord(record: JsonObject | undefined): void {
    if (!record) return
    current = add(record['relocatedCwd'] ?? record['cwd'] ?? obj(record['payload'])?.['cwd']) ?? current
    add(obj(record['data'])?.['cwd'])
  }
  function addCommand({ command, folder: given }: Command): void {
    let folder = add(given) ?? current
    const script = command.slice(0, MAX_COMMAND_LENGTH)
    for (const [, option, double, single, bare] of script.matchAll(changeOfFolder)) {
      const added = add(double ?? single ?? bare, folder)
      if (added && !option) folder = added
    }
  }
  for (const path of paths) add(path)
  for (const line of objects(extra?.['lines'])) addRecord(line)
  for (const message of messages) {
    addRecord(message.extra)
    add(obj(message.extra?.['subagent'])?.['cwd'])
    for (const part of message.parts) {
      for (const command of commandsOf(part)) addCommand(command)
      if (part.type === 'tool-result') addRecord(obj(part.raw))
    }
    for (const line of objects(message.extra?.['lines'])) addRecord(line)
  }
  return folders
}

const uuidAtEnd = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}(?=\.jsonl$|$)/i

/** The keys of the sessions of the same program that this one was forked from, or started by. */
function forkedFrom({ source, key, extra = {}, messages }: Conversation): (Json | undefined)[] {
  // “Branch in new chat” repeats the original's turns, and marks one of the messages.
  if (source === 'chatgpt')
    return messages.flatMap(({ extra }) => obj(extra?.['metadata'])?.['branching_from_conversation_id'] ?? [])
  if (source === 'codex') return [extra['forked_from_id'], extra['parent_thread_id'], obj(extra['history_base'])?.['thread_id']]
  if (source === 'claude-code')
    return [
      extra['sessionId'],
      key.split('/')[0],
      ...messages.flatMap(({ extra }) => obj(extra?.['forkedFrom'])?.['sessionId'] ?? []),
    ]
  const session = obj(extra['session']) ?? {}
  const parent = text(session['parentSession'] ?? session['parent_session_id'] ?? session['forkedFrom'])
  return [parent && (uuidAtEnd.exec(parent)?.[0] ?? parent)]
}

const conversationId = /(?<![a-z\d])[a-z2-7]{26}(?![a-z\d])/

/** The ids that `save_snippet` and `vivim capture` returned. */
function savedSnippets({ messages }: Conversation): string[] {
  const calls = new Set<string | undefined>()
  return messages
    .flatMap(({ parts }) => parts)
    .flatMap((part) => {
      if (part.type === 'tool-result') return (calls.delete(part.id) && conversationId.exec(part.text)?.[0]) || []
      if (part.type !== 'tool-call') return []
      const isInScript = text(part.input)?.includes('save_snippet(')
      if (
        part.name.endsWith('save_snippet') ||
        isInScript ||
        commandsOf(part).some(({ command }) => command.includes('vivim capture'))
      )
        calls.add(part.id)
      return []
    })
}

/** Gives a session its project, or else records what little is known of it. */
function recordStart(conversation: Conversation, { start, branch, ...stated }: StatedFolders): void {
  put(conversation, 'project', conversation.project ?? projectAt(start))
  if (branch) conversation.extra = { ...conversation.extra, gitBranch: branch }
  if (conversation.project) return
  const [hashes = [], names = []] = [stated.hashes, stated.names].map((some) => some?.flatMap((one) => one ?? []))
  conversation.extra = {
    ...conversation.extra,
    startedIn: hashes.length + names.length > 0 ? { hashes, names } : { isUnknown: true },
  }
}

/** Changes the conversation in place. */
export function recordOrigins(conversation: Conversation): void {
  // A stored upload, in a repair or an export, has its origins already, and must not gain a project.
  if (conversation.extra?.['uploaded'] && uploadOf(conversation.key)) return
  const stated = workOf(conversation)?.folders(conversation)
  if (stated) recordStart(conversation, stated)
  const workedIn = listFolders(foldersIn(conversation, stated ?? {}), conversation.project?.id)
  if (workedIn.length > 0) conversation.extra = { ...conversation.extra, workedIn }
  const saved = savedSnippets(conversation)
  if (saved.length > 0) conversation.extra = { ...conversation.extra, savedSnippets: saved }
  recordOriginals(conversation)
}

/** Records the conversations that this one copies. Changes it in place. */
export function recordOriginals(conversation: Conversation): void {
  const { source, key, extra } = conversation
  const keys = new Set(forkedFrom(conversation).flatMap((one) => text(one) ?? []))
  keys.delete(key)
  const copyOf: JsonObject[] = [...keys].slice(0, MAX_ORIGINALS).map((one) => ({ source, key: one }))
  if (isCopy(conversation))
    copyOf.push(objects(extra?.['copyOf']).find((one) => one['source'] !== source) ?? { source: 'claude-code' })
  if (copyOf.length > 0) conversation.extra = { ...conversation.extra, copyOf }
}
