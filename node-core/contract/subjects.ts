/** A subject is what a change is about. Stored data declares its subjects, and a screen reloads only the subjects that it shows. */
import { z } from 'zod'

/** The kinds of subject that have ids. `messages` are those of one chat, and have the chat's id. */
const namedKinds = ['post', 'chat', 'messages', 'person', 'circle'] as const
/**
 * The other kinds are parts of an account:
 * - `timeline`: which posts the feed's lists hold;
 * - `seen`: how far the user has looked at those lists;
 * - `shares`: which shares the user has made;
 * - `notifications`: the notifications, and which of them are read;
 * - `requests`: what waits for the user's answer;
 * - `delivery`: how far outgoing messages have come;
 * - `library`: conversations, imports, projects, notes and stars;
 * - `account`: settings, invites, computers, connections and problems.
 */
const subjectKind = z.enum([
  ...namedKinds,
  'timeline',
  'seen',
  'shares',
  'notifications',
  'requests',
  'delivery',
  'library',
  'account',
])
export type SubjectKind = z.output<typeof subjectKind>

export const subject = z.object({
  kind: subjectKind,
  id: z.string().optional().describe('Without it, any subject of this kind may have changed.'),
})
export type Subject = z.output<typeof subject>

/**
 * The subjects that a result shows. A kind, such as `chat`, means every subject of that kind. `named chat` means only
 * those whose id occurs in the input or the result. With an empty list, no change reloads the result, and with `everything` each does.
 */
export type Shows = 'everything' | readonly (SubjectKind | `named ${(typeof namedKinds)[number]}`)[]

/** Beyond this many, subjects stand for everything. */
export const MAX_SUBJECTS = 100

export const everything: readonly Subject[] = subjectKind.options.map((kind) => ({ kind }))

export const isEverything = (subjects: readonly Subject[]): boolean =>
  everything.every(({ kind }) => subjects.some((one) => one.kind === kind && one.id === undefined))

/** Both lists as one, without a subject that another one covers. */
export function joinSubjects(first: readonly Subject[], second: readonly Subject[]): readonly Subject[] {
  let all = first
  for (const added of second) {
    if (all.some((one) => covers(one, added))) continue
    all = [...all.filter((one) => !covers(added, one)), added]
    if (all.length > MAX_SUBJECTS) return everything
  }
  return all
}

const covers = (one: Subject, other: Subject): boolean => one.kind === other.kind && (one.id === undefined || one.id === other.id)

/** Whether a result that `shows` some subjects is out of date. */
export function isOutdated(shows: Shows, changed: readonly Subject[], names: (id: string) => boolean): boolean {
  if (shows === 'everything') return changed.length > 0
  return changed.some(
    ({ kind, id }) => shows.includes(kind) || (shows.some((one) => one === `named ${kind}`) && (id === undefined || names(id))),
  )
}

/** Whether `id` is one of the strings in a JSON value. */
export function occursIn(value: unknown, id: string): boolean {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value === id
  return Object.values(value).some((part) => occursIn(part, id))
}
