/** Which units of a conversation a share leaves out unless they are asked for. */
import type { z } from 'zod'
import type { unit } from '../api/library/conversations.ts'
import type { ShareSource } from '../api/social/shares.ts'

type Unit = z.output<typeof unit>

/** The choices that a unit needs. `head` is the first unit of its message. */
function requiredChoices({ role, kind, file }: Unit, head: Unit): NonNullable<ShareSource['include']> {
  const choices: ShareSource['include'] = []
  if (role === 'system') choices.push('system')
  if (kind === 'reasoning') choices.push('reasoning')
  // Providers add memories and reminders to a prompt as blocks of their own types.
  else if (kind === 'unknown' && role === 'user') choices.push('system')
  // Generated images arrive as tool messages, but are part of the answer.
  else if (['tool-call', 'tool-result', 'unknown'].includes(kind) || (role === 'tool' && file?.kind !== 'image'))
    choices.push('tools')
  else if (head.folded && role !== 'system' && role !== 'tool') choices.push(role === 'user' ? 'system' : 'tools')
  if (head.hidden) choices.push('hidden')
  return choices
}

/** Whether a unit that is not named individually is shared. Without `toolOutput`, a call is the only tool content that is. */
export function isIncluded(
  one: Unit,
  head: Unit,
  { include = [], toolOutput }: Pick<ShareSource, 'include' | 'toolOutput'>,
): boolean {
  const choices = requiredChoices(one, head)
  if (toolOutput === false && choices.includes('tools') && one.kind !== 'tool-call') return false
  return choices.every((choice) => include.includes(choice))
}
