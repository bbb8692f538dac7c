/**
 * What a caller may read. `dispatch` gives each call its scope, which the library's methods take. Plain SQL must apply it
 * itself. Whatever is closed is absent: it is not found, listed or counted.
 */
import { VivimError } from './errors.ts'
import type { Did } from './ids.ts'

/** The limits that the user has set for a token or an assistant. Private conversations are closed under any limits. */
export interface Limits {
  readonly reads?: 'sessions' | 'all' | undefined
  readonly tags?: readonly string[]
  readonly projects?: readonly string[]
}

/** The conversations that a copy's text comes from. Undefined if they are not known. */
export type Sources = readonly string[] | undefined

/** A scope at one moment. */
export interface Visible {
  /**
   * One byte for each local conversation id, which is 1 if it is open. Id 0 stands for notes without a conversation. A conversation
   * that arrives later has no byte, so it is closed. Undefined for the owner.
   */
  readonly open: Uint8Array | undefined
  /** Whether no conversation is private or outside the limits. Copies of deleted ones may still be closed. */
  readonly isWhole: boolean
  /**
   * The one check for copied text: whether each copy may be read. It is closed if one of its sources is closed, deleted or unknown.
   * Absent if every copy is open.
   */
  readonly openCopies?: ((copies: readonly Sources[]) => Promise<boolean[]>) | undefined
  /** The user's posts of closed conversations, and the posts whose saved copy is private. */
  closedPosts(): Promise<ReadonlySet<string>>
}

/** Gives what is visible now, or fails if that is unknown. Ask again before each item of a stream. */
export type Scope = () => Promise<Visible>
export type ScopeOf = (account: Did, limits: Limits) => Scope

export const isOpen = ({ open }: Pick<Visible, 'open'>, local: number): boolean => open === undefined || open[local] === 1

export async function closedAmong<T>(
  { openCopies }: Pick<Visible, 'openCopies'>,
  copies: readonly T[],
  sourcesOf: (copy: T) => Sources,
): Promise<T[]> {
  const isOpen = await openCopies?.(copies.map(sourcesOf))
  return isOpen ? copies.filter((_, at) => !isOpen[at]) : []
}

export const closedPosts = async (scope: Scope): Promise<ReadonlySet<string>> => await (await scope()).closedPosts()

/** Error: `not-found` if one of these posts is closed. */
export async function requireOpenPosts(scope: Scope, ...ids: (string | undefined)[]): Promise<void> {
  const given = ids.filter((id) => id !== undefined)
  if (given.length === 0) return
  const closed = await closedPosts(scope)
  if (given.some((id) => closed.has(id))) throw new VivimError('not-found')
}

const MAX_READS = 3

/** Reads again if a conversation was closed meanwhile. */
export async function readWithin<T>(scope: Scope, read: () => T | Promise<T>): Promise<T> {
  for (let left = MAX_READS; left > 0; left--) {
    const { open: before } = await scope()
    const result = await read()
    const after = await scope()
    // Stryker disable next-line ConditionalExpression,LogicalOperator: comparing the arrays only saves the scan below.
    if (!before || after.open === before) return result
    if (!before.some((byte, local) => byte === 1 && !isOpen(after, local))) return result
  }
  throw new VivimError('unavailable', 'What may be read keeps changing. Try again.')
}
