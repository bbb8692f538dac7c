/** States what Claude's calls did to its artifacts and files, in the chat app and in Claude Code. */
import { posix } from 'node:path'
import type { DocumentVersion, JsonObject, Message, Part } from '../../../contract/content.ts'
import { isWidgetTool, widgetOf } from '../formats/claude/outputs.ts'
import { arr, obj, objects, str, text } from '../formats/fields.ts'
import { type Change, type Documents, type Facts, replacing } from './documents.ts'
import { type Call, type DocumentReader, type Outcome, replayDocuments } from './replay.ts'
import { shellChanges } from './shell.ts'

type Result = Extract<Part, { type: 'tool-result' }>

const HOME = '/home/claude'
const OUTPUTS = '/mnt/user-data/outputs/'
const resolved = (path: string, folder: string): string => posix.resolve(folder, path.replaceAll('\\', '/').replace(/^\w:/, ''))

/** A file's id has no folder of the provider's, and stays when the file is copied among the outputs. */
function fileFacts(path: string): Facts & { id: string; title: string } {
  const title = posix.basename(path)
  const id = path.startsWith(OUTPUTS) ? path.slice(OUTPUTS.length) : title
  const language = /\.(\w+)$/.exec(title)?.[1]?.toLowerCase() ?? 'txt'
  if (/^(?:md|markdown|txt)$/.test(language)) return { id, title, kind: 'text/markdown', language: '' }
  return { id, title, kind: 'application/vnd.ant.code', language }
}

function patch(key: string, facts: Facts, old: string, passage: string, all?: boolean): Change {
  return { type: 'patched', key, facts, passage, edit: replacing(old, passage, all) }
}

/** Finds a call's result: by id, or else as the next unclaimed one of that tool in the message. */
function resultFinder(messages: readonly Message[]): (call: Call, message: Message) => Result | undefined {
  const results = messages.flatMap(({ parts }) => parts.filter((part) => part.type === 'tool-result'))
  const byId = new Map(results.map((result) => [result.id, result]))
  const paired = new WeakMap<Message, Map<Part, Result>>()
  function pair({ parts }: Message): Map<Part, Result> {
    const pairs = new Map<Part, Result>()
    const open: Call[] = []
    for (const part of parts) {
      if (part.type === 'tool-call') open.push(part)
      if (part.type !== 'tool-result') continue
      const own = part.id ? open.findIndex(({ id }) => id === part.id) : -1
      const at = own >= 0 ? own : open.findIndex(({ id, name }) => !(id && part.id) && name === (part.name ?? name))
      for (const call of at < 0 ? [] : open.splice(at, 1)) pairs.set(call, part)
    }
    return pairs
  }
  return (call, message) => {
    const pairs = paired.getOrInsertComputed(message, () => pair(message))
    return pairs.get(call) ?? (call.id ? byId.get(call.id) : undefined)
  }
}

const hasFailed = (result: Result | undefined): boolean =>
  result?.error === true || /^(?:Error\b|<tool_use_error>|\{\s*"returncode":\s*[^0\s])/.test(result?.text ?? '')

function artifactOutcome(input: JsonObject, documents: Documents): Outcome | undefined {
  const id = text(input['id']) ?? 'artifact'
  const key = `artifact ${id}`
  const facts: Facts = {
    id,
    kind: text(input['type']) ?? documents.get(key)?.kind ?? 'artifact',
    title: text(input['title']),
    language: text(input['language']),
    citations: objects(input['md_citations']).length > 0 ? arr(input['md_citations']) : undefined,
  }
  const [content, old] = [text(input['content']), str(input['old_str'])]
  const shows = { key, raw: input }
  if (content) return { changes: [{ type: 'written', key, facts, text: content }], shows }
  return old === undefined ? undefined : { changes: [patch(key, facts, old, str(input['new_str']) ?? '')], shows }
}

const presentedPaths = ({ name, input }: Call): string[] =>
  name === 'present_files' ? [obj(input)?.['filepaths'] ?? []].flat().flatMap((path) => text(path) ?? []) : []

/** A working file is shown only once it is presented. */
function fileOutcome(
  { file_text: written, ...input }: JsonObject,
  { parts }: Message,
  documents: Documents,
): Outcome | undefined {
  const key = resolved(str(input['path']) ?? '', HOME)
  const known = fileFacts(key)
  const isPresented = (part: Part): boolean =>
    part.type === 'tool-call' && presentedPaths(part).some((path) => posix.basename(path) === known.title)
  const isHanded = key.includes('/outputs/') || documents.get(key)?.isHanded || parts.some(isPresented)
  const facts = { ...known, isHanded }
  const [content, old] = [str(written), str(input['old_str'])]
  const shows = (command: string): Outcome['shows'] => (isHanded ? { key, raw: { ...input, command } } : undefined)
  if (content !== undefined) return { changes: [{ type: 'written', key, facts, text: content }], shows: shows('create') }
  // The start of such a file is an upload or a script's output.
  if (old === undefined || !documents.get(key)) return undefined
  return { changes: [patch(key, facts, old, str(input['new_str']) ?? '')], shows: shows('update') }
}

function callOf({ id, text: written, raw }: DocumentVersion): Call | undefined {
  const input = obj(raw) ?? {}
  const { command, ...file } = input
  if (text(input['path']) && command === 'update') return { type: 'tool-call', name: 'str_replace', input: file }
  if (text(input['path']) && command === 'create')
    return { type: 'tool-call', name: 'create_file', input: { ...file, file_text: written } }
  const isArtifact = id === (text(input['id']) ?? 'artifact') && (command || 'content' in input || 'old_str' in input)
  return isArtifact ? { type: 'tool-call', name: 'artifacts', input } : undefined
}

const hasPart = (messages: readonly Message[], test: (part: Part) => boolean): boolean =>
  messages.some(({ parts }) => parts.some(test))

/** Changes the messages of a chat in place. */
export function replayClaude(messages: readonly Message[]): void {
  if (!hasPart(messages, ({ type }) => type === 'tool-call' || type === 'artifact')) return
  const resultOf = resultFinder(messages)
  const outcomeOf: DocumentReader['outcomeOf'] = (call, message, documents) => {
    const [input = {}, failed] = [obj(call.input), hasFailed(resultOf(call, message))]
    if (call.name === 'bash_tool') {
      const script = str(input['command']) ?? ''
      return { changes: shellChanges({ script, folder: HOME, hasFailed: failed, factsOf: fileFacts }, documents) }
    }
    if (failed) return undefined
    if (call.name === 'artifacts') return artifactOutcome(input, documents)
    if (call.name === 'create_file' || call.name === 'str_replace') return fileOutcome(input, message, documents)
    const keys = presentedPaths(call).map((path) => resolved(path, HOME))
    return {
      changes: keys.map((key) => ({ type: 'noted', key, facts: { isHanded: true } })),
      presents: keys.map((key) => ({ key, facts: { id: fileFacts(key).id, title: posix.basename(key) } })),
    }
  }
  replayDocuments(messages, { callOf, outcomeOf })
}

/** Claude Code publishes a file that it has written, or draws a visual, with these. */
export const showsDocument = (tool: string): boolean => tool === 'Artifact' || isWidgetTool(tool)

/** Changes the messages of a session in place. The calls stay, because they are its steps. */
export function replayClaudeCode(messages: readonly Message[], project = '/'): void {
  if (!hasPart(messages, (part) => part.type === 'tool-call' && showsDocument(part.name))) return
  const resultOf = resultFinder(messages)
  const outcomeOf: DocumentReader['outcomeOf'] = (call, message, documents) => {
    const [input = {}, failed] = [obj(call.input), hasFailed(resultOf(call, message))]
    const folder = resolved(text(message.extra?.['cwd']) ?? project, '/')
    if (call.name === 'Bash') {
      const script = str(input['command']) ?? ''
      return { changes: shellChanges({ script, folder, hasFailed: failed, factsOf: fileFacts }, documents) }
    }
    if (failed) return undefined
    const widget = isWidgetTool(call.name) ? widgetOf(input) : undefined
    if (widget) {
      const facts = { id: widget.title ?? call.id ?? 'visual', kind: widget.kind, title: widget.title }
      const key = `visual ${facts.id}`
      return { changes: [{ type: 'written', key, facts, text: widget.text }], presents: [{ key, facts }] }
    }
    const path = text(input['file_path'])
    if (!path) return undefined
    const key = resolved(path, folder)
    if (call.name === 'Artifact') {
      // A copy, because later edits of the file are not published until the next call.
      const { id, title } = fileFacts(key)
      const published = { key: `published ${key}`, facts: { id, title: text(input['title']) ?? title } }
      return { changes: [{ ...published, type: 'copied', from: key }], presents: [published] }
    }
    const [facts, content] = [fileFacts(key), str(input['content'])]
    if (call.name === 'Write' && content !== undefined) return { changes: [{ type: 'written', key, facts, text: content }] }
    const edits = call.name === 'Edit' ? [input] : call.name === 'MultiEdit' ? objects(input['edits']) : []
    const changeOf = ({ old_string: old, new_string: fresh, replace_all: all }: JsonObject): Change =>
      patch(key, facts, str(old) ?? '', str(fresh) ?? '', all === true)
    return { changes: edits.map(changeOf) }
  }
  replayDocuments(messages, { callOf: () => undefined, outcomeOf })
}
