/** How a collection or a cache declares which of the account's conversations the text in its values comes from. */

/** The conversations that a copy's text comes from. Undefined if they are unknown, which closes the copy to tokens. */
export type Sources = readonly string[] | undefined

/** For values that hold text copied from conversations. A token reads one only if `Visible.openCopies` allows its sources. */
export interface CopyRule<T> {
  /** Empty for a value that copies nothing. */
  conversations(value: T): Sources
  /**
   * The value without the text that must go when a source is deleted, or the value itself if it has none. `sweep.ts` applies it.
   * Text that was sent to someone, or that may be the user's own work, stays until the user revokes or discards it.
   */
  withoutText?(value: T): T
}

/**
 * - `'none'`: the values hold no text of the account's conversations.
 * - `'post'`: they may hold text of a post. An own post's share names its sources, and revoking the share erases that text.
 * - `'in transit'`: they are messages on their way. No method returns them, and they go once they are delivered or too old.
 * - `'derived'`: each is computed from one stored conversation, is read only through it, and is erased with that content.
 */
export type SourceRule<T> = 'none' | 'post' | 'in transit' | 'derived' | CopyRule<T>

export type ErasingRule<T> = Required<CopyRule<T>>
export const isErasing = <T>(rule: SourceRule<T>): rule is ErasingRule<T> => typeof rule === 'object' && 'withoutText' in rule
