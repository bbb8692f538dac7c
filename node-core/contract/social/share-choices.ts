/** Which units of a conversation a share leaves out unless they are asked for, and which headings go with them. */

import type { z } from 'zod'
import type { unit } from '../api/library/conversations.ts'
import type { PartHeading, ShareSource } from '../api/social/shares.ts'
import { categoryOf, impliedAuthor } from '../library/authors.ts'

type Unit = z.output<typeof unit>

type Choice = NonNullable<ShareSource['include']>[number]

/** The choices that a unit needs. `head` is the first unit of its message. */
function requiredChoices({ role, kind, writtenBy = impliedAuthor(role, kind) }: Unit, head: Unit): Choice[] {
  const category = categoryOf(writtenBy, kind, head.folded)
  return [
    role === 'system' ? ('system' as const) : undefined,
    category === 'said' ? undefined : category,
    head.hidden ? ('hidden' as const) : undefined,
  ].filter((choice) => choice !== undefined)
}

/** Whether a unit that is not named individually is shared. Without `toolOutput`, a call is the only tool content that is. */
export function isIncluded(
  one: Unit,
  head: Unit,
  { include = [], toolOutput }: Pick<ShareSource, 'include' | 'toolOutput'>,
): boolean {
  if (one.recalled) return false
  const choices = requiredChoices(one, head)
  if (toolOutput === false && choices.includes('tools') && one.kind !== 'tool-call') return false
  return choices.every((choice) => include.includes(choice))
}

/** The text that is sent for a heading. Empty if the heading repeats a prompt that is partly or wholly left out. */
export const sentHeading = ({ text, from }: Pick<PartHeading, 'text' | 'from'>, omit: readonly string[] = []): string =>
  from && omit.some((id) => id.startsWith(from)) ? '' : text

/** Returns a function that gives the index of the first part that holds a unit or a message, or Infinity. */
export function partFinder(headings: readonly PartHeading[]): (id: string) => number {
  const owners = new Map<string, number>()
  for (const [index, { items }] of headings.entries()) for (const id of items) if (!owners.has(id)) owners.set(id, index)
  return (id) => {
    const [conversation = '', message] = id.split('-')
    return Math.min(...[conversation, `${conversation}-${message}`, id].map((holder) => owners.get(holder) ?? Infinity))
  }
}
