/** Joins a Codex thread's files into one message tree. Turns that were taken back become branches. */

import type { Conversation, Message } from '../../../../contract/content.ts'
import type { ExistingMessage } from '../../../../ports/intake.ts'
import { num, obj } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { put } from '../message-builders.ts'
import { digestOf, endAt } from '../shared/linear.ts'
import { addUnknown, unknownIn } from '../shared/unknown.ts'
import { isCopy } from './copies.ts'
import type { Rollout } from './session.ts'

const contentOf = ({ role, parts }: Message): string => digestOf([role, parts])

/**
 * `ancestors` is the history that a fork inherits, oldest first. `main` is the conversation that started this thread, if it is
 * a subagent.
 */
export async function joinRollouts(
  files: readonly Rollout[],
  ancestors: readonly Rollout[],
  main: Conversation | undefined,
  context: FormatContext,
): Promise<Conversation | undefined> {
  const rollouts = files.toSorted(
    (a, b) =>
      Number(continues(a)) - Number(continues(b)) ||
      (a.conversation.created ?? 0) - (b.conversation.created ?? 0) ||
      b.conversation.messages.length - a.conversation.messages.length,
  )
  const first = rollouts[0]?.conversation
  if (!first) return undefined
  const stored = (await context.thread?.('codex', first.key))?.messages ?? []
  const inherited = new Set(main && rollouts.some(({ inherits }) => inherits) ? main.messages.map(contentOf) : [])
  const assignId = idAssigner(stored, isCopy(first))
  const joined: Conversation = { ...first, messages: [] }
  /** The position up to which the history has been read. */
  let reached = 0
  /** The active path. */
  const path: { message: Message; ordinal: number }[] = []
  const earlier = new Set<string>()
  let outside: string | null = null

  function rollBack(turns = 0): void {
    for (let left = turns; left > 0 && path.length > 0;) if (path.pop()?.message.role === 'user') left--
  }

  for (const [at, rollout] of [...ancestors, ...rollouts].entries()) {
    /** Negative for an ancestor. */
    const index = at - ancestors.length
    const { conversation, meta, ordinals, rollbacks } = rollout
    const end = num(obj(meta['history_base'])?.['end_ordinal_exclusive'])
    while (end !== undefined && (path.at(-1)?.ordinal ?? -1) >= end) path.pop()
    rollBack(rollbacks.get(undefined))
    const ownFrom = (main && num(meta['subagent_history_start_ordinal'])) ?? 0
    const file = digestOf(index < 0 ? [conversation.key, end] : [conversation.created, end]).slice(0, 8)
    let copying = true
    for (const message of conversation.messages) {
      const ordinal = ordinals.get(message) ?? path.at(-1)?.ordinal ?? ownFrom
      const timed = rollouts.length > 1 ? `${message.time}/${contentOf(message)}` : ''
      const copied =
        ordinal < ownFrom || (index > 0 && earlier.has(timed)) || (inherited.size > 0 && inherited.has(contentOf(message)))
      if (copying && copied) continue
      // Codex writes its own context before and between copied turns.
      if (!message.folded) copying = false
      earlier.add(timed)
      message.id = index < 0 ? `${file}:${message.id}` : assignId(message, file, index === 0 && !continues(rollout))
      // Without the thread's earlier files, continue from the stored messages.
      if (joined.messages.length === 0) outside = lastBefore(stored, message)
      message.parent = path.at(-1)?.message.id ?? outside
      joined.messages.push(message)
      path.push({ message, ordinal })
      rollBack(rollbacks.get(message))
    }
    const missingHistory = end !== undefined && end > reached && !main && (at > 0 || outside === null)
    addUnknown(joined, { ...(index !== 0 && unknownIn(conversation)), missingHistory })
    reached = Math.max(reached, rollout.end)
    if (index < 0) continue
    for (const field of ['title', 'model'] as const) put(joined, field, conversation[field])
    if ((conversation.updated ?? 0) > (joined.updated ?? 0)) put(joined, 'updated', conversation.updated)
    if (index > 0 && conversation.extra) joined.extra = { ...joined.extra, [`file ${file}`]: conversation.extra }
  }
  // Token counts need it, to tell an inherited response from an equal one of another thread.
  const root = ancestors[0] && (ancestors[0].meta['forked_from_id'] ?? ancestors[0].conversation.key)
  if (root && root !== (first.extra?.['forked_from_id'] ?? first.key)) joined.extra = { ...joined.extra, rootThread: root }
  if (outside !== null && rollouts[0] && continues(rollouts[0])) delete joined.created
  endAt(joined, path.at(-1)?.message.id)
  return joined
}

/** Whether the file says that it follows another. A fork's first file refers to the thread that it was forked from. */
function continues({ meta }: Rollout): boolean {
  const base = obj(meta['history_base'])?.['thread_id']
  return base !== undefined && base !== meta['forked_from_id']
}

function lastBefore(stored: readonly ExistingMessage[], { id, time = 0 }: Message): string | null {
  // The prompt for a goal or a command is put before the message again later.
  const known =
    stored.find((other) => other.id === `${id}-goal` || other.id === `${id}-command`) ?? stored.find((other) => other.id === id)
  if (known) return known.parent
  // A subagent's ids have a slash.
  const before = stored.filter((other) => (other.time ?? time) < time && !other.id.includes('/'))
  return before.toSorted((a, b) => (a.time ?? 0) - (b.time ?? 0)).at(-1)?.id ?? null
}

/**
 * Line numbers repeat across a thread's files, so all but the first file prefix theirs. A stored bare number stays with the
 * message that it holds, which its time identifies, so that notes keep their place and nothing is stored twice. `isRedated`: the first
 * file's messages are stored with other times than it has.
 */
function idAssigner(
  stored: readonly ExistingMessage[],
  isRedated: boolean,
): (message: Message, file: string, isFirst: boolean) => string {
  const times = new Map(stored.map(({ id, time }) => [id, time]))
  const taken = new Set<string>()
  return ({ id, time }, file, isFirst) => {
    const prefixed = `${file}:${id}`
    if (times.has(prefixed) || taken.has(id) || !(times.has(id) && !(isRedated && isFirst) ? times.get(id) === time : isFirst))
      return prefixed
    taken.add(id)
    return id
  }
}
