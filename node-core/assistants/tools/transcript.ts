/** A path of a conversation as an assistant reads it: without credentials, and without what VIVIM itself told an agent. */

import { LRUCache } from 'lru-cache'
import type { Part, Role } from '../../contract/content.ts'
import { MINUTE } from '../../contract/durations.ts'
import { type UnitId, unitIdOf } from '../../contract/ids.ts'
import { authorsOf, categoryOf } from '../../contract/library/authors.ts'
import { describeDoubt } from '../../contract/library/document-doubt.ts'
import { type OpenPath, type PathMessage, type Unit, unitsOf } from '../../library/conversations/index.ts'
import { type AssistantFilter, type AssistantText, filterEdited, fromChecked } from '../../library/redaction/index.ts'
import type { OpenSession } from '../../library/sessions/index.ts'
import { stepOf, stepsIn, type ToolUnit, toolUnitOf } from '../../text/tools/steps.ts'

export interface TranscriptUnit<Text = AssistantText> {
  unit: UnitId
  role: Role
  kind: Unit['kind']
  name: Text | undefined
  text: Text
  /** What stands for it when only the talk is read: the text, one line for a step, or nothing. */
  talk: Text | undefined
  /** Why a document may differ from the original. */
  doubt: Text | undefined
  failed: boolean
  hidden: boolean
  recalled: boolean
}

export type TranscriptCache = LRUCache<string, TranscriptUnit[]>

/** Keeps transcripts while an assistant reads their pages. The size is in characters. */
export const createTranscriptCache = (): TranscriptCache =>
  new LRUCache({
    maxSize: 32_000_000,
    sizeCalculation: (units) => units.reduce((sum, { text }) => sum + 100 + text.length, 1),
    ttl: 2 * MINUTE,
    ttlAutopurge: true,
    updateAgeOnGet: true,
  })

const STEP_LINE = 160

/** A command as it was typed, an edit as a diff, and any other input as JSON. */
function callText(call: ToolUnit): string {
  // The filter keeps no stated diff, so an edit is read from the checked input.
  const step = stepOf(
    call.steps?.length && call.steps.every(({ kind }) => kind === 'shell') ? call : { ...call, steps: undefined },
  )
  if (step.kind === 'shell') return step.command
  if (step.kind === 'edit') return step.changes.map(({ path, lines }) => [path, ...lines].join('\n')).join('\n\n')
  return typeof call.data === 'string' ? call.data : JSON.stringify(call.data)
}

function stepLine(call: ToolUnit, text: string): string {
  const step = stepOf(call)
  const line = step.kind === 'edit' ? step.changes.map(({ path }) => path).join(', ') : text.slice(0, 4 * STEP_LINE)
  return shortened(line, STEP_LINE)
}

/** One line of at most `length` characters. */
export function shortened(text: string, length: number): string {
  const line = text.replaceAll(/\s+/g, ' ').trim()
  return line.length > length ? `${line.slice(0, length - 1).replace(/\p{Surrogate}$/u, '')}…` : line
}

function nameOf(part: Part | undefined): string | undefined {
  if (part?.type === 'artifact') return part.id
  return part?.type === 'unknown' ? part.kind : part && 'name' in part ? part.name : undefined
}

/** The texts of a redacted part's units. If a credential spanned several or an edit changed their number, the first one gets the whole text. */
function unitTexts(part: Part, count: number): string[] {
  const texts = unitsOf({ parts: [part] }).map(({ text }) => text)
  return texts.length === count ? texts : [texts.join('')]
}

function unitsOfMessage(stored: PathMessage, { id, role, hidden, folded, parts }: PathMessage): TranscriptUnit<string>[] {
  const tools = parts.map((part): ToolUnit => ({ ...toolUnitOf(part), name: nameOf(part) }))
  const storedTools = stored.parts.map(toolUnitOf)
  const failures = new Set(
    stepsIn(storedTools).flatMap(({ state, call, result }) =>
      state === 'failed' || result?.error ? [call, result ?? call] : [],
    ),
  )
  const authors = authorsOf(stored)
  return [...Map.groupBy(unitsOf(stored), ({ part }) => part)].flatMap(([at, units]) => {
    const [part, tool] = [parts[at], tools[at]]
    if (!part || !tool) return []
    const texts = part === stored.parts[at] ? units.map(({ text }) => text) : unitTexts(part, units.length)
    const isTalk = categoryOf(authors[at] ?? 'program', part.type, folded) === 'said'
    const doubt = part.type === 'artifact' && part.doubt ? describeDoubt(part.doubt) : undefined
    return units.map(({ index, kind, recalled = false }, n) => {
      // The user may have taken the call out.
      const text = part.type === 'tool-call' ? callText(tool) : (texts[n] ?? '')
      const talk = part.type === 'tool-call' ? stepLine(tool, text) : isTalk ? (kind === 'attachment' ? '' : text) : undefined
      const failed = tool.error === true || failures.has(storedTools[at] ?? tool)
      return { unit: unitIdOf(id, index), role, kind, name: tool.name, text, talk, doubt, failed, hidden, recalled }
    })
  })
}

/** One element for each unit of the path. The whole path is checked at once, so no page can cut a credential in two. */
export async function transcriptOf(session: OpenSession, path: OpenPath, filter: AssistantFilter): Promise<TranscriptUnit[]> {
  const messages = await (await session.storedPath(path.leaf ?? undefined)).messages()
  const known = (await session.knownCredentials())?.positions
  const filtered = session.edits
    ? await filterEdited(filter, messages, await path.messages())
    : await filter.messages(messages, ({ ordinal }) => known?.get(ordinal))
  return messages.flatMap((stored, at) => {
    const message = filtered[at]
    return message ? fromChecked(message, (checked) => unitsOfMessage(stored, checked)) : []
  })
}
