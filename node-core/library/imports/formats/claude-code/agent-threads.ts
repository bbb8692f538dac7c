/** Builds a Claude Code session's message tree. Each subagent thread is collapsed under the call that started it. */
import type { JsonObject, Message, Role } from '../../../../contract/content.ts'
import { text, time } from '../fields.ts'
import { emptyMessage, put, uniqueIds } from '../message-builders.ts'
import { markInjected } from '../shared/injected.ts'
import { orderTree } from '../tree.ts'
import { isFromChannel, isFromProgram } from './authors.ts'

/** The main thread or a subagent's thread. */
export interface AgentThread {
  readonly agent: string | undefined
  /** The most recently started message. */
  last: Message | undefined
  /** Assistant messages by API response id. */
  readonly answers: Map<string, Message>
}

export interface AgentThreads {
  /** Returns the thread of `agent`, or the main thread for undefined. */
  of(agent: string | undefined): AgentThread
  /** Maps a line id to the message containing that line. */
  readonly byLine: Map<string, Message>
  /** Messages that started subagents, by agent id (`starts`) and by prompt (`prompts`). */
  readonly starts: Map<string, Message>
  readonly prompts: Map<string, Message>
  /**
   * After a retried request, Claude Code links what follows the answer to the error record instead. Call this for each line, before
   * `begin`, to move that link to the answer.
   */
  followRetry(line: JsonObject, strand: AgentThread): void
  /** Creates a message for `line` under its parent. `number` is the line number. */
  begin(number: number, line: JsonObject, role: Role, strand: AgentThread): Message
  /** Returns all messages, parents first, and the main thread's last message id. */
  settle(): { messages: Message[]; current: string | undefined }
}

/** A subagent's first message. Its parent is resolved after all lines are read. */
interface SubagentRoot {
  message: Message
  agent: string
  before: Message | undefined
}

/** Bounds the search for a turn's start, in messages. */
const MAX_TURN_LENGTH = 5000

const isInterruption = ({ parts: [part] }: Message): boolean =>
  part?.type === 'text' && part.text.startsWith('[Request interrupted')

export function createAgentThreads(): AgentThreads {
  const messages: Message[] = []
  /** Main-thread messages. */
  const dialogue: Message[] = []
  const unique = uniqueIds()
  const byLine = new Map<string, Message>()
  const starts = new Map<string, Message>()
  const prompts = new Map<string, Message>()
  const beginnings: SubagentRoot[] = []
  const strands = new Map<string | undefined, AgentThread>()
  /** The ids of error records and of the notes under them. */
  const errors = new Set<string>()
  let linked = false

  const of = (agent: string | undefined): AgentThread => {
    return strands.getOrInsertComputed(agent, () => ({ agent, last: undefined, answers: new Map() }))
  }
  const main = of(undefined)

  /** Finds the message that started a subagent: by agent id, then prompt, then timestamp. */
  const placeOf = ({ message, agent, before }: SubagentRoot): Message | undefined => {
    const prompt = message.parts.find((part) => part.type === 'text')
    const start = starts.get(agent) ?? (prompt?.type === 'text' ? prompts.get(prompt.text) : undefined)
    if (start) return start
    const { time: at } = message
    return dialogue.findLast((other) => other.time !== undefined && at !== undefined && other.time <= at) ?? before
  }
  const ordered = (current: string | undefined) =>
    orderTree(
      messages.map((message) => ({ id: message.id, parent: message.parent, message })),
      current,
    )

  /** Whether `last` descends from `start` without a prompt between them. */
  const isSameTurn = (start: Message | undefined, last: Message): boolean => {
    let wanted: string | null = last.id
    for (let at = messages.length - 1; at >= Math.max(0, messages.length - MAX_TURN_LENGTH); at--) {
      const message = messages[at]
      if (message?.id !== wanted) continue
      if (message === start) return true
      if (message.role === 'user' && !message.hidden && !isInterruption(message)) break
      wanted = message.parent
    }
    return false
  }

  return {
    of,
    byLine,
    starts,
    prompts,

    followRetry({ type, subtype, uuid, parentUuid }, { last }) {
      const parent = text(parentUuid) ?? ''
      if (type === 'assistant' || (subtype !== 'api_error' && !errors.has(parent))) return
      if (type !== 'user' && typeof uuid === 'string') errors.add(uuid)
      if (last && errors.has(parent) && isSameTurn(byLine.get(parent), last)) byLine.set(parent, last)
    },

    begin(number, line, role, strand) {
      const written = text(line['parentUuid']) ?? text(line['logicalParentUuid'])
      const known = written === undefined ? undefined : byLine.get(written)
      linked ||= known !== undefined && strand === main
      // Fall back to file order if the parent line is lost or in another session.
      const linkedParent = known ?? (written === undefined ? undefined : strand.last)
      // A compaction's link can point to before an earlier compaction, which would cut off the turns in between.
      const followsLast =
        line['subtype'] === 'compact_boundary' ||
        (line['subtype'] === 'api_error' && strand.last && isSameTurn(known, strand.last))
      const parent = followsLast ? (strand.last ?? linkedParent) : linkedParent
      const message = emptyMessage(unique(text(line['uuid']) ?? `line-${number}`), parent?.id ?? null, role)
      put(message, 'time', time(line['timestamp']))
      if (line['isMeta'] === true && !isFromChannel(line)) message.hidden = true
      if (role === 'user' && (line['isCompactSummary'] === true || isFromProgram(line))) markInjected(message)
      if (strand.agent === undefined) dialogue.push(message)
      else {
        message.folded = true
        if (role === 'assistant') message.author = strand.agent
        if (!parent) beginnings.push({ message, agent: strand.agent, before: main.last })
      }
      messages.push(message)
      strand.last = message
      return message
    },

    settle() {
      // The oldest files and some third-party copies have no parent links, so use file order.
      if (!linked) for (const [index, message] of dialogue.entries()) message.parent = dialogue[index - 1]?.id ?? null
      if (main.last) for (const beginning of beginnings) beginning.message.parent = placeOf(beginning)?.id ?? null
      // A subagent file imported alone is a normal conversation, so expand its messages.
      else for (const message of messages) if (message.role === 'user' || message.role === 'assistant') delete message.folded

      const current = main.last?.id ?? messages.at(-1)?.id
      // Only a subagent's first message can precede its parent.
      if (beginnings.length === 0) return { messages, current }
      let tree = ordered(current)
      if ('reason' in tree) {
        for (const { message } of beginnings) message.parent = null
        tree = ordered(current)
      }
      return { messages: 'reason' in tree ? messages : tree.messages, current }
    },
  }
}
