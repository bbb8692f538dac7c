/** Has a session's source state its steps. It uses only what is kept with a conversation, so it works on stored ones too. */
import type { Conversation } from '../../contract/content.ts'
import { isSpecStory } from '../../contract/library/agent-sources.ts'
import type { SessionWork } from './formats/format.ts'
import { descriptors } from './formats/index.ts'
import { specStoryWork } from './formats/transcript/specstory-work.ts'

/** Undefined for a conversation that is no session. */
export const workOf = ({ source, extra }: Conversation): SessionWork | undefined =>
  isSpecStory(extra) ? specStoryWork : descriptors.find((one) => one.source === source)?.work

/** Changes the conversation in place. No part is added, moved or removed, so notes and shares stay on their units. */
export function stateSteps(conversation: Conversation): void {
  const work = workOf(conversation)
  if (!work) return
  for (const message of conversation.messages) work.link?.(message)
  const stated = work.steps(conversation.messages)
  for (const message of conversation.messages)
    message.parts = message.parts.map((part) => {
      const steps = part.steps ? undefined : stated.get(part)
      // The log cannot store `undefined`.
      return steps?.length ? { ...part, steps: JSON.parse(JSON.stringify(steps)) } : part
    })
}
