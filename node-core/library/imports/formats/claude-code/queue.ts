/** Recovers prompts that were typed while the agent worked and appear only in `queue-operation` lines. */
import type { Conversation, Json, JsonObject, Message } from '../../../../contract/content.ts'
import { withoutInjected } from '../../../../text/injected.ts'
import { objects, str, time } from '../fields.ts'
import type { FormatContext } from '../format.ts'
import { emptyMessage, put } from '../message-builders.ts'
import { digestOf } from '../shared/linear.ts'

interface Queued {
  id: string
  text: string
  time: number | undefined
  /** The latest message when the prompt was typed. */
  after: Message | undefined
  /** Set if the person took it back into the editor. */
  withdrawn?: boolean
}

/** How many later prompts are searched for a queued one. Bounds the comparisons. */
const LOOK_AHEAD = 200

export interface PromptQueue {
  add(line: JsonObject, after: Message | undefined): void
  /** Inserts the prompts that no later message holds. */
  addMissing(conversation: Conversation, context: FormatContext): Promise<void>
}

export const textIn = (content: Json | undefined): string =>
  str(content) ??
  objects(content)
    .flatMap((block) => str(block['text']) ?? [])
    .join('\n')

export function promptQueue(): PromptQueue {
  const queued = new Map<string, Queued>()
  return {
    add(line, after) {
      const text = withoutInjected(textIn(line['content'])).trim()
      // Commands are logged when they run.
      if (text === '' || /^[/!]/.test(text)) return
      const id = `queued-${digestOf([line['timestamp'], text])}`
      if (line['operation'] === 'enqueue' && !queued.has(id)) queued.set(id, { id, text, time: time(line['timestamp']), after })
      else if (line['operation'] === 'popAll')
        for (const prompt of [...queued.values()].slice(-LOOK_AHEAD)) prompt.withdrawn ||= text.includes(prompt.text)
    },

    async addMissing(conversation, context) {
      if (queued.size === 0) return
      const { messages } = conversation
      const places = new Map(messages.map((message, at) => [message, at]))
      const prompts = messages.filter(({ role }) => role !== 'assistant')
      const isDelivered = ({ text, after }: Queued): boolean => {
        const from = prompts.findIndex((message) => !after || (places.get(message) ?? 0) > (places.get(after) ?? 0))
        const later = from < 0 ? [] : prompts.slice(from, from + LOOK_AHEAD)
        return later.some(({ parts }) =>
          parts.some(
            (part) =>
              part.type === 'text' &&
              [part.text, ...(part.author ? [withoutInjected(part.text)] : [])].some((one) => holdsLines(one, text)),
          ),
        )
      }
      const isStored = await context.storedIds?.(conversation.source, conversation.key)
      const following = new Map<string | null, Message[]>()
      for (const prompt of queued.values()) {
        const missing = !prompt.withdrawn && !isDelivered(prompt)
        if (!missing && !isStored?.(prompt.id)) continue
        const before = prompt.after?.id ?? null
        const chain = following.get(before) ?? []
        const message = emptyMessage(prompt.id, chain.at(-1)?.id ?? before, 'user')
        put(message, 'time', prompt.time)
        // A prompt that was stored while it still waited is emptied once the session has its own copy.
        if (missing) message.parts.push({ type: 'text', text: prompt.text })
        else message.hidden = true
        following.set(before, [...chain, message])
      }
      const endOf = (id: string | null): string | undefined => following.get(id)?.at(-1)?.id
      for (const message of messages) message.parent = endOf(message.parent) ?? message.parent
      put(conversation, 'current', endOf(conversation.current ?? null))
      conversation.messages = [
        ...(following.get(null) ?? []),
        ...messages.flatMap((message) => [message, ...(following.get(message.id) ?? [])]),
      ]
    },
  }
}

/** Queued prompts may be delivered together, one per line. */
const holdsLines = (whole: string, lines: string): boolean => `\n${whole.trim()}\n`.includes(`\n${lines}\n`)
