/** The rules for typing and reading a mention. */
import type { Person } from '../../../node-core/contract/social/person.ts'

const MAX_SUGGESTIONS = 6

const fold = (text: string): string =>
  text
    .normalize('NFD')
    .replace(/\p{Mn}/gu, '')
    .toLowerCase()
const withoutHost = (handle: string): string => handle.replace(/@.*/, '')

/** The only person whom `name` or `name@host` can mean. */
export function personNamed(name: string, people: readonly Person[]): Person | undefined {
  const found = people.filter(({ handle }) => fold(name.includes('@') ? handle : withoutHost(handle)) === fold(name))
  return found.length === 1 ? found[0] : undefined
}

/** In public, only a whole address notifies. */
export function mentionOf({ handle }: Person, people: readonly Person[], isPublic: boolean): string {
  return `@${!isPublic && personNamed(withoutHost(handle), people) ? withoutHost(handle) : handle}`
}

/** The unfinished mention that `text` ends with, without its @. */
export const typedMention = (text: string): string | undefined =>
  /(?<![\p{L}\p{N}_/@.`])@([\p{L}\p{N}_.:@-]{0,200})$/u.exec(text)?.[1]

export const suggest = (typed: string, people: readonly Person[]): Person[] =>
  people
    .filter(({ name, handle }) => [handle, ...name.split(/\s+/)].some((word) => fold(word).startsWith(fold(typed))))
    .slice(0, MAX_SUGGESTIONS)
