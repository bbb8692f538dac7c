/**
 * Imports Claude Code sessions (one JSONL file each) from a file, a project folder, `~/.claude/projects` or a ZIP. Subagent
 * transcripts are merged into their parent session. They are in `<session>/subagents/agent-*.jsonl`; older versions put them
 * next to the session file or inline.
 */
import { byNewest } from '../../reading/export-file.ts'
import { jsonOf } from '../../reading/json.ts'
import { baseName, dirName, headText } from '../detect.ts'
import { brokenLine, damaged, jsonLines } from '../documents.ts'
import { obj, text } from '../fields.ts'
import type { ExportFile, ExportSource, Format, FormatContext, ImportItem, Links } from '../format.ts'
import { anyHead, candidates, fileStem, lineShapes } from '../heads.ts'
import { lineLinks } from './line-links.ts'
import { type ClaudeCodeSession, claudeCodeSession } from './session.ts'

const metadataLineTypes = /^(?:queue-operation|ai-title|custom-title|agent-name|last-prompt|permission-mode|mode)$/
/** Also checks `parentUuid`, which comes first, because a long message can push `uuid` past the sampled bytes. */
const hasSessionLine = (head: string, lines?: number) =>
  lineShapes(head, lines).some((shape) => {
    const type = shape.get('type') ?? ''
    if (shape.has('sessionId'))
      return shape.has('parentUuid') || (shape.has('uuid') && shape.has('message')) || metadataLineTypes.test(type)
    return (type === 'summary' && shape.has('leafUuid')) || (type === 'file-history-snapshot' && shape.has('snapshot'))
  })
/** The first line usually decides. */
const isSession = (head: string) => hasSessionLine(head, 1) || hasSessionLine(head)

export const claudeCode: Format = {
  source: 'claude-code',
  name: 'claude-code',
  titleFromPrompt: true,
  sessions: { linksOf, lineLinks },
  detect: async (source) => ((await anyHead(candidates(source, '.jsonl'), isSession)) ? 1 : 0),

  async *read(source, context) {
    const files = candidates(source, '.jsonl')
    const agents = await agentsBySession(files)
    const outputs = outputsBySession(source)
    const summaries = files.length > 1 ? await summariesOf(files) : new Map<string, string>()
    const isAlone = files.length === 1 && !source.files.some(({ readBy }) => readBy)
    for (const file of files.toSorted(byNewest)) {
      if (files.length > 1 && isAgent(file)) continue
      const path = sessionPath(file)
      const beside: RelatedFiles = { agents: agents.get(path) ?? [], outputs: outputs.get(path) ?? [], summaries }
      agents.delete(path)
      yield* readSession(file, beside, isAlone, context)
    }
    // A subagent whose parent session is missing becomes a separate conversation.
    for (const file of [...agents.values()].flat())
      yield* readSession(file, { agents: [], outputs: [], summaries }, isAlone, context)
  },
}

/** Session data stored in other files. */
interface RelatedFiles {
  agents: readonly ExportFile[]
  /** Large tool results, named by call id. */
  outputs: readonly ExportFile[]
  summaries: ReadonlyMap<string, string>
}

const isAgent = (file: ExportFile) => /^agent-[^/]*\.jsonl$/i.test(baseName(file.path))
/** The session path without its extension, which is the folder of its related files. */
const sessionPath = (file: ExportFile) => dirName(file.path) + fileStem(file.path)

const sessionOfOutput = (path: string): string | undefined => /^(.*)\/tool-results\/[^/]+$/.exec(path)?.[1]
const sessionOfAgent = async (file: ExportFile, path: string): Promise<string> =>
  /^(.*)\/subagents\//.exec(path)?.[1] ?? dirName(path) + (lineShapes(await headText(file), 1)[0]?.get('sessionId') ?? '?')

/** A session's files need each other. A summary may name any session of its folder. */
async function linksOf(file: ExportFile): Promise<Links> {
  const path = (file.local ?? file.path).replaceAll('\\', '/')
  const parent = sessionOfOutput(path) ?? (isAgent(file) ? await sessionOfAgent(file, path) : undefined)
  if (parent !== undefined || !/\.jsonl$/i.test(path)) return { has: [], needs: parent === undefined ? [] : [parent] }
  const folder = dirName(path)
  const [has, summaries] = [[folder + fileStem(path), folder], `summaries in ${folder}`]
  return (await summariesOf([file])).size > 0 ? { has: [...has, summaries], needs: [folder] } : { has, needs: [summaries] }
}

async function agentsBySession(files: readonly ExportFile[]): Promise<Map<string, ExportFile[]>> {
  const found = new Map<string, ExportFile[]>()
  if (files.length === 1) return found
  for (const file of files) {
    if (!isAgent(file)) continue
    const session = await sessionOfAgent(file, file.path)
    found.getOrInsert(session, []).push(file)
  }
  return found
}

function outputsBySession(source: ExportSource): Map<string, ExportFile[]> {
  const found = new Map<string, ExportFile[]>()
  for (const file of source.files) {
    const session = sessionOfOutput(file.path)
    if (session !== undefined) found.getOrInsert(session, []).push(file)
  }
  return found
}

/** Indexes summaries by leaf message id. A summary is at the start of a file, often that of another session. */
async function summariesOf(files: readonly ExportFile[]): Promise<Map<string, string>> {
  const summaries = new Map<string, string>()
  for (const file of files) {
    const head = await headText(file)
    if (!head.includes('"leafUuid"')) continue
    for (const line of head.split('\n', 200)) {
      const value = line.includes('"leafUuid"') && line.endsWith('}') ? obj(jsonOf(Buffer.from(line))) : undefined
      const [summary, leaf] = [text(value?.['summary']), text(value?.['leafUuid'])]
      if (summary && leaf) summaries.set(leaf, summary)
    }
  }
  return summaries
}

async function* readSession(
  file: ExportFile,
  beside: RelatedFiles,
  isAlone: boolean,
  context: FormatContext,
): AsyncIterable<ImportItem> {
  // In a function of its own, so that the session's tables are freed before the conversation is stored.
  const item = yield* parseSession(file, beside, isAlone, context)
  if (item) yield item
}

async function* parseSession(
  file: ExportFile,
  beside: RelatedFiles,
  isAlone: boolean,
  context: FormatContext,
): AsyncGenerator<ImportItem, ImportItem | undefined> {
  const session = claudeCodeSession(context, fileStem(file.path))
  for (const part of [file, ...beside.agents]) {
    const agent = part === file ? undefined : fileStem(part.path).replace(/^agent-/i, '')
    const broken = yield* readLines(session, part, isAlone, context, agent)
    if (broken) return broken
  }
  for (const output of beside.outputs) await session.output(fileStem(output.path), output)
  const conversation = await session.finish(beside.summaries)
  if (!conversation) return undefined
  const ref = conversation.title ? `${file.path} “${conversation.title}”` : file.path
  return {
    type: 'conversation',
    ref,
    conversation,
    ...(!isAgent(file) && { files: [file, ...beside.agents, ...beside.outputs] }),
  }
}

/** Adds a file's lines to the session. Returns an `unreadable` entry on failure, so the caller can skip the whole session. */
async function* readLines(
  session: ClaudeCodeSession,
  file: ExportFile,
  isAlone: boolean,
  context: FormatContext,
  agent?: string,
): AsyncGenerator<ImportItem, ImportItem | undefined> {
  try {
    for await (const line of jsonLines(file, context.signal, agent === undefined ? context.onLineOf?.(file) : undefined)) {
      if ('value' in line) await session.add(line.number, line.value, agent)
      else {
        // A killed session ends in a truncated line. Preserve its text.
        if (line.text !== undefined) session.keep({ file: baseName(file.path), line: line.number, text: line.text })
        yield brokenLine(file, line)
      }
    }
    return undefined
  } catch (error) {
    return damaged(isAlone, error)
  }
}
