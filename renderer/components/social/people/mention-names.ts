/** The rules for typing and reading a mention. */

import type { Person } from '../../../../node-core/contract/social/person.ts'
import { foldText } from '../../../../node-core/text/search/fold.ts'

const MAX_SUGGESTIONS = 6

const withoutHost = (handle: string): string => handle.replace(/@.*/, '')

/** The only person whom `name` or `name@host` can mean. */
export function personNamed(name: string, people: readonly Person[]): Person | undefined {
  const found = people.filter(({ handle }) => foldText(name.includes('@') ? handle : withoutHost(handle)) === foldText(name))
  return found.length === 1 ? found[0] : undefined
}

/** In public, only a whole address notifies. */
export function mentionOf({ handle }: Person, people: readonly Person[], isPublic: boolean): string {
  return `@${!isPublic && personNamed(withoutHost(handle), people) ? withoutHost(handle) : handle}`
}

export const suggest = (typed: string, people: readonly Person[]): Person[] =>
  people
    .filter(({ name, handle }) => [handle, ...name.split(/\s+/)].some((word) => foldText(word).startsWith(foldText(typed))))
    .slice(0, MAX_SUGGESTIONS)
