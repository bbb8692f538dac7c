/** Merges a subagent's conversation into the session that started it. */
import type { Conversation, Message } from '../../../../contract/content.ts'
import type { FormatContext, ImportItem } from '../format.ts'
import { addUnknown, unknownIn } from './unknown.ts'

/** The message that started the subagent: the tool call that holds its prompt, or else the last message before it. */
function starterOf(parent: Conversation, { messages, created }: Conversation): Message | undefined {
  const prompt = messages.find(({ role }) => role === 'user')?.parts.find((part) => part.type === 'text')?.text
  const quoted = JSON.stringify(prompt ?? null)
  const caller =
    prompt &&
    parent.messages.find(({ parts }) =>
      parts.some((part) => part.type === 'tool-call' && JSON.stringify(part.input).includes(quoted)),
    )
  const main = parent.messages.filter(({ folded }) => !folded)
  return caller || (main.findLast(({ time }) => time !== undefined && created !== undefined && time <= created) ?? main.at(-1))
}

/**
 * Adds the subagent's messages as a collapsed branch. `parent.current` must be set. A subagent that is already stored as a
 * conversation may have notes and shares, so it is not merged: it is returned, archived, to be stored again.
 */
async function adoptSubagent(
  parent: Conversation,
  child: Conversation,
  context: FormatContext,
): Promise<Conversation | undefined> {
  if (await context.find?.(child.source, child.key)) return { ...child, archived: true }
  const starter = starterOf(parent, child)?.id ?? null
  const cwd = child.project?.id
  const subagent = cwd && cwd !== parent.project?.id ? { ...child.extra, cwd } : child.extra
  const idOf = (id: string): string => `${child.key}/${id}`
  for (const [at, message] of child.messages.entries())
    parent.messages.push({
      ...message,
      id: idOf(message.id),
      parent: message.parent === null ? starter : idOf(message.parent),
      folded: true,
      ...(message.role === 'assistant' && { author: child.title ?? child.key }),
      ...(at === 0 && subagent && { extra: { ...message.extra, subagent } }),
    })
  addUnknown(parent, { ...unknownIn(child), missingHistory: false })
  if (child.updated !== undefined) parent.updated = Math.max(parent.updated ?? 0, child.updated)
  return undefined
}

export interface SessionLink {
  id: string
  /** Its location, for the report. */
  ref: string
  /** The session that started this one, if it is a subagent. */
  parent: string | undefined
}

/** Groups sessions with all their subagents. The main session comes first. One whose parent is missing is a main session. */
function sessionFamilies<T extends SessionLink>(sessions: readonly T[]): T[][] {
  const ids = new Set(sessions.map(({ id }) => id))
  const children = Map.groupBy(sessions, ({ parent }) => parent)
  const seen = new Set<T>()
  const families: T[][] = []
  // Sessions in a cycle have no main session, so the first of them becomes one.
  for (const main of [...sessions.filter(({ parent }) => parent === undefined || !ids.has(parent)), ...sessions]) {
    if (seen.has(main)) continue
    const family = [main]
    seen.add(main)
    for (const { id } of family)
      for (const child of children.get(id) ?? []) {
        if (!seen.has(child)) family.push(child)
        seen.add(child)
      }
    families.push(family)
  }
  return families
}

/** Yields each main session with its subagents merged in. `read` also gets the main session when it reads a subagent. */
export async function* withSubagents<T extends SessionLink>(
  sessions: readonly T[],
  read: (session: T, main: Conversation | undefined) => AsyncGenerator<ImportItem, Conversation | undefined>,
  context: FormatContext,
): AsyncGenerator<ImportItem> {
  for (const family of sessionFamilies(sessions)) {
    let main: Extract<ImportItem, { type: 'conversation' }> | undefined
    for (const session of family) {
      context.signal.throwIfAborted()
      const conversation = yield* read(session, main?.conversation)
      if (!conversation) continue
      const ref = conversation.title ? `${session.ref} “${conversation.title}”` : session.ref
      const separate = main && (await adoptSubagent(main.conversation, conversation, context))
      if (separate) yield { type: 'conversation', ref, conversation: separate }
      main ??= { type: 'conversation', ref, conversation }
    }
    if (main) yield main
  }
}

/**
 * For programs that write a subagent's messages between the session's own. Makes a collapsed branch of each subagent, in place.
 * `agents` names the subagent of such a message, and `callers` the message that started each.
 */
export function foldSubagents(
  conversation: Conversation,
  agents: ReadonlyMap<Message, string>,
  callers: ReadonlyMap<string, Message>,
): void {
  const latest = new Map<string | undefined, Message>()
  for (const message of agents.size > 0 ? conversation.messages : []) {
    const agent = agents.get(message)
    message.parent = (latest.get(agent) ?? callers.get(agent ?? '') ?? latest.get(undefined))?.id ?? null
    latest.set(agent, message)
    if (agent === undefined) conversation.current = message.id
    else message.folded = true
  }
}
