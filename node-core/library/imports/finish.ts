/** The steps between every format's reader and the store. */

import { type Conversation, documentKindOf, type Json } from '../../contract/content.ts'
import { type ImportReason, importReason } from '../../contract/library/import-reasons.ts'
import { agentNameOf, doubtsIn, type UnknownShape } from '../../contract/library/not-understood.ts'
import { isPlaceholderTitle } from '../../contract/library/title.ts'
import { restateAuthors, stateAuthors } from './authors.ts'
import { linkContinuation } from './continuation.ts'
import { noteDoubts } from './doubts.ts'
import type { Format, FormatContext, ImportItem } from './formats/format.ts'
import { put } from './formats/message-builders.ts'
import { showCarried } from './formats/shared/carried.ts'
import { showReplies } from './formats/shared/replies.ts'
import { removeStrayMarkers } from './formats/shared/stray-markers.ts'
import { noteUnknown, unknownIn } from './formats/shared/unknown.ts'
import { lossesIn } from './lost-text.ts'
import { recordOriginals, recordOrigins } from './origins.ts'
import { matchPositionalIds } from './positional-ids.ts'
import { completeResults, stateFileOrigins } from './results/index.ts'
import { activePath } from './rules.ts'
import { stateSteps, workOf } from './steps.ts'
import { fallbackTitle } from './titles.ts'

interface Noticed {
  findings: ImportReason[]
  shapes: UnknownShape[]
}

export const isDocument = (conversation: Conversation): boolean => documentKindOf(conversation) !== undefined

/** Services name a chat after its first message. */
const isNamedButEmpty = (conversation: Conversation): boolean =>
  !isDocument(conversation) &&
  !isPlaceholderTitle(conversation.title || 'Untitled') &&
  conversation.messages.every(({ parts }) => parts.length === 0)

/** Changes the conversation in place. */
export async function finishConversation(
  { conversation, repaired = [], sourceText }: Extract<ImportItem, { type: 'conversation' }>,
  format: Pick<Format, 'source' | 'titleFromPrompt'> | undefined,
  { thread, find }: Pick<FormatContext, 'thread' | 'find'>,
): Promise<Noticed> {
  if (thread && format?.source !== 'vivim' && !isDocument(conversation)) await matchPositionalIds(conversation, thread)
  const program = agentNameOf(format?.source ?? '')
  // An export may have been made by an earlier release.
  const isExported = format?.source === 'vivim' && agentNameOf(conversation.source) !== undefined
  if (isExported) restateAuthors(conversation)
  else if (format?.source !== 'vivim') stateAuthors(conversation)
  stateSteps(conversation)
  completeResults(conversation)
  if (format?.source === 'vivim' && workOf(conversation)) recordOrigins(conversation)
  if (conversation.source === 'chatgpt') recordOriginals(conversation)
  const endedCalls = program ? showReplies(conversation) : undefined
  const { findings, shapes }: Noticed = program ? unknownInSession(conversation, program, repaired) : { findings: [], shapes: [] }
  findings.push(...repaired)
  if (format?.source !== 'vivim') {
    if (program || workOf(conversation) || conversation.project?.id.match(/[\\/]/)) recordOrigins(conversation)
    stateFileOrigins(conversation)
    linkContinuation(conversation)
    showCarried(conversation, endedCalls)
    removeStrayMarkers(conversation)
    const path = activePath(conversation)
    noteDoubts(conversation, path)
    if (!isDocument(conversation)) findings.push(...lossesIn(conversation, path, sourceText))
    if (isNamedButEmpty(conversation)) findings.push(importReason('chat-empty'))
  }
  if (format?.titleFromPrompt && !conversation.title)
    put(conversation, 'title', fallbackTitle(conversation, (await find?.(conversation.source, conversation.key))?.title))
  return { findings: [...findings, ...doubtsIn(unknownIn(conversation))], shapes }
}

function unknownInSession(conversation: Conversation, program: string, repaired: readonly ImportReason[]): Noticed {
  const unknown: Json[] = []
  for (const { parts } of conversation.messages) for (const part of parts) if (part.type === 'unknown') unknown.push(part.raw)
  noteUnknown(conversation, unknown)
  const { records = 0, missingHistory = false, shapes = [] } = unknownIn(conversation) ?? {}
  const findings: ImportReason[] = []
  if (records > 0) findings.push(importReason('records-unknown', { program, records }))
  if (missingHistory && !repaired.some(({ code }) => code === 'compacted')) findings.push(importReason('history-missing'))
  return { findings, shapes }
}
