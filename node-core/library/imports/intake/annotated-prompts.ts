/**
 * Notes, edits and tags name a unit by its index in the message. Version 0.1.0 stored injected text inside prompts, and removing
 * it would move them to other text. Such a prompt keeps its stored parts. Sharing still leaves the injected text out.
 * An answer whose tool content is now set apart keeps one part for each of its stored units.
 */

import type { Conversation, Message, Part } from '../../../contract/content.ts'
import { toBase32 } from '../../../contract/ids.ts'
import { isAgentSession } from '../../../contract/library/agent-sources.ts'
import { findInjected } from '../../../text/injected.ts'
import {
  conversationHash,
  conversationIdFor,
  findRow,
  messageKeyFor,
  openNote,
  taggingsIn,
  unitsOf,
  visibleContributions,
} from '../../conversations/index.ts'
import { alignUnits } from './align-units.ts'
import type { AnnotationDeps } from './annotations.ts'
import { type UnitReference, unitReferences } from './unit-references.ts'

export type PromptKeeperDeps = Pick<AnnotationDeps, 'account' | 'reader' | 'keys'>

const selectAnnotated = `SELECT conversation FROM note WHERE account = ? AND deleted = 0 AND conversation > 0
  UNION SELECT conversation FROM tagging WHERE account = ? AND is_on = 1`

/** The indexes of the units that have a note or tag, by the key of their message. */
async function annotatedMessages({ account, reader, keys }: PromptKeeperDeps, local: number): Promise<Map<string, number[]>> {
  const notes = await reader.all<{ name: Uint8Array; sealed: Uint8Array }>(
    'SELECT name, sealed FROM note WHERE account = ? AND conversation = ? AND deleted = 0 AND sealed IS NOT NULL',
    [account.id, local],
  )
  const annotations = [
    ...notes.map(({ name, sealed }) => openNote(account.id, keys, name, sealed)),
    ...(await taggingsIn({ reader, keysOf: () => keys }, account, local)),
  ]
  const units = new Map<string, number[]>()
  for (const { target } of annotations)
    if (target?.message && target.unit !== undefined) units.getOrInsert(target.message.toHex(), []).push(target.unit)
  return units
}

/** Whether `stored` holds injected text that `fresh` has set apart. */
const wasSeparated = (stored: Message, fresh: Message): boolean =>
  fresh.parent === `${fresh.id}-injected` ||
  (!!fresh.extra?.['injected'] && !stored.extra?.['injected']) ||
  stored.parts.some((part) => part.type === 'unknown' || (part.type === 'text' && findInjected(part.text).length > 0))

/** Returns a function that restores the stored parts of a conversation's annotated prompts, in place. */
export function createPromptKeeper(deps: PromptKeeperDeps): (conversation: Conversation) => Promise<void> {
  const { account, reader, keys } = deps
  let annotated: Set<number> | undefined
  let references: Map<string, UnitReference[]> | undefined
  return async ({ source, key, messages }) => {
    annotated ??= new Set(
      (await reader.all<{ conversation: number }>(selectAnnotated, [account.id, account.id])).map((row) => row.conversation),
    )
    // No reader of sessions renumbers what a star or a share names, and sessions are imported at every turn.
    if (!isAgentSession(source)) references ??= await unitReferences(deps)
    if (annotated.size === 0 && !references?.size) return
    const id = conversationIdFor(account.did, source, key)
    const named = references?.get(toBase32(id)) ?? []
    const row = await findRow(reader, account.id, conversationHash(keys, id))
    if (!row || !(annotated.has(row.id) || named.length > 0)) return
    const marked = await annotatedMessages(deps, row.id)
    for (const { message, unit } of named) marked.getOrInsert(message, []).push(unit)
    if (marked.size === 0) return
    const stored = new Map<string, Message>()
    for (const { value } of await visibleContributions(reader, account.id, keys, row.id))
      for (const message of value()?.messages ?? [])
        if ('parts' in message && marked.has(messageKeyFor(message.id))) stored.set(message.id, message)
    // Repairing a transcript can move a paragraph into a turn of its own.
    const isTranscript = source === 'transcript' || source === 'cursor'
    for (const [index, message] of messages.entries()) {
      const old = stored.get(message.id)
      if (old?.role === 'user' && wasSeparated(old, message)) messages[index] = withParts(message, old)
      else if (old && !(old.role === 'assistant' && keepUnits(old, message, messages)))
        alignUnits(old, message, marked.get(messageKeyFor(message.id)) ?? [], isTranscript)
    }
  }
}

/** Markup that SpecStory writes into an answer beside the model's words. */
const markup = /^[ \t]*(?:<tool-use[ >]|<think>|<details>|Tool use: |Read file: |_\*\*)/gm
const countMarkup = ({ parts }: Message): number =>
  parts.flatMap((part) => (part.type === 'text' && part.text.match(markup)) || []).length

/** Gives `fresh` the stored units if it was split or held such markup, and says so. Text that it lacks becomes tool content. */
function keepUnits(stored: Message, fresh: Message, messages: readonly Message[]): boolean {
  const rest = messages.filter(({ id }) => id.startsWith(`${fresh.id}-rest`))
  const heldMarkup = countMarkup(stored) > countMarkup(fresh)
  const texts = ({ parts }: Message): number => parts.filter(({ type }) => type === 'text').length
  const wasWhole = rest.length > 0 && texts(stored) > texts(fresh)
  if (!wasWhole && !stored.extra?.['keptUnits'] && !heldMarkup) return false
  const own = [fresh, ...rest].flatMap(({ parts }) => parts.flatMap((part) => (part.type === 'text' ? part.text : []))).join('\n')
  fresh.parts = unitsOf(stored).flatMap(({ part, text }): Part | Part[] => {
    const whole = stored.parts[part]
    if (whole?.type !== 'text') return whole ?? []
    return { type: (wasWhole && !heldMarkup) || own.includes(text.trim()) ? 'text' : 'tool-result', text }
  })
  fresh.extra = { ...fresh.extra, keptUnits: true }
  for (const copy of wasWhole || heldMarkup ? rest : []) copy.hidden = true
  return true
}

/** Leaves out `extra.injected`, so that the next import recognizes the prompt again. */
function withParts(message: Message, { parts, extra }: Message): Message {
  const { extra: _extra, ...rest } = message
  return extra ? { ...rest, parts, extra } : { ...rest, parts }
}
